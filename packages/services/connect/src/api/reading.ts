import type { ConnectorStatus } from '@gregor/admin/connect'
import { HttpError, type HttpRequest, type HttpResponse, json } from '@gregor/http'
import { jobsOf } from '@gregor/jobs'
import { allConnectors, type Connector, connectorOf } from './stored-connectors.ts'
import { infoOf, statusOf, tasksOf } from './views.ts'

export async function currentStatus({ node }: HttpRequest, connector: Connector): Promise<ConnectorStatus> {
  return statusOf(node, connector, (await jobsOf(node).statuses([connector]))[0]!)
}

export async function listConnectors(request: HttpRequest): Promise<HttpResponse> {
  const { node, query } = request
  const connectors = await allConnectors(request)
  const expand = query.getAll('expand')
  if (expand.length === 0) return json(connectors.map(({ name }) => name))
  const statuses = expand.includes('status') ? await jobsOf(node).statuses(connectors) : []
  const expanded = connectors.map((connector) => {
    const job = statuses.find(({ name }) => name === connector.name)
    const info = expand.includes('info') ? infoOf(connector) : undefined
    return [connector.name, { status: job && statusOf(node, connector, job), info }]
  })
  return json(Object.fromEntries(expanded))
}

export const readInfo = async (request: HttpRequest): Promise<HttpResponse> => json(infoOf(await connectorOf(request)))

export const readConfig = async (request: HttpRequest): Promise<HttpResponse> =>
  json(infoOf(await connectorOf(request)).config)

export const readStatus = async (request: HttpRequest): Promise<HttpResponse> =>
  json(await currentStatus(request, await connectorOf(request)))

export async function readTasks(request: HttpRequest): Promise<HttpResponse> {
  const { tasks, config } = infoOf(await connectorOf(request))
  return json(tasks.map((id) => ({ id, config })))
}

export async function readTaskStatus(request: HttpRequest): Promise<HttpResponse> {
  const connector = await connectorOf(request)
  const task = taskOf(request, connector)
  return json((await currentStatus(request, connector)).tasks[task])
}

export function taskOf({ param }: HttpRequest, connector: Connector): number {
  const task = tasksOf(connector).find((id) => String(id) === param('task'))
  if (task === undefined) throw new HttpError(404, `Unknown task: ${connector.name}-${param('task')}`)
  return task
}
