import { type Agent, type IncomingHttpHeaders, type IncomingMessage, request } from 'node:http'
import { request as secureRequest, type RequestOptions } from 'node:https'
import { text as readText } from 'node:stream/consumers'
import type { LocalCluster } from '@gregor/server'

export interface HttpOptions {
  /** Defaults to GET, or to POST if there is a body. */
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Buffer
  /** A body that is sent as application/json. */
  readonly json?: unknown
  /** Basic credentials in the form `name:password`. */
  readonly user?: string
  /** By default, each request uses a new connection. */
  readonly agent?: Agent
  readonly tls?: Pick<RequestOptions, 'ca' | 'cert' | 'key'>
}

export interface HttpReply {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
  /** The parsed body, or undefined if it is not JSON. */
  readonly json: unknown
}

/** Returns a broker's HTTP base URL, without a trailing slash. */
export function urlOf({ layout }: Pick<LocalCluster, 'layout'>, broker = layout.brokers[0]!.id): string {
  return `http://${layout.host}:${layout.brokers.find(({ id }) => id === broker)!.adminPort}`
}

/** Sends a request and resolves when the response headers arrive. */
export function openHttp(url: string, options: HttpOptions = {}): Promise<IncomingMessage> {
  const { json, user: auth, tls, agent = false } = options
  const body = json === undefined ? options.body : JSON.stringify(json)
  const method = options.method ?? (body === undefined ? 'GET' : 'POST')
  const headers = {
    ...(json !== undefined && { 'content-type': 'application/json' }),
    ...(body !== undefined && { 'content-length': Buffer.byteLength(body) }),
    ...options.headers
  }
  const send = url.startsWith('https:') ? secureRequest : request
  return new Promise((resolve, reject) => {
    send(url, { ...tls, method, headers, auth, agent }, resolve)
      .on('error', reject)
      .end(body)
  })
}

/** Sends a request and reads the whole response. */
export async function http(url: string, options?: HttpOptions): Promise<HttpReply> {
  const response = await openHttp(url, options)
  const { statusCode, headers } = response
  const text = await readText(response)
  const isJson = text !== '' && /[/+]json/.test(headers['content-type'] ?? '')
  return { status: statusCode!, headers, text, json: isJson ? JSON.parse(text) : undefined }
}
