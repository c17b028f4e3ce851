import { isAnyHost } from '@gregor/base'
import type { SaslSettings } from '@gregor/config'
import { HttpError } from '../http-error.ts'

/** The HTTP server has no access rules of its own. Instead, it applies the rules of the Kafka listeners. */
export interface KafkaListener {
  readonly name: string
  /** The IP address that the listener binds to. It may be a wildcard address. */
  readonly address: string
  /** Whether the listener asks for client certificates. Undefined if it does not use TLS. */
  readonly clientAuth: 'required' | 'requested' | 'none' | undefined
  readonly sasl: SaslSettings | undefined
}

export interface Arrival {
  readonly remoteAddress: string
  readonly remotePort: number
  readonly localAddress: string
  /**
   * True if the request arrived on a client port such as `rest.port`. False for the admin port, which may be open just
   * for metrics.
   */
  readonly isAtClientPort: boolean
  /** The listener whose certificates were used, and the user in the client certificate. Undefined for plaintext. */
  readonly tls?: { readonly listener: string; readonly user: string | undefined } | undefined
}

/**
 * Returns the Kafka listeners whose TLS and network restrictions this HTTP connection satisfies. Throws a 403 error if
 * there are none. `isNamed` is true if `http.listener.names` is set, in which case only the TLS restrictions apply.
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

/** Returns the user in the client's certificate, if this listener's trust store verified the certificate. */
export function certifiedUser({ name }: KafkaListener, { tls }: Arrival): string | undefined {
  return tls?.listener === name ? tls.user : undefined
}

function tlsObstacle(listener: KafkaListener, arrival: Arrival): string | undefined {
  const { name, clientAuth } = listener
  if (clientAuth === 'required' && certifiedUser(listener, arrival) === undefined) {
    return `The listener ${name} requires a client certificate. Use https:// on this port, and present your certificate.`
  }
  if (clientAuth === undefined || arrival.tls !== undefined || isFromThisHost(arrival)) return undefined
  return `Clients of the listener ${name} use TLS. Use https:// on this port.`
}

/**
 * The admin port is often left open. This check keeps clients from using that port to bypass a listener's bind address
 * or firewall.
 */
function networkObstacle(listener: KafkaListener, arrival: Arrival): string | undefined {
  if (isFromThisHost(arrival)) return undefined
  const { name, address, sasl } = listener
  const remedy = `Set http.listener.names=${name} to treat all clients on this port as clients of that listener.`
  if (!isAnyHost(address) && address !== arrival.localAddress)
    return `Kafka clients cannot connect at this address. ${remedy}`
  const isAnonymous = sasl === undefined && certifiedUser(listener, arrival) === undefined
  return isAnonymous && !arrival.isAtClientPort
    ? `This cluster requires no login, so other hosts may access only metrics and health checks on this port. ${remedy}`
    : undefined
}

function isFromThisHost({ remoteAddress, localAddress }: Arrival): boolean {
  return (
    remoteAddress === '::1' ||
    remoteAddress.startsWith('127.') ||
    (remoteAddress !== '' && remoteAddress === localAddress)
  )
}
