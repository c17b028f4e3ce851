import {
  type ClientFirst,
  formatServerFirst,
  isScramProof,
  parseClientFinal,
  parseClientFirst,
  type ScramCredential,
  type ScramMechanism,
  scramServerSignature
} from '@gregor/protocol'
import type { WatchRevocation } from './revocations.ts'
import { otherIdentity, refused, type SaslExchange, type SaslStep, wrongCredentials } from './sasl-mechanism.ts'
import type { TokenLogin } from './token-logins.ts'

export interface ScramExchangeOptions {
  readonly mechanism: ScramMechanism
  /** The server's part of the nonce: printable, without commas, and new for each exchange. */
  readonly nonce: string
  readonly credentialOf: (user: string) => ScramCredential | undefined
  /** Watches for the removal of the credential that `credentialOf` currently returns. */
  readonly removalOf?: (user: string) => WatchRevocation
  /** Finds a delegation token by id. Undefined if delegation tokens are disabled. */
  readonly tokenOf?: ((id: string) => Promise<TokenLogin | undefined>) | undefined
  /** Returns a fake credential for an unknown user. It looks real and is always the same for a given name. */
  readonly decoyOf: (user: string) => ScramCredential
}

/** The server side of one SCRAM login (RFC 5802). Unknown users and wrong passwords both fail at the proof step. */
export function scramExchange(options: ScramExchangeOptions): SaslExchange {
  const { mechanism, credentialOf, decoyOf, tokenOf } = options
  let awaitsProof: ((message: string) => SaslStep) | undefined

  async function begin(message: string): Promise<SaslStep> {
    const first = parseClientFirst(message)
    if (first === undefined)
      return refused(`The first message is not a valid ${mechanism} message, or it requests channel binding`)
    const { user, authorizationId, extensions, nonce } = first
    if (authorizationId !== '' && authorizationId !== user) return refused(otherIdentity, user)
    const byToken = /(?:^|,)tokenauth=true(?:,|$)/.test(extensions)
    if (byToken && tokenOf === undefined) {
      return refused('Delegation tokens are not enabled on this cluster (delegation.token.secret.key)', user)
    }
    const token = byToken ? await tokenOf!(user) : undefined
    const known = byToken ? token?.credential : credentialOf(user)
    const credential = known ?? decoyOf(user)
    const serverFirst = formatServerFirst({ ...credential, nonce: nonce + options.nonce })
    const watchRevocation = byToken ? token?.watchRevocation : options.removalOf?.(user)
    const begun = { first, serverFirst, credential, isKnown: known !== undefined, token, watchRevocation }
    awaitsProof = (final) => finish(final, begun)
    return { type: 'challenge', message: Buffer.from(serverFirst) }
  }

  function finish(
    message: string,
    { first, serverFirst, credential, isKnown, token, watchRevocation }: StartedExchange
  ): SaslStep {
    const { user } = first
    const final = parseClientFinal(message)
    if (final === undefined) return refused(`The final message is not a valid ${mechanism} message`, user)
    // A replayed login has the nonce of a different exchange (CVE-2024-56128). Only the suffix is checked, because
    // librdkafka versions before 2.6.1 prepend their own nonce a second time.
    if (!final.nonce.endsWith(first.nonce + options.nonce))
      return refused('The nonce belongs to a different login attempt', user)
    if (final.header !== first.header) return refused('The channel binding does not match the first message', user)
    const authMessage = `${first.bare},${serverFirst},${final.withoutProof}`
    const proven = isScramProof(mechanism, credential.storedKey, { authMessage, proof: final.proof })
    if (!proven || !isKnown) return refused(wrongCredentials(mechanism), user)
    const signature = scramServerSignature(mechanism, credential.serverKey, authMessage)
    const result = {
      type: 'authenticated',
      user,
      message: Buffer.from(`v=${signature.toString('base64')}`),
      watchRevocation
    } as const
    return token === undefined ? result : { ...result, user: token.user, validMs: token.validMs, byToken: true }
  }

  return (message) => (awaitsProof ?? begin)(message.toString())
}

interface StartedExchange {
  readonly first: ClientFirst
  readonly serverFirst: string
  readonly credential: ScramCredential
  readonly isKnown: boolean
  readonly token: TokenLogin | undefined
  readonly watchRevocation: WatchRevocation | undefined
}
