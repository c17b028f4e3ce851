import type { SendCall } from '@gregor/admin'
import type { HostPort } from '@gregor/base'
import type { Permission } from '@gregor/kafka-api'
import type { OpenSession, SessionOptions } from '@gregor/runtime'
import type { Link, LinkHandlers } from '@gregor/runtime/link-wire'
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

/**
 * A principal and its client address. A caller may outlive its request, and is always authorized against the current
 * ACLs.
 */
export interface Caller {
  /** For example `User:alice`. */
  readonly principal: string
  readonly address: string
  /** For example `may(permissions.topic.read, 'orders')`. Omit the name for cluster permissions. Nothing is logged. */
  may(permission: Permission, name?: string): boolean
  /** If the caller lacks the permission, returns a description such as 'Delete on topic orders'. Logs nothing. */
  lacks(permission: Permission, name?: string): string | undefined
  /** If the caller lacks the permission, writes an audit log entry and fails with 403. */
  require(permission: Permission, name?: string): void
  /** Writes a change to the audit log, optionally with details that the Kafka request omits, such as the old value. */
  changed(change: { readonly operation: string; readonly resource: string; readonly details?: string }): void
  /** The session's Kafka requests use the caller's permissions and quotas. Close the session after use. */
  openSession(options?: SessionOptions): OpenSession
  /**
   * Opens a connection for encoded Kafka requests, with the caller's permissions and quotas. Without an address, it
   * connects to this broker. Throws a KafkaError if no broker has the address.
   */
  openLink(address: HostPort | undefined, clientId: string, handlers: LinkHandlers): Link
  /** Makes a declared call to a node, which may be this one. */
  readonly call: SendCall
  /** Calls a route on any broker, including this one. Fails with 503 if that broker does not respond. */
  askBroker(broker: number, question: BrokerRequest): Promise<WholeResponse>
}

/** A broker responds to this relayed request without loading its routes. */
export const pingRequest = { method: 'GET', url: '/ping' } as const
