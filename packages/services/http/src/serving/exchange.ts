import { setMaxListeners } from 'node:events'
import { invariant, onAbort } from '@gregor/base'
import type { OpenSession } from '@gregor/runtime'
import { contentTypeOf, type Headers, queryOf } from '../message.ts'
import type { HttpRequest } from '../request.ts'
import { type Bodies, BODY_BYTES_BY_DEFAULT, parseJsonBody } from './bodies.ts'
import { unmarkedBody } from './byte-order-mark.ts'
import { jsonCost } from './json-cost.ts'
import type { Match } from './router.ts'

export interface Incoming {
  readonly method: string
  readonly url: string
  readonly origin: string
  readonly headers: Headers
  readonly chunks: () => AsyncIterable<Buffer>
  /** Aborted when the request ends for any reason. */
  readonly end: AbortController
}

type Context = Pick<HttpRequest, 'caller' | 'node' | 'isForwarded'> & { readonly bodies: Bodies }

export function requestOf(incoming: Incoming, { route, params }: Match, context: Context): HttpRequest {
  const { url, origin, headers, chunks } = incoming
  const { signal } = incoming.end
  const { caller, node, bodies, isForwarded } = context
  const { method } = route
  setMaxListeners(0, signal)
  let session: OpenSession | undefined
  let read: Promise<Buffer> | undefined
  const memory = bodies.memory.open(signal)
  const body = (bytesMax = BODY_BYTES_BY_DEFAULT): Promise<Buffer> =>
    (read ??= bodies.read(chunks(), bytesMax, memory, signal))
  const jsonText = async (bytesMax?: number): Promise<Buffer> => {
    const text = await unmarkedBody(await body(bytesMax))
    await memory.take(jsonCost(text))
    return text
  }
  return {
    method,
    url,
    origin,
    headers,
    chunks,
    body,
    jsonText,
    memory,
    signal,
    caller,
    node,
    isForwarded,
    query: queryOf(url),
    contentType: contentTypeOf(headers),
    json: async (bytesMax) => parseJsonBody(await jsonText(bytesMax)),
    param: (name) => {
      invariant(params.has(name), 'a route is missing a parameter', { path: route.path, name })
      return params.get(name)!
    },
    get session() {
      if (session !== undefined) return session
      session = caller.openSession()
      onAbort(signal, session.close)
      return session
    },
    forward: async (broker, options) =>
      caller.askBroker(broker, { method, url, origin, headers, signal, body: await body(), ...options })
  }
}
