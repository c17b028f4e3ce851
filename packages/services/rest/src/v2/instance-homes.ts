import { type HttpResponse, type HttpRequest, json, noContent, type Part, permissions, type Route } from '@gregor/http'
import { LruMap } from '@gregor/base'
import { RETRY_TIMEOUT_MS } from '@gregor/runtime'
import { errors } from '../errors.ts'
import { ConsumerInstance, type ConsumerSettings } from './consumer-instance.ts'
import { IDLE_MS_MAX, Instances } from './instances.ts'
import { TIMEOUT_MS_MAX } from './poll.ts'

/*
 * A consumer instance exists only on the broker that created it. Other brokers forward requests to that broker. A
 * generated instance id contains the broker's id. A client-chosen name cannot be extended with the broker's id, because
 * clients build URLs from the name. To locate such an instance, a broker queries the other brokers.
 */

const generatedId = /^gregor-(\d{1,10})-[\w-]{22}$/
const PRESENCE_TIMEOUT_MS = 5000

const instances: Part<Instances<ConsumerInstance>> = {
  open: ({ scheduler }) => new Instances(scheduler),
  close: (all) => all.close()
}
const knownHomes: Part<LruMap<number>> = { open: () => new LruMap(2000) }

export const instancePath = '/consumers/{group}/instances/{instance}'

/** Instances are scoped to a principal, so one principal cannot discover another principal's instances. */
const keyOf = ({ caller, param }: HttpRequest, name = param('instance')): string =>
  JSON.stringify([caller.principal, param('group'), name])

const pathOf = ({ param }: HttpRequest, name: string): string =>
  `/consumers/${encodeURIComponent(param('group'))}/instances/${encodeURIComponent(name)}`

export const presenceRoute: Route = {
  method: 'GET',
  path: `${instancePath}/presence`,
  doc: 'Lets another broker check whether this broker hosts a given consumer instance.',
  permission: 'none',
  access: 'brokers',
  handle: (request) => json(request.node.part(instances).has(keyOf(request)))
}

export async function createInstance(
  request: HttpRequest,
  chosenName: string | undefined,
  settings: ConsumerSettings
): Promise<object> {
  const { caller, node, session } = request
  caller.require(permissions.group.read, settings.group)
  const name = chosenName ?? `gregor-${node.nodeId}-${session.newId()}`
  const key = keyOf(request, name)
  const here = node.part(instances)
  const exists = errors.instanceExists(
    `Consumer instance ${name} already exists. Use it, delete it, or choose another name.`
  )
  if (here.has(key)) throw exists
  // Add the instance before querying the other brokers, so that concurrent attempts to create the same name are
  // detected.
  here.add(key, () => new ConsumerInstance(request, name, settings))
  if (chosenName !== undefined && (await findHost(request, name)) !== undefined) {
    await here.delete(key)
    throw exists
  }
  return { instance_id: name, base_uri: request.origin + pathOf(request, name) }
}

export const deleteInstance = onHostBroker(async (request) => {
  await request.node.part(instances).delete(keyOf(request), { confirmed: true })
  return noContent
})

/** Wraps a handler so that it runs on the broker that hosts the requested instance. */
export function onHostBroker(
  handle: (request: HttpRequest, instance: ConsumerInstance) => Promise<HttpResponse>
): Route['handle'] {
  return async (request) => {
    const here = request.node.part(instances)
    const key = keyOf(request)
    if (here.has(key)) return here.use(key, (instance) => handle(request, instance))
    const response = request.isForwarded ? undefined : await forwardHome(request)
    if (response !== undefined) return response
    throw errors.noInstance(
      `Consumer instance ${request.param('instance')} of ${request.caller.principal} was not found. An instance is deleted when its broker stops, or after ${IDLE_MS_MAX / 60_000} minutes without a request. Create it again; the group's offsets are kept.`
    )
  }
}

async function forwardHome(request: HttpRequest): Promise<HttpResponse | undefined> {
  const name = request.param('instance')
  const homes = request.node.part(knownHomes)
  const forward = (broker: number): Promise<HttpResponse> =>
    request.forward(broker, { timeoutMs: TIMEOUT_MS_MAX + RETRY_TIMEOUT_MS })
  const likely = homes.get(keyOf(request)) ?? Number(generatedId.exec(name)?.[1])
  const response = (await otherBrokers(request)).includes(likely) ? await forward(likely) : undefined
  if (response !== undefined && response.status !== 404) return response
  const home = await findHost(request, name)
  if (home === undefined || home === likely) return response
  homes.set(keyOf(request), home)
  return forward(home)
}

/** Brokers that do not respond are ignored, because their consumer instances would be unusable anyway. */
async function findHost(request: HttpRequest, name: string): Promise<number | undefined> {
  const question = { method: 'GET', url: `${pathOf(request, name)}/presence`, timeoutMs: PRESENCE_TIMEOUT_MS } as const
  const brokers = await otherBrokers(request)
  const responses = await Promise.allSettled(brokers.map((broker) => request.caller.askBroker(broker, question)))
  return brokers.find((_, index) => {
    const response = responses[index]!
    return response.status === 'fulfilled' && response.value.body.toString().trim() === 'true'
  })
}

const otherBrokers = async ({ session, node }: HttpRequest): Promise<number[]> =>
  [...(await session.cluster.brokers()).keys()].filter((id) => id !== node.nodeId)
