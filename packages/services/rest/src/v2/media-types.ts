import { type HttpResponse, content, type HttpRequest, noContent } from '@gregor/http'
import { errors } from '../errors.ts'
import { preferred } from '../input/accept.ts'

export const formats = ['binary', 'json', 'avro', 'jsonschema', 'protobuf'] as const
export type Format = (typeof formats)[number]

export const schemaTypeOf = { avro: 'AVRO', jsonschema: 'JSON', protobuf: 'PROTOBUF' } as const

export const typeOf = (format: Format): string => `application/vnd.kafka.${format}.v2+json`

/** Media types that have no embedded format. API v1 clients send the same requests. */
export const plainTypes = [
  'application/vnd.kafka.v2+json',
  'application/json',
  'application/vnd.kafka+json',
  'application/vnd.kafka.v1+json'
]
const vendorType = /^application\/vnd\.kafka\.([a-z]+)(?:\.v[12])?\+json$/

export function formatOf(type: string): Format {
  if (plainTypes.includes(type) || type === 'application/octet-stream') return 'binary'
  const format = formats.find((name) => name === vendorType.exec(type)?.[1])
  if (format !== undefined) return format
  throw errors.unsupportedType(
    `Content-Type must be application/vnd.kafka.FORMAT.v2+json, where FORMAT is one of: ${formats.join(', ')}. POST /v1/topics/{topic} takes a plain value.`
  )
}

export function responseType({ headers }: HttpRequest, offers = [...plainTypes, ...formats.map(typeOf)]): string {
  const type = preferred(headers['accept'], offers)
  if (type === undefined) throw errors.notAcceptable(`The Accept header must allow ${offers[0]}.`)
  return type
}

/** Checks the Accept header, runs the handler, and sends the result as JSON. An undefined result becomes a 204. */
export const jsonHandler =
  (handle: (request: HttpRequest) => unknown) =>
  async (request: HttpRequest): Promise<HttpResponse> => {
    const type = responseType(request)
    const body = await handle(request)
    return body === undefined ? noContent : content(type, JSON.stringify(body))
  }
