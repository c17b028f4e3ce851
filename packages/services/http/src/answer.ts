import type { Headers } from './message.ts'

/** The destination of a streamed response body. */
export interface Output {
  /**
   * Resolves when the connection can take more data, or the client has disconnected. It never rejects; the request's
   * `signal` reports the end.
   */
  readonly write: (chunk: string | Uint8Array) => Promise<void>
}

/** Writes a response body. The response ends when the promise resolves. */
export type Stream = (output: Output) => Promise<void>

export interface Answer {
  readonly status: number
  readonly headers: Headers
  readonly body: string | Uint8Array | Stream
}

export interface WholeAnswer extends Answer {
  readonly body: Buffer
}

export interface AnswerOptions {
  /** Default: 200. */
  readonly status?: number
  readonly headers?: Headers
}

export function content(type: string, body: Answer['body'], { status = 200, headers }: AnswerOptions = {}): Answer {
  return { status, headers: { 'content-type': type, ...headers }, body }
}

export function json(value: unknown, options?: AnswerOptions): Answer {
  return content('application/json', JSON.stringify(value), options)
}

export const noContent: Answer = { status: 204, headers: {}, body: '' }

/** Returns a response that the browser saves as a file and never displays. */
export function download(bytes: Uint8Array, fileName: string): Answer {
  const disposition = `attachment; filename="${fileName.replaceAll(/[^\w.-]/g, '_')}"`
  return content('application/octet-stream', bytes, { headers: { 'content-disposition': disposition } })
}

/** Does not copy the bytes. */
export function bytesOf(body: string | Uint8Array): Buffer {
  return typeof body === 'string' ? Buffer.from(body) : Buffer.from(body.buffer, body.byteOffset, body.length)
}

/** Converts a response for relaying to another broker. The body must not be a stream. */
export function whole({ body, ...head }: Answer): WholeAnswer {
  if (typeof body === 'function') throw new TypeError('a stream cannot be sent to another broker')
  return { ...head, body: bytesOf(body) }
}
