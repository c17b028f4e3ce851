import type { Session } from '@gregor/admin'
import type { HttpResponse } from './response.ts'
import type { Caller } from './caller.ts'
import type { HttpNode } from './http-node.ts'
import type { Headers, Method } from './message.ts'

/** The request that a route handler receives. */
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
  /** The content type in lower case without parameters, or '' if there is none. */
  readonly contentType: string
  /** The whole body; may be called again. Fails with 413 above `bytesMax`, by default 1 MiB. */
  readonly body: (bytesMax?: number) => Promise<Buffer>
  /** The parsed body; undefined when it is empty. Fails with 400 unless it is JSON of at most 100 levels. */
  readonly json: (bytesMax?: number) => Promise<unknown>
  /** Streams a body of any length, as an alternative to `body`. It can be read while the response is streaming. */
  readonly chunks: () => AsyncIterable<Buffer>
  /** Aborts when the response is complete, the client disconnects, or the node shuts down. */
  readonly signal: AbortSignal
  readonly caller: Caller
  /** Runs Kafka requests and operations on behalf of the caller. The session closes when the response is complete. */
  readonly session: Session
  readonly node: HttpNode
  /** True if another broker sent the request. */
  readonly isForwarded: boolean
  /** Forwards this request to another broker through `caller.askBroker`. */
  readonly forward: (broker: number, options?: { readonly timeoutMs?: number }) => Promise<HttpResponse>
}
