import type { Clock, Logger } from '@gregor/base'
import { LogLimiter } from '@gregor/kafka-api'
import type { RefusedClient, UnexpectedClient } from '@gregor/rpc'
import type { PeerListener } from '../config/peer-listener.ts'
import { recogniseProtocol } from './recognise-protocol.ts'

export interface UnexpectedClientsOptions {
  readonly port: number
  readonly listener: PeerListener
  /** The addresses for Kafka clients, such as PLAINTEXT://broker:9092. */
  readonly kafkaAddresses: readonly string[]
  readonly log: LogLimiter
}

const placeOf = (port: number): string =>
  `port ${port}, which carries gRPC traffic between the nodes of the cluster (controller.listener.names)`

/** Logs which kind of client connected to the inter-node port by mistake, and which address it should use. */
export function warnOfUnexpectedClients({
  port,
  listener,
  kafkaAddresses,
  log
}: UnexpectedClientsOptions): (unexpected: UnexpectedClient) => void {
  const here = placeOf(port)
  const inMap = `${listener.name}:${listener.securityProtocol} in listener.security.protocol.map`
  return ({ client, bytes }) => {
    const what = recogniseProtocol(bytes)
    const kind = `${what} between nodes`
    if (what === 'kafka') {
      const where = kafkaAddresses.length === 0 ? 'a broker' : kafkaAddresses.join(', ')
      log.warn(kind, { client }, `a Kafka client connected to ${here}. Kafka clients must use ${where}`)
    } else if (what === 'tls') {
      log.warn(
        kind,
        { client },
        `a client used TLS on ${here}, but the port is plaintext. If the client is a node, it also needs ${inMap}`
      )
    } else if (what === 'http2') {
      log.warn(
        kind,
        { client },
        `a client used plaintext on ${here}, but the port requires TLS. If the client is a node, it also needs ${inMap}`
      )
    } else {
      log.warn(
        kind,
        { client },
        `a client that does not speak HTTP/2 connected to ${here}. Metrics and health checks are on admin.port`
      )
    }
  }
}

/** A rejected node retries several times a second until its config is fixed. */
const REJECTION_LOG_INTERVAL_MS = 60_000

/** Logs connections that failed to authenticate as a node. */
export function warnOfRefusedClients(options: {
  readonly port: number
  readonly logger: Logger
  readonly clock: Clock
}): (refused: RefusedClient) => void {
  const log = new LogLimiter(options.logger, options.clock, { intervalMs: REJECTION_LOG_INTERVAL_MS })
  const here = placeOf(options.port)
  return ({ client, what }) => {
    const host = client.replace(/:\d+$/, '')
    log.warn(`${host} ${what}`, { client }, `rejected a connection to ${here}: the client ${what}`)
  }
}
