import { NO_BROKER, type BrokerId } from '@gregor/base'
import type { BrokerRegistration, Endpoint, MetadataImage } from '@gregor/metadata'
import type { LeaderHint } from '@gregor/replication'

export interface NodeEndpoint {
  readonly nodeId: BrokerId
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

/** Returns undefined if the broker is fenced or does not have that listener. */
export function endpointOf(image: MetadataImage, broker: BrokerId, listener: string): NodeEndpoint | undefined {
  const registration = image.brokers.get(broker)
  return registration === undefined || registration.fenced ? undefined : endpointFor(registration, listener)
}

/** Returns the endpoints of all live brokers, sorted by id. Also includes any broker for which `also` returns true. */
export function aliveEndpoints(
  image: MetadataImage,
  listener: string,
  also: (broker: BrokerId) => boolean = () => false
): NodeEndpoint[] {
  return [...image.brokers.values()]
    .filter(({ id, fenced }) => !fenced || also(id))
    .map((registration) => endpointFor(registration, listener))
    .filter((endpoint) => endpoint !== undefined)
    .sort((left, right) => left.nodeId - right.nodeId)
}

/** The endpoint of a registered broker, whether or not the broker is alive. */
export function endpointFor(registration: BrokerRegistration, listener: string): NodeEndpoint | undefined {
  const endpoint = registration.endpoints.find(({ name }: Endpoint) => name === listener)
  if (endpoint === undefined) return undefined
  return { nodeId: registration.id, host: endpoint.host, port: endpoint.port, rack: registration.rack ?? null }
}

/** Prefers this broker, so that the client can reuse its connection. Any broker forwards requests to the controller. */
export function controllerFor(alive: readonly NodeEndpoint[], self: BrokerId): BrokerId {
  return alive.find(({ nodeId }) => nodeId === self)?.nodeId ?? alive[0]?.nodeId ?? NO_BROKER
}

/** Returns the endpoints of the leaders in a response's leader hints (KIP-951), without duplicates. */
export function hintedEndpoints(
  image: MetadataImage,
  hints: Iterable<LeaderHint | undefined>,
  listener: string
): NodeEndpoint[] {
  const found = new Map<BrokerId, NodeEndpoint>()
  for (const hint of hints) {
    if (hint === undefined || found.has(hint.leaderId)) continue
    const endpoint = endpointOf(image, hint.leaderId, listener)
    if (endpoint !== undefined) found.set(hint.leaderId, endpoint)
  }
  return [...found.values()]
}
