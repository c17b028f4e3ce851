import type { Clock, HostPort, Metrics, Scheduler } from '@gregor/base'
import type { BrokerConfigValues, SaslSettings } from '@gregor/config'
import type { AuditLog } from '../audit/audit-log.ts'
import type { SaslListener } from '../authentication/sasl-authenticator.ts'
import type { Dispatcher } from '../requests/dispatcher.ts'
import type { ListenerQuota } from './listener-quota.ts'
import type { LogLimiter } from './log-limiter.ts'
import type { BrokerMemory } from '../memory/broker-memory.ts'
import type { ListenerTls } from '@gregor/tls'

/** The address of a listener. */
export interface ListenerAddress {
  /** Its name in `listeners`, such as PLAINTEXT. */
  readonly name: string
  /** Empty = all interfaces. */
  readonly host: string
  /** 0 = any free port. */
  readonly port: number
  /** How clients log in; undefined = they do not. */
  readonly sasl?: SaslSettings | undefined
}

/** What a listener gets from the broker that it serves. */
export interface ClientListenerOptions {
  readonly address: ListenerAddress
  readonly config: BrokerConfigValues
  /** Connections that may wait to be accepted. */
  readonly backlog: number
  readonly dispatcher: Dispatcher
  /** Undefined where clients do not log in. */
  readonly sasl?: SaslListener | undefined
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly log: LogLimiter
  /** For refused logins. */
  readonly audit: AuditLog
  readonly metrics: Metrics
  /** Limits the connections. */
  readonly quota: ListenerQuota
  /** The memory that all connections of the broker share. */
  readonly memory: BrokerMemory
  /**
   * The HTTP endpoint of this node, for a hint to clients that send HTTP here. An empty host = all interfaces; undefined =
   * none.
   */
  readonly admin?: HostPort | undefined
  /** Undefined = the listener speaks in the clear. */
  readonly tls?: ListenerTls | undefined
  /** The process may end while clients are connected, or could connect. */
  readonly background?: boolean
}

/** Accepts connections of Kafka clients, and passes their requests to the dispatcher. */
export interface ClientListener {
  /** The port that it listens on; useful when 0 was asked for. */
  readonly port: number
  readonly connectionCount: number
  /** Resolves when connections are accepted; rejects with Node's error (EADDRINUSE …). */
  start(): Promise<void>
  /**
   * Accepts no more connections, answers the requests in flight and closes each connection; after `graceMs` the rest is cut
   * off.
   */
  stop(options: { readonly graceMs: number }): Promise<void>
}

export type CreateClientListener = (options: ClientListenerOptions) => ClientListener
