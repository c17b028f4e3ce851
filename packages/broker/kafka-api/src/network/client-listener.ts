import type { Clock, HostPort, Metrics, Scheduler } from '@gregor/base'
import type { BrokerConfigValues, SaslSettings } from '@gregor/config'
import type { AuditLog } from '../audit/audit-log.ts'
import type { SaslListener } from '../authentication/sasl-authenticator.ts'
import type { Dispatcher } from '../requests/dispatcher.ts'
import type { ListenerQuota } from './listener-quota.ts'
import type { LogLimiter } from './log-limiter.ts'
import type { BrokerMemory } from '../memory/broker-memory.ts'
import type { ListenerTls } from '@gregor/tls'

export interface ListenerAddress {
  /** The listener's name in `listeners`, such as PLAINTEXT. */
  readonly name: string
  /** An empty host means all interfaces. */
  readonly host: string
  /** 0 means any free port. */
  readonly port: number
  /** The SASL settings, or undefined if the listener does not use SASL. */
  readonly sasl?: SaslSettings | undefined
}

export interface ClientListenerOptions {
  readonly address: ListenerAddress
  readonly config: BrokerConfigValues
  /** The maximum number of connections waiting to be accepted. */
  readonly backlog: number
  readonly dispatcher: Dispatcher
  readonly sasl?: SaslListener | undefined
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly log: LogLimiter
  readonly audit: AuditLog
  readonly metrics: Metrics
  readonly quota: ListenerQuota
  readonly memory: BrokerMemory
  /**
   * The node's HTTP endpoint, if any. HTTP clients that connect to this listener by mistake are pointed to that
   * endpoint. An empty host means all interfaces.
   */
  readonly admin?: HostPort | undefined
  /** Undefined for a plaintext listener. */
  readonly tls?: ListenerTls | undefined
  /** Called with the listening socket's descriptor whenever the number of its connections changes. */
  readonly limitSockets?: ((descriptor: number, connections: number) => void) | undefined
  /** If true, the listener and its connections do not keep the process alive. */
  readonly background?: boolean
}

/** Accepts Kafka client connections and passes their requests to the dispatcher. */
export interface ClientListener {
  /** The actual port, which is useful when port 0 was requested. */
  readonly port: number
  readonly connectionCount: number
  /** Resolves once connections are being accepted. Rejects with Node's error (such as EADDRINUSE). */
  start(): Promise<void>
  /** Closes the listener. Each connection is closed when its requests complete, or after `graceMs` at the latest. */
  stop(options: { readonly graceMs: number }): Promise<void>
}

export type CreateClientListener = (options: ClientListenerOptions) => ClientListener
