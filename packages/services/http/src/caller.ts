import type { Session } from '@gregor/admin'
import type { Right } from '@gregor/kafka-api'
import type { WholeAnswer } from './answer.ts'
import type { Headers, Method } from './message.ts'

/** A request to a route of another broker. */
export interface Question {
  readonly method: Method
  /** Path and query. */
  readonly url: string
  /** That of the request which is forwarded. */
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

/** A principal at an address. It may be kept after its request; rights are always those of the moment. */
export interface Caller {
  /** As in `User:alice`. */
  readonly principal: string
  readonly address: string
  /** As in `may(rights.topic.read, 'orders')`; the cluster needs no name. Nothing is logged. */
  may(right: Right, name?: string): boolean
  /** The right in words if the caller lacks it: 'Delete on topic orders'. Nothing is logged. */
  lacks(right: Right, name?: string): string | undefined
  /** Fails with 403, and tells the audit log, if the caller lacks the right. */
  require(right: Right, name?: string): void
  /** Tells the audit log of a change, or of what Kafka's request does not say of it, such as the old value. */
  changed(change: { readonly operation: string; readonly resource: string; readonly details?: string }): void
  /** Kafka requests of the session have the rights and quotas of the caller. Whoever opens it closes it. */
  openSession(options?: { readonly clientId?: string; readonly timeoutMs?: number }): OpenSession
  /** Calls a route of a broker, which may be this one. Fails with 503 when the broker does not answer. */
  askBroker(broker: number, question: Question): Promise<WholeAnswer>
}
