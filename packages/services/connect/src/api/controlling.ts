import { HttpError, type HttpRequest, type HttpResponse, json, noContent } from '@gregor/http'
import { type JobDefinition, jobsOf } from '@gregor/jobs'
import { pluginOf } from '../config/index.ts'
import { callChild } from './call-child.ts'
import { resolveOn } from './child-settings.ts'
import { offsetStoreOf } from './offsets/offset-store.ts'
import { currentStatus, taskOf } from './reading.ts'
import { type Connector, connectorOf, findConnector } from './stored-connectors.ts'
import { forgetTopics } from './topics.ts'

const accepted: HttpResponse = { ...noContent, status: 202 }

/** Unlike Kafka Connect, this responds only after the tasks of a paused or stopped connector have ended. */
const moveTo =
  (target: JobDefinition['target'], response: HttpResponse) =>
  async (request: HttpRequest): Promise<HttpResponse> => {
    await jobsOf(request.node).setTarget(request.caller, (await connectorOf(request)).name, target)
    return response
  }

export const pauseConnector = moveTo('paused', accepted)
export const resumeConnector = moveTo('running', accepted)
export const stopConnector = moveTo('stopped', noContent)

async function restartIfRunning({ node, caller }: HttpRequest, { name, target }: Connector): Promise<void> {
  if (target === 'running') await jobsOf(node).restart(caller, name)
}

/** The options are those of KIP-745. All tasks always restart together, because they share a process. */
export async function restartConnector(request: HttpRequest): Promise<HttpResponse> {
  const connector = await connectorOf(request)
  const [includesTasks, isOnlyFailed] = [flagOf(request, 'includeTasks'), flagOf(request, 'onlyFailed')]
  if (!includesTasks && !isOnlyFailed) {
    await restartIfRunning(request, connector)
    return noContent
  }
  const status = await currentStatus(request, connector)
  jobsOf(request.node).refuseCopy(connector.name)
  if (connector.target !== 'running' || (isOnlyFailed && status.connector.state !== 'FAILED'))
    return json(status, { status: 202 })
  await restartIfRunning(request, connector)
  const restarting = { state: 'RESTARTING', trace: undefined }
  const tasks = status.tasks.map((task) => ({ ...task, ...restarting }))
  return json({ ...status, connector: { ...status.connector, ...restarting }, tasks }, { status: 202 })
}

export async function restartTask(request: HttpRequest): Promise<HttpResponse> {
  const connector = await connectorOf(request)
  taskOf(request, connector)
  await restartIfRunning(request, connector)
  return noContent
}

/** A running task records each topic only once, so it is restarted to record the topics that it still uses. */
export async function resetTopics(request: HttpRequest): Promise<HttpResponse> {
  const connector = await findConnector(request, request.param('connector'))
  // Kafka Connect also accepts this request for a connector that does not exist.
  if (connector === undefined) return accepted
  await forgetTopics(request, connector)
  request.caller.changed({ operation: 'ResetTopics', resource: `job ${connector.name}` })
  await restartIfRunning(request, connector)
  return accepted
}

export async function deleteConnector(request: HttpRequest): Promise<HttpResponse> {
  const { node, caller } = request
  const connector = await connectorOf(request)
  const cleansUp = flagOf(request, 'cleanup')
  const jobs = jobsOf(node)
  await jobs.setTarget(caller, connector.name, 'stopped')
  const message = cleansUp ? await cleanUp(request, connector) : undefined
  const keepsOffsets =
    connector.connector.type === 'source' && (await forgetTopics(request, connector)).offsets.length > 0
  await jobs.delete(caller, connector.name, { keepsState: keepsOffsets })
  return message === undefined ? noContent : json({ message })
}

/** Also deletes the offsets, because they refer to the resources that are removed from the external system. */
async function cleanUp(request: HttpRequest, connector: Connector): Promise<string> {
  const sentences: string[] = []
  if (pluginOf(connector.connector.class)?.leavesBehind !== undefined) {
    const resolved = await resolveOn(request.node, connector.config.config)
    const [problem] = resolved.problems
    if (problem !== undefined) throw new HttpError(400, `The connector is only stopped. ${problem.message}`)
    sentences.push(await callChild(request, 'cleanUp', resolved))
  }
  await offsetStoreOf(request, connector).reset()
  request.caller.changed({ operation: 'CleanUpConnector', resource: `job ${connector.name}` })
  return [...sentences, "The connector's offsets are deleted."].join(' ')
}

function flagOf({ query }: HttpRequest, name: string): boolean {
  const value = query.get(name)?.toLowerCase() ?? 'false'
  if (value !== 'true' && value !== 'false') throw new HttpError(400, `${name} must be true or false.`)
  return value === 'true'
}
