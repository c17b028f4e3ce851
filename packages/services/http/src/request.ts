import type { Session } from '@gregor/admin'
import type { HttpResponse } from './response.ts'
import type { Caller } from './caller.ts'
import type { HttpNode } from './http-node.ts'
import type { Headers, Method } from './message.ts'
import type { RequestMemory } from './serving/body-memory.ts'

/** What the `run` function of a call gets. */
export type CallContext = Pick<HttpRequest, 'node' | 'caller'>

export interface HttpRequest {
  readonly method: Method
  /** Path and query as they were sent. */
  readonly url: string
  /** The scheme, host and port that the client used, such as `http://localhost:9644`, plus a proxy's path prefix. */
  readonly origin: string
  /** The value of `{name}` in the route's path. */
  readonly param: (name: string) => string
  readonly query: URLSearchParams
  readonly headers: Headers
  /** The content type in lower case without parameters, or '' if there is none. */
  readonly contentType: string
  /** Returns the whole body, or fails with 413 if it exceeds `bytesMax` (default: 1 MiB). Can be called repeatedly. */
  readonly body: (bytesMax?: number) => Promise<Buffer>
  /** Returns undefined for an empty body. Fails with 400 if the JSON is invalid or more than 100 levels deep. */
  readonly json: (bytesMax?: number) => Promise<unknown>
  /** Returns the body for a handler that parses it as JSON itself, once there is memory for the parsed value. */
  readonly jsonText: (bytesMax?: number) => Promise<Buffer>
  /** Streams a body of any length, as an alternative to `body`. The response can be streamed at the same time. */
  readonly chunks: () => AsyncIterable<Buffer>
  /** A handler that streams the body reserves here what it keeps. `body`, `json` and `jsonText` do so themselves. */
  readonly memory: RequestMemory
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
