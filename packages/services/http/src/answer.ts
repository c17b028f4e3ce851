import type { Headers } from './message.ts'

/** Where the body of an answer goes bit by bit. */
export interface Output {
  /** Resolves when there is room for more, or the client has gone. It never rejects: the request's `signal` tells the end. */
  readonly write: (chunk: string | Uint8Array) => Promise<void>
}

/** Writes the body of an answer, which ends when it resolves. */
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

/** Bytes that a browser must save and never show. */
export function download(bytes: Uint8Array, fileName: string): Answer {
  const disposition = `attachment; filename="${fileName.replaceAll(/[^\w.-]/g, '_')}"`
  return content('application/octet-stream', bytes, { headers: { 'content-disposition': disposition } })
}

/** Bytes are not copied. */
export function bytesOf(body: string | Uint8Array): Buffer {
  return typeof body === 'string' ? Buffer.from(body) : Buffer.from(body.buffer, body.byteOffset, body.length)
}

/** An answer for another broker, which must not be a stream. */
export function whole({ body, ...head }: Answer): WholeAnswer {
  if (typeof body === 'function') throw new TypeError('a stream cannot be sent to another broker')
  return { ...head, body: bytesOf(body) }
}
