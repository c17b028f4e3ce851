import type { Clock, Logger } from '@gregor/base'
import { LogLimiter } from '@gregor/kafka-api'
import type { RefusedClient, UnexpectedClient } from '@gregor/rpc'
import type { PeerListener } from '../../config/peer-listener.ts'
import { recogniseProtocol } from './recognise-protocol.ts'

export interface UnexpectedClientsOptions {
  readonly port: number
  readonly listener: PeerListener
  /** The addresses for Kafka clients, such as PLAINTEXT://broker:9092. */
  readonly kafkaAddresses: readonly string[]
  readonly log: LogLimiter
}

const portText = (port: number): string =>
  `port ${port}, which carries gRPC traffic between the nodes of the cluster (controller.listener.names)`

/** Warns when a client connects to the inter-node port by mistake, naming the client type and the correct address. */
export function warnOfUnexpectedClients({
  port,
  listener,
  kafkaAddresses,
  log
}: UnexpectedClientsOptions): (unexpected: UnexpectedClient) => void {
  const here = portText(port)
  const inMap = `${listener.name}:${listener.securityProtocol} in listener.security.protocol.map`
  const where = kafkaAddresses.length === 0 ? 'a broker' : kafkaAddresses.join(', ')
  const messages = {
    kafka: `a Kafka client connected to ${here}. Kafka clients must use ${where}`,
    tls: `a client used TLS on ${here}, but the port is plaintext. If the client is a node, it also needs ${inMap}`,
    http2: `a client used plaintext on ${here}, but the port requires TLS. If the client is a node, it also needs ${inMap}`,
    other: `a client that does not speak HTTP/2 connected to ${here}. Metrics and health checks are on admin.port`
  }
  return ({ client, bytes }) => {
    const protocol = recogniseProtocol(bytes)
    log.warn(`${protocol} between nodes`, { client }, messages[protocol])
  }
}

/** A rejected node retries several times a second until its config is fixed. */
const REJECTION_LOG_INTERVAL_MS = 60_000

/** Logs a warning when a peer connects but fails to authenticate as a node. */
export function warnOfRefusedClients(options: {
  readonly port: number
  readonly logger: Logger
  readonly clock: Clock
}): (refused: RefusedClient) => void {
  const log = new LogLimiter(options.logger, options.clock, { intervalMs: REJECTION_LOG_INTERVAL_MS })
  const here = portText(options.port)
  return ({ client, what }) => {
    const host = client.replace(/:\d+$/, '')
    log.warn(`${host} ${what}`, { client }, `rejected a connection to ${here}: the client ${what}`)
  }
}
