import { jsonProblem } from '@gregor/data'
import { HttpError, type HttpRequest, jsonCost, unmarkedBody } from '@gregor/http'
import { errors } from '../core/errors.ts'
import { type Fields, isFields } from '../core/fields.ts'

export const preferredType = 'application/vnd.schemaregistry.v1+json'
const responseTypes = [preferredType, 'application/vnd.schemaregistry+json', 'application/json']
const bodyTypes = new Set([...responseTypes, 'application/octet-stream', ''])

/** This limit is large enough for a schema of the maximum size, even after its quotes are escaped. */
export const BODY_BYTES_MAX = 3 * 1024 * 1024
const DEPTH_MAX = 100

/** Returns the client's preferred media type, or undefined if the client accepts none of the supported types. */
export function responseType(accept = ''): string | undefined {
  if (accept.trim() === '') return preferredType
  const ranges = accept
    .toLowerCase()
    .split(',')
    .map((range) => ({
      name: range.split(';')[0]!.trim(),
      weight: Number(/;\s*q=([\d.]+)/.exec(range)?.[1] ?? 1)
    }))
  const weightOf = (type: string): number => {
    const range =
      ranges.find(({ name }) => name === type) ??
      ranges.find(({ name }) => name === 'application/*' || name.startsWith('*'))
    return range?.weight ?? 0
  }
  return responseTypes.filter((type) => weightOf(type) > 0).sort((a, b) => weightOf(b) - weightOf(a))[0]
}

export async function readBody(request: HttpRequest): Promise<Fields> {
  if (!bodyTypes.has(request.contentType)) {
    // `curl -d` sends form data by default, so the reader of this message is probably a person using curl.
    const advice = request.contentType.endsWith('form-urlencoded')
      ? ". Add the header 'Content-Type: application/json'."
      : ''
    throw new HttpError(415, `HTTP 415 Unsupported Media Type${advice}`)
  }
  const charset = /;\s*charset="?([\w-]+)/i.exec(request.headers['content-type'] ?? '')?.[1] ?? 'utf-8'
  const parsing = /^utf-?8$/i.test(charset) ? request.json(BODY_BYTES_MAX) : parseIn(charset, request)
  const body = await parsing.catch((error: unknown) => {
    throw error instanceof HttpError && error.status === 413
      ? errors.tooLarge('The request is too large. A schema must not exceed 1 MiB.')
      : error
  })
  if (!isFields(body)) throw errors.malformed('The body must be a JSON object.')
  return body
}

async function parseIn(charset: string, request: HttpRequest): Promise<unknown> {
  const bytes = await request.body(BODY_BYTES_MAX)
  const unmarked = await unmarkedBody(bytes)
  // A byte order mark takes precedence over the charset in the Content-Type header.
  const text = unmarked.equals(bytes) ? decode(bytes, charset) : unmarked.toString()
  const problem = jsonProblem(text, DEPTH_MAX)
  if (problem !== undefined) throw new HttpError(400, `The body is not JSON: ${problem}`)
  await request.memory.take(jsonCost(Buffer.from(text)))
  return JSON.parse(text)
}

function decode(bytes: Buffer, charset: string): string {
  try {
    return new TextDecoder(charset).decode(bytes)
  } catch {
    throw new HttpError(415, `The charset ${charset} is unknown. Send UTF-8.`)
  }
}
