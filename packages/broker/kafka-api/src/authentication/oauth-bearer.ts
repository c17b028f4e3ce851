import type { Clock, Logger, Scheduler } from '@gregor/base'
import type { TokenSettings } from '@gregor/config'
import { unescapeSaslName } from '@gregor/protocol'
import { otherIdentity, refused, type SaslMechanism, type SaslStep } from './sasl-mechanism.ts'
import type { TokenChecker } from './token-checker.ts'

/**
 * OAUTHBEARER (RFC 7628, KIP-255): the client sends a token that a provider has signed. A refusal ends the login at once. The RFC has
 * the server answer with JSON first, which kafkajs takes for success.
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
      // With it comes a library that others need not wait for.
      const { TokenChecker } = await import('./token-checker.ts')
      checker = new TokenChecker({ ...options, settings, readUrl })
      checker.start()
    },
    stop: () => checker?.stop()
  }
}

/** The client's message: whom it wants to be, if it says so, and pairs of which one has the token. */
function parseMessage(text: string): { readonly otherUser: string; readonly token: string } | undefined {
  const [header = '', ...pairs] = text.split('\u0001')
  // kafkajs puts a quote before the user.
  const begins = /^n,(?:"?a=([^,]*))?,$/.exec(header)
  const [token] = pairs.flatMap((pair) => /^auth=bearer +([\w.-]+)$/i.exec(pair)?.[1] ?? [])
  return begins === null || token === undefined ? undefined : { otherUser: begins[1] ?? '', token }
}
