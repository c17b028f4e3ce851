import type { Clock, Logger, Scheduler } from '@gregor/base'
import type { TokenSettings } from '@gregor/config'
import { unescapeSaslName } from '@gregor/protocol'
import { otherIdentity, refused, type SaslMechanism, type SaslStep } from './sasl-mechanism.ts'
import type { TokenChecker } from './token-checker.ts'

/**
 * OAUTHBEARER (RFC 7628, KIP-255): the client sends a token signed by an identity provider. A rejection ends the login
 * immediately. According to the RFC, the server should send a JSON error first, but kafkajs treats that as success.
 */
export function oauthBearerMechanism(options: {
  readonly tokens: TokenSettings
  readonly lifetimeMs: number
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}): SaslMechanism {
  const { tokens: settings, lifetimeMs } = options
  let checker: TokenChecker | undefined

  async function logIn(bytes: Buffer): Promise<SaslStep> {
    const message = parseMessage(bytes.toString())
    if (message === undefined) return refused('Invalid OAUTHBEARER message: expected a bearer token')
    const checked = await checker!.check(message.token)
    if (!checked.ok) return refused(checked.error.why, checked.error.user)
    const { user } = checked.value
    if (message.otherUser !== '' && unescapeSaslName(message.otherUser) !== user) return refused(otherIdentity, user)
    return { type: 'authenticated', ...checked.value, message: Buffer.alloc(0) }
  }

  return {
    name: 'OAUTHBEARER',
    lifetimeMs,
    begin: () => logIn,
    async start(readUrl) {
      // Load this module lazily, because it imports a library that other mechanisms do not need.
      const { TokenChecker } = await import('./token-checker.ts')
      checker = new TokenChecker({ ...options, settings, readUrl })
      checker.start()
    },
    stop: () => checker?.stop()
  }
}

/** Parses the client's message: an optional authorization id, then key-value pairs that include the token. */
function parseMessage(text: string): { readonly otherUser: string; readonly token: string } | undefined {
  const [header = '', ...pairs] = text.split('\u0001')
  // kafkajs sends a stray quotation mark before the user name.
  const begins = /^n,(?:"?a=([^,]*))?,$/.exec(header)
  const [token] = pairs.flatMap((pair) => /^auth=bearer +([\w.-]+)$/i.exec(pair)?.[1] ?? [])
  return begins === null || token === undefined ? undefined : { otherUser: begins[1] ?? '', token }
}
