import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { onAbort } from '@gregor/base'
import { writeInPieces } from '@gregor/kafka-api'
import { baseUrlOf, safetyHeaders } from '../access/browser-rules.ts'
import type { Arrival } from '../access/listeners.ts'
import { type HttpResponse, bytesOf } from '../response.ts'
import type { HttpNode } from '../http-node.ts'
import type { Headers } from '../message.ts'
import type { Incoming } from '../serving/exchange.ts'
import type { HttpService } from '../serving/service.ts'

export interface NodeExchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  readonly arrival: Arrival
}

/** If a client stops reading while it holds memory that other requests need, it is disconnected after this long. */
const STALLED_MS = 5000

/** The TLS connections that already write in pieces. */
const prepared = new WeakSet<Socket>()

/** Passes a request to the service and sends the response. Never rejects. */
export async function serveRequest(service: HttpService, { request, response, arrival }: NodeExchange): Promise<void> {
  if (request.socket.destroyed) return
  const end = new AbortController()
  const gone = (): void => end.abort()
  // Listen for the socket's close event, because a pipelined response does not get one while it is queued.
  const socket = request.socket.setMaxListeners(0).once('close', gone)
  if ('encrypted' in socket && !prepared.has(socket)) {
    prepared.add(socket)
    writeInPieces(socket, service.node.memory.connections)
  }
  const incoming: Incoming = {
    method: request.method!,
    url: request.url!,
    origin: baseUrlOf(request.headers as Headers, arrival.tls !== undefined, service.node),
    headers: request.headers as Headers,
    chunks: () => request.iterator({ destroyOnReturn: false }),
    end
  }
  try {
    await service.serve(incoming, arrival, (answer) =>
      send(answer, { response, node: service.node, signal: end.signal })
    )
    // Many clients read the response only after they have sent the whole request body. The listener keeps the
    // stream flowing once a handler that was still reading has let go of it.
    request.on('data', () => {}).resume()
  } catch {
    // The service has logged the cause. Closing the connection is the only way to signal an incomplete response.
    socket.destroy()
  }
  socket.off('close', gone)
}

interface Target {
  readonly response: ServerResponse
  readonly node: Pick<HttpNode, 'memory'>
  readonly signal: AbortSignal
}

async function send({ status, headers, body }: HttpResponse, target: Target): Promise<void> {
  const { response } = target
  response.statusCode = status
  for (const [name, value] of Object.entries({ ...safetyHeaders, ...headers })) {
    if (value !== undefined) response.setHeader(name, value)
  }
  if (typeof body === 'function') {
    response.setHeader('x-accel-buffering', 'no').flushHeaders()
    if (response.req.method !== 'HEAD') await body({ write: (chunk) => write(bytesOf(chunk), target) })
  } else if (body.length > 0) {
    const bytes = bytesOf(body)
    response.setHeader('content-length', bytes.length)
    await write(bytes, target)
  }
  // Once a request is aborted, a client that has stopped reading must not keep the connection open.
  if (target.signal.aborted && response.writableLength > 0) response.setTimeout(STALLED_MS)
  if (typeof body === 'function' || body.length === 0) response.end()
  else endAfterRequest(response)
}

/**
 * Closing a connection with unread bytes resets it. A client that is still sending a rejected body would then see a
 * broken pipe instead of the error. The response is complete either way, because it has a Content-Length.
 */
function endAfterRequest(response: ServerResponse): void {
  const { req: request } = response
  if (response.shouldKeepAlive || request.complete) return void response.end()
  response.setTimeout(STALLED_MS)
  request.once('end', () => response.end())
}

/**
 * Resolves when the connection can accept more data or when the request ends. Until then, the bytes count toward memory
 * usage.
 */
async function write(bytes: Buffer, { response, node, signal }: Target): Promise<void> {
  if (response.writableEnded || response.destroyed) return
  let resume!: () => void
  const written = new Promise<void>((resolve) => (resume = resolve))
  if (response.write(bytes, () => resume())) return
  const pool = node.memory.answers
  const watch = setInterval(() => pool.waiting > 0 && response.req.socket.destroy(), STALLED_MS)
  const forget = onAbort(signal, resume)
  pool.take(bytes.length)
  await written
  pool.release(bytes.length)
  forget()
  clearInterval(watch)
}
