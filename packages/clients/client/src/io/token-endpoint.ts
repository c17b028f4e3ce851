import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { RequestOptions } from 'node:https'
import { text } from 'node:stream/consumers'
import { LoginError } from '../errors.ts'
import type { TokenEndpoint } from '../sasl/login-settings.ts'

const TIMEOUT_MS = 10_000
/**
 * The fraction of a token's lifetime after which it is replaced. Sessions are renewed later than this, so each renewal
 * gets a new token.
 */
const RENEWAL_RATIO = 0.8

interface Token {
  readonly text: string
  readonly renewalDueMs: number
}

/**
 * Returns a function that provides a valid token. All connections share the same token, and concurrent calls share one
 * token request.
 */
export function tokensFrom(endpoint: TokenEndpoint, tls: RequestOptions): () => Promise<string> {
  let held: Token | undefined
  let pending: Promise<Token> | undefined
  return async () => {
    if (held === undefined || Date.now() >= held.renewalDueMs)
      held = await (pending ??= requestToken(endpoint, tls).finally(() => (pending = undefined)))
    return held.text
  }
}

async function requestToken(endpoint: TokenEndpoint, tls: RequestOptions): Promise<Token> {
  const provider = `the identity provider at ${endpoint.url.host}`
  const askedMs = Date.now()
  const { status, body } = await post(endpoint, tls).catch((cause: NodeJS.ErrnoException) => {
    const reason = cause.name === 'AbortError' ? `no response within ${TIMEOUT_MS} ms` : cause.message || cause.code
    throw new LoginError(`${provider} cannot be reached: ${reason}`, { cause })
  })
  const { access_token: token, expires_in: seconds, error, error_description: description } = fieldsOf(body)
  if (status !== 200) {
    const reasons = [error, description].filter((reason) => typeof reason === 'string')
    throw new LoginError([`${provider} responded with status ${status}`, ...reasons].join(': '))
  }
  if (typeof token !== 'string' || !/^[!-~]+$/.test(token))
    throw new LoginError(`${provider} responded without a valid access_token`)
  // Prefer the expiry time in the token, because the broker ends the session at that time. Not every token is a JWT,
  // though.
  const { exp } = fieldsOf(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString())
  const lifetimeMs = typeof exp === 'number' ? exp * 1000 - askedMs : Number(seconds) * 1000 || 0
  return { text: token, renewalDueMs: askedMs + lifetimeMs * RENEWAL_RATIO }
}

async function post(endpoint: TokenEndpoint, tls: RequestOptions): Promise<{ status: number; body: string }> {
  const { url, clientId, clientSecret, scope, encodesCredentials } = endpoint
  const credentials = [clientId, clientSecret].map((part) => (encodesCredentials ? encodeURIComponent(part) : part))
  // These modules are loaded lazily. import() fails for them when the bundle is loaded from the compile cache.
  const http =
    url.protocol === 'https:' ? process.getBuiltinModule('node:https') : process.getBuiltinModule('node:http')
  const request = http.request(url, {
    ...tls,
    method: 'POST',
    agent: false,
    auth: credentials.join(':'),
    headers: {
      'user-agent': 'gregor',
      accept: 'application/json',
      'content-type': 'application/x-www-form-urlencoded'
    },
    signal: AbortSignal.timeout(TIMEOUT_MS)
  })
  request.end(new URLSearchParams({ grant_type: 'client_credentials', ...(scope && { scope }) }).toString())
  // Once the response has started, errors are reported by the response stream.
  request.on('error', () => {})
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  return { status: response.statusCode ?? 0, body: await text(response) }
}

function fieldsOf(json: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(json)) as Record<string, unknown>
  } catch {
    return {}
  }
}
