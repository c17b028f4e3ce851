import { once } from 'node:events'
import type { IncomingMessage, RequestOptions } from 'node:http'
import type { ConnectionOptions } from 'node:tls'
import { sizeText } from '../format/amounts.ts'

export interface HttpCall extends Pick<RequestOptions, 'method' | 'path' | 'auth' | 'agent' | 'createConnection'> {
  /** Omit the URL and set `path` if `agent` or `createConnection` decides where to connect. */
  readonly url?: URL
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string | Uint8Array | undefined
  /** Called only for HTTPS. */
  readonly tls?: () => ConnectionOptions | Promise<ConnectionOptions>
  /** Covers the whole exchange, including redirects and the body of the response. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
  /** By default, a redirect is returned like any other response, because credentials must not reach another host. */
  readonly redirectsMax?: number
}

export interface HttpReply {
  readonly status: number
  /** The headers and the body. Read the body to its end, or destroy it. */
  readonly stream: IncomingMessage
  text(bytesMax?: number): Promise<string>
}

/** There is no usable response. The message does not name the server, so that the caller can say what it is. */
export class HttpCallError extends Error {
  override readonly name = 'HttpCallError'
  readonly reason: 'connection' | 'timeout' | 'too-large' | 'redirect'
  /** The code of the system's or the TLS library's error, such as ECONNREFUSED. */
  readonly code: string | undefined

  constructor(reason: HttpCallError['reason'], message: string, cause?: NodeJS.ErrnoException) {
    super(message, { cause })
    this.reason = reason
    this.code = cause?.code
  }
}

const redirectStatuses: ReadonlySet<number> = new Set([301, 302, 303, 307, 308])

/**
 * Sends a request, and resolves when the headers of the response have arrived, whatever its status. Unlike `fetch`, it
 * accepts certificates and connections, and does not cost 0.1 s of CPU time to load.
 */
export async function httpRequest(call: HttpCall): Promise<HttpReply> {
  const { timeoutMs = Infinity, redirectsMax = 0 } = call
  const deadlineMs = performance.now() + timeoutMs
  for (let { url } = call, redirects = 0; ; redirects++) {
    const stream = await send({ ...call, ...(url && { url }) }, deadlineMs)
    const { statusCode: status = 0, headers } = stream
    if (redirectsMax === 0 || url === undefined || headers.location === undefined || !redirectStatuses.has(status))
      return { status, stream, text: (bytesMax = Infinity) => textOf(stream, bytesMax) }
    stream.destroy()
    if (redirects === redirectsMax) throw new HttpCallError('redirect', `it redirects more than ${redirectsMax} times`)
    url = redirectTarget(url, headers.location)
  }
}

async function send(call: HttpCall, deadlineMs: number): Promise<IncomingMessage> {
  const { url, body, tls, timeoutMs, ...given } = call
  const isSecure = url?.protocol === 'https:'
  // Web application firewalls reject requests without a User-Agent.
  const options = { ...(isSecure && (await tls?.())), ...given, headers: { 'user-agent': 'gregor', ...given.headers } }
  // Most processes never need these modules. import() fails for them when the bundle is loaded from the compile cache.
  const http = isSecure ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  let response: IncomingMessage | undefined
  try {
    const request = url === undefined ? http.request(options) : http.request(url, options)
    if (timeoutMs !== undefined) {
      const late = () =>
        (response ?? request).destroy(new HttpCallError('timeout', `no response within ${timeoutMs} ms`))
      const timer = setTimeout(late, Math.max(1, deadlineMs - performance.now()))
      request.once('close', () => clearTimeout(timer))
    }
    // If an error occurs after the headers have arrived, the response stream reports it too.
    request.on('error', () => {}).end(body)
    ;[response] = (await once(request, 'response')) as [IncomingMessage]
    return response
  } catch (error) {
    throw failureOf(error)
  }
}

/** Never leaves HTTPS for HTTP. */
function redirectTarget(from: URL, location: string): URL {
  if (!URL.canParse(location, from.href)) throw new HttpCallError('redirect', 'it redirects to an invalid URL')
  const to = new URL(location, from)
  if (to.protocol === from.protocol || to.protocol === 'https:') return to
  throw new HttpCallError('redirect', `it redirects from ${from.protocol} to ${to.protocol}, which is not allowed`)
}

async function textOf(stream: AsyncIterable<Buffer>, bytesMax: number): Promise<string> {
  const chunks: Buffer[] = []
  let bytes = 0
  try {
    for await (const chunk of stream) {
      if ((bytes += chunk.length) > bytesMax)
        throw new HttpCallError('too-large', `its response is larger than ${sizeText(bytesMax)}`)
      chunks.push(chunk)
    }
  } catch (error) {
    throw failureOf(error)
  }
  // Unlike Buffer, TextDecoder drops a byte order mark, which JSON.parse would reject.
  return new TextDecoder().decode(Buffer.concat(chunks))
}

function failureOf(error: unknown): HttpCallError {
  if (error instanceof HttpCallError) return error
  const cause = error as NodeJS.ErrnoException
  // If the connection fails on every address of a host, the error has a code but no message.
  return new HttpCallError('connection', cause.message || String(cause.code), cause)
}
