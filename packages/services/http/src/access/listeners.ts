import { isAnyHost } from '@gregor/base'
import type { SaslSettings } from '@gregor/config'
import { HttpError } from '../http-error.ts'

/** A listener for Kafka clients. HTTP has no rules of its own: it admits whom one of these would admit. */
export interface KafkaListener {
  readonly name: string
  /** The IP address at which it listens; may stand for all. */
  readonly address: string
  /** Whether it asks for certificates; undefined = it has no TLS. */
  readonly clientAuth: 'required' | 'requested' | 'none' | undefined
  readonly sasl: SaslSettings | undefined
}

/** How a client has reached the node. */
export interface Arrival {
  readonly remoteAddress: string
  readonly remotePort: number
  readonly localAddress: string
  /** The port is `schema.registry.port` or `rest.port`, which nobody opens for metrics alone. */
  readonly isAtClientPort: boolean
  /** The listener whose certificates were used, and whom the client's names. Undefined = in the clear. */
  readonly tls?: { readonly listener: string; readonly user: string | undefined } | undefined
}

/**
 * The listeners that a client could use as it has arrived. Fails with 403 when there is none. `isNamed`: the operator has chosen
 * them for HTTP.
 */
export function listenersFor(
  arrival: Arrival,
  all: readonly KafkaListener[],
  isNamed: boolean
): readonly KafkaListener[] {
  const obstacles = all.map(
    (listener) => tlsObstacle(listener, arrival) ?? (isNamed ? undefined : networkObstacle(listener, arrival))
  )
  const open = all.filter((_, index) => obstacles[index] === undefined)
  if (open.length === 0) throw new HttpError(403, obstacles[0]!)
  return open
}

/** Whom the client's certificate names, if the trust store of this listener has vouched for it. */
export function certifiedUser({ name }: KafkaListener, { tls }: Arrival): string | undefined {
  return tls?.listener === name ? tls.user : undefined
}

function tlsObstacle(listener: KafkaListener, arrival: Arrival): string | undefined {
  const { name, clientAuth } = listener
  if (clientAuth === 'required' && certifiedUser(listener, arrival) === undefined) {
    return `Clients of the listener ${name} show a certificate. Use https:// on this port, with yours.`
  }
  if (clientAuth === undefined || arrival.tls !== undefined || isFromThisHost(arrival)) return undefined
  return `Clients of the listener ${name} use TLS. Use https:// on this port.`
}

/** An address or a firewall may be all that protects a listener, while the admin port is open for Prometheus. */
function networkObstacle(listener: KafkaListener, arrival: Arrival): string | undefined {
  if (isFromThisHost(arrival)) return undefined
  const { name, address, sasl } = listener
  const remedy = `Set http.listener.names=${name} to admit everybody who reaches this port as a client of that listener.`
  if (!isAnyHost(address) && address !== arrival.localAddress)
    return `Kafka clients cannot connect at this address. ${remedy}`
  const isAnonymous = sasl === undefined && certifiedUser(listener, arrival) === undefined
  return isAnonymous && !arrival.isAtClientPort
    ? `Without logins, other hosts get only metrics and health here. ${remedy}`
    : undefined
}

function isFromThisHost({ remoteAddress, localAddress }: Arrival): boolean {
  return (
    remoteAddress === '::1' ||
    remoteAddress.startsWith('127.') ||
    (remoteAddress !== '' && remoteAddress === localAddress)
  )
}
