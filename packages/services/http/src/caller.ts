import type { Session } from '@gregor/admin'
import type { Permission } from '@gregor/kafka-api'
import type { WholeResponse } from './response.ts'
import type { Headers, Method } from './message.ts'

export interface BrokerRequest {
  readonly method: Method
  /** Path and query. */
  readonly url: string
  /** The origin of the forwarded request. */
  readonly origin?: string
  readonly headers?: Headers
  readonly body?: Uint8Array | string
  /** Default: 30 s. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
}

export interface OpenSession extends Session {
  /** Aborts `stopping` and closes the connections. */
  readonly close: () => void
}

/** A principal at a client address. A caller may outlive its request, and is always subject to the current ACLs. */
export interface Caller {
  /** As in `User:alice`. */
  readonly principal: string
  readonly address: string
  /** For example `may(permissions.topic.read, 'orders')`. Cluster permissions take no name. Nothing is logged. */
  may(permission: Permission, name?: string): boolean
  /** If the caller lacks the permission, returns its description, such as 'Delete on topic orders'. Logs nothing. */
  lacks(permission: Permission, name?: string): string | undefined
  /** Fails with 403 and writes to the audit log if the caller lacks the permission. */
  require(permission: Permission, name?: string): void
  /** Writes a change to the audit log. Also used for details that a Kafka request omits, such as the old value. */
  changed(change: { readonly operation: string; readonly resource: string; readonly details?: string }): void
  /** The session's Kafka requests have the caller's permissions and quotas. It must be closed after use. */
  openSession(options?: { readonly clientId?: string; readonly timeoutMs?: number }): OpenSession
  /** Calls a route of a broker, which may be this one. Fails with 503 if the broker does not respond. */
  askBroker(broker: number, question: BrokerRequest): Promise<WholeResponse>
}
