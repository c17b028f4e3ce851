import {
  type Answer,
  type HttpRequest,
  json,
  noContent,
  type Part,
  RETRY_TIMEOUT_MS,
  rights,
  type Route
} from '@gregor/http'
import { LruMap } from '@gregor/base'
import { refusal, RestCode } from '../errors.ts'
import { ConsumerInstance, type ConsumerSettings } from './consumer-instance.ts'
import { IDLE_MS_MAX, Instances } from './instances.ts'
import { TIMEOUT_MS_MAX } from './poll.ts'

/*
 * An instance lives in the broker that created it, and the others forward its requests. An id that a broker has made up names
 * that broker. Clients build paths from the names that they have chosen, so those stay as they are, and brokers ask around.
 */

const madeUpId = /^gregor-(\d{1,10})-[\w-]{22}$/
const ASK_MS = 5000

const instances: Part<Instances<ConsumerInstance>> = {
  open: ({ scheduler }) => new Instances(scheduler),
  close: (all) => all.close()
}
const knownHomes: Part<LruMap<number>> = { open: () => new LruMap(2000) }

export const instancePath = '/consumers/{group}/instances/{instance}'

/** Each principal has its own instances, and cannot tell whether others have any. */
const keyOf = ({ caller, param }: HttpRequest, name = param('instance')): string =>
  JSON.stringify([caller.principal, param('group'), name])

const pathOf = ({ param }: HttpRequest, name: string): string =>
  `/consumers/${encodeURIComponent(param('group'))}/instances/${encodeURIComponent(name)}`

export const presenceRoute: Route = {
  method: 'GET',
  path: `${instancePath}/presence`,
  doc: 'Tells another broker whether a consumer instance lives here.',
  right: 'none',
  access: 'brokers',
  handle: (request) => json(request.node.part(instances).has(keyOf(request)))
}

export async function createInstance(
  request: HttpRequest,
  chosenName: string | undefined,
  settings: ConsumerSettings
): Promise<object> {
  const { caller, node, session } = request
  caller.require(rights.group.read, settings.group)
  const name = chosenName ?? `gregor-${node.nodeId}-${session.newId()}`
  const key = keyOf(request, name)
  const here = node.part(instances)
  const exists = refusal(
    RestCode.instanceExists,
    `Consumer instance ${name} exists already. Use it, delete it, or choose another name.`
  )
  if (here.has(key)) throw exists
  // It is added first: of two brokers that get the same name at once, at least one then finds the other.
  here.add(key, () => new ConsumerInstance(request, name, settings))
  if (chosenName !== undefined && (await askAround(request, name)) !== undefined) {
    await here.delete(key)
    throw exists
  }
  return { instance_id: name, base_uri: request.origin + pathOf(request, name) }
}

export const deleteInstance = atHome(async (request) => {
  await request.node.part(instances).delete(keyOf(request), { confirmed: true })
  return noContent
})

/** A handler that runs in the broker where the instance of the path lives. */
export function atHome(handle: (request: HttpRequest, instance: ConsumerInstance) => Promise<Answer>): Route['handle'] {
  return async (request) => {
    const here = request.node.part(instances)
    const key = keyOf(request)
    if (here.has(key)) return here.use(key, (instance) => handle(request, instance))
    const answer = request.isForwarded ? undefined : await forwardHome(request)
    if (answer !== undefined) return answer
    throw refusal(
      RestCode.noInstance,
      `Consumer instance ${request.param('instance')} of ${request.caller.principal} was not found. Instances end with their broker, or after ${IDLE_MS_MAX / 60_000} minutes without a call. Create it again: the group keeps its offsets.`
    )
  }
}

async function forwardHome(request: HttpRequest): Promise<Answer | undefined> {
  const name = request.param('instance')
  const homes = request.node.part(knownHomes)
  const forward = (broker: number): Promise<Answer> =>
    request.forward(broker, { timeoutMs: TIMEOUT_MS_MAX + RETRY_TIMEOUT_MS })
  const likely = homes.get(keyOf(request)) ?? Number(madeUpId.exec(name)?.[1])
  const answer = (await otherBrokers(request)).includes(likely) ? await forward(likely) : undefined
  if (answer !== undefined && answer.status !== 404) return answer
  const home = await askAround(request, name)
  if (home === undefined || home === likely) return answer
  homes.set(keyOf(request), home)
  return forward(home)
}

/** The other broker that has the instance. One that does not answer has none that could be used. */
async function askAround(request: HttpRequest, name: string): Promise<number | undefined> {
  const question = { method: 'GET', url: `${pathOf(request, name)}/presence`, timeoutMs: ASK_MS } as const
  const brokers = await otherBrokers(request)
  const answers = await Promise.allSettled(brokers.map((broker) => request.caller.askBroker(broker, question)))
  return brokers[
    answers.findIndex((answer) => answer.status === 'fulfilled' && answer.value.body.toString().trim() === 'true')
  ]
}

const otherBrokers = async ({ session, node }: HttpRequest): Promise<number[]> =>
  [...(await session.cluster.brokers()).keys()].filter((id) => id !== node.nodeId)
