import type { ConnectionOptions } from 'node:tls'
import { tryParseJson } from '@gregor/base'
import { httpRequest } from '@gregor/base/http'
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
export function tokensFrom(endpoint: TokenEndpoint, tls: ConnectionOptions): () => Promise<string> {
  let held: Token | undefined
  let pending: Promise<Token> | undefined
  return async () => {
    if (held === undefined || Date.now() >= held.renewalDueMs)
      held = await (pending ??= requestToken(endpoint, tls).finally(() => (pending = undefined)))
    return held.text
  }
}

async function requestToken(endpoint: TokenEndpoint, tls: ConnectionOptions): Promise<Token> {
  const provider = `the identity provider at ${endpoint.url.host}`
  const askedMs = Date.now()
  const { status, body } = await post(endpoint, tls).catch((cause: Error) => {
    throw new LoginError(`${provider} cannot be reached: ${cause.message}`, { cause })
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

async function post(endpoint: TokenEndpoint, tls: ConnectionOptions): Promise<{ status: number; body: string }> {
  const { url, clientId, clientSecret, scope, encodesCredentials } = endpoint
  const credentials = [clientId, clientSecret].map((part) => (encodesCredentials ? encodeURIComponent(part) : part))
  const reply = await httpRequest({
    url,
    method: 'POST',
    agent: false,
    auth: credentials.join(':'),
    headers: { accept: 'application/json', 'content-type': 'application/x-www-form-urlencoded' },
    body: new URLSearchParams({ grant_type: 'client_credentials', ...(scope && { scope }) }).toString(),
    tls: () => tls,
    timeoutMs: TIMEOUT_MS
  })
  return { status: reply.status, body: await reply.text() }
}

const fieldsOf = (json: string) => Object(tryParseJson(json)) as Readonly<Record<string, unknown>>
