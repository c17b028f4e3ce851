import type { Headers } from './message.ts'

export interface Output {
  /** Resolves when the connection can take more data or is closed. Never rejects; check the request's `signal`. */
  readonly write: (chunk: string | Uint8Array) => Promise<void>
}

/** Writes a response body. The response ends when the promise resolves. */
export type Stream = (output: Output) => Promise<void>

export interface HttpResponse {
  readonly status: number
  readonly headers: Headers
  readonly body: string | Uint8Array | Stream
}

export interface WholeResponse extends HttpResponse {
  readonly body: Buffer
}

export interface ResponseOptions {
  /** Default: 200. */
  readonly status?: number
  readonly headers?: Headers
}

export function content(
  type: string,
  body: HttpResponse['body'],
  { status = 200, headers }: ResponseOptions = {}
): HttpResponse {
  return { status, headers: { 'content-type': type, ...headers }, body }
}

export function json(value: unknown, options?: ResponseOptions): HttpResponse {
  return content('application/json', JSON.stringify(value), options)
}

export const noContent: HttpResponse = { status: 204, headers: {}, body: '' }

/** Returns a response that the browser saves as a file and never displays. */
export function download(bytes: Uint8Array, fileName: string): HttpResponse {
  const disposition = `attachment; filename="${fileName.replaceAll(/[^\w.-]/g, '_')}"`
  return content('application/octet-stream', bytes, { headers: { 'content-disposition': disposition } })
}

/** Does not copy the bytes. */
export function bytesOf(body: string | Uint8Array): Buffer {
  return typeof body === 'string' ? Buffer.from(body) : Buffer.from(body.buffer, body.byteOffset, body.length)
}

/** Converts a response so that it can be relayed to another broker. The body must not be a stream. */
export function whole({ body, ...head }: HttpResponse): WholeResponse {
  if (typeof body === 'function') throw new TypeError('a stream cannot be sent to another broker')
  return { ...head, body: bytesOf(body) }
}
