import type { Session } from '@gregor/admin'
import type { Answer } from './answer.ts'
import type { Caller } from './caller.ts'
import type { HttpNode } from './http-node.ts'
import type { Headers, Method } from './message.ts'

/** What the handler of a route gets. */
export interface HttpRequest {
  readonly method: Method
  /** Path and query as they were sent. */
  readonly url: string
  /** Scheme, host and port by which the client reached the cluster: `http://localhost:9644`. */
  readonly origin: string
  /** The value of `{name}` in the route's path. */
  readonly param: (name: string) => string
  readonly query: URLSearchParams
  readonly headers: Headers
  /** The content type in lower case, without parameters; '' = none. */
  readonly contentType: string
  /** The whole body; may be called again. Fails with 413 above `bytesMax`, by default 1 MiB. */
  readonly body: (bytesMax?: number) => Promise<Buffer>
  /** The parsed body; undefined when it is empty. Fails with 400 unless it is JSON of at most 100 levels. */
  readonly json: (bytesMax?: number) => Promise<unknown>
  /** The body as it arrives, of any length, in place of `body`. It can be read while the answer streams. */
  readonly chunks: () => AsyncIterable<Buffer>
  /** Aborts when the answer is complete, the client has gone, or the node stops. */
  readonly signal: AbortSignal
  readonly caller: Caller
  /** For Kafka requests and `gregor` commands as the caller. It ends with the answer. */
  readonly session: Session
  readonly node: HttpNode
  /** Another broker has sent it. */
  readonly isForwarded: boolean
  /** Lets another broker answer this request, by `caller.askBroker`. */
  readonly forward: (broker: number, options?: { readonly timeoutMs?: number }) => Promise<Answer>
}
