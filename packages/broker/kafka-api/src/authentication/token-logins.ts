import type { Clock, Random } from '@gregor/base'
import { kinds, principalParts, tokenHmac } from '@gregor/metadata'
import {
  SALT_RANDOM_BYTES,
  saltPassword,
  type ScramCredential,
  scramIterations,
  scramKeys,
  type ScramMechanism,
  scramSalt
} from '@gregor/protocol'
import type { MetadataSource } from '../ports.ts'
import { Revocations, type WatchRevocation } from './revocations.ts'

/** Holds the user that a delegation token represents, along with the credential for logging in with that token. */
export interface TokenLogin {
  readonly user: string
  readonly credential: ScramCredential
  readonly validMs: number
  readonly watchRevocation: WatchRevocation
}

interface Options {
  readonly metadata: MetadataSource
  readonly clock: Clock
  readonly random: Random
  /** The value of `delegation.token.secret.key`. */
  readonly secret: string
}

/** Handles delegation token logins. The token id is the user name, and the token's HMAC is the password (KIP-48). */
export class TokenLogins {
  readonly #options: Options
  /** The credentials by mechanism and token id. They are cached because deriving one takes milliseconds. */
  readonly #credentials = new Map<string, Promise<ScramCredential>>()
  readonly #revocations = new Revocations()

  constructor(options: Options) {
    this.#options = options
    options.metadata.onDelta((delta) => {
      const changed = kinds.delegationTokens.changedIn(delta)
      if (changed.length > 0) this.#credentials.clear()
      for (const name of changed) this.#revocations.check(name)
    })
  }

  async find(id: string, mechanism: ScramMechanism): Promise<TokenLogin | undefined> {
    const { metadata, clock } = this.#options
    const token = metadata.image.delegationTokens.get(id)
    if (token === undefined) return undefined
    const validMs = token.expiryMs - clock.wallMs()
    if (validMs <= 0) return undefined
    const key = `${mechanism} ${id}`
    const credential = this.#credentials.get(key) ?? this.#derive(id, mechanism)
    this.#credentials.set(key, credential)
    // If the token's lifetime is shortened, the client must log in again to learn its new session lifetime.
    const watchRevocation = this.#revocations.watcher(
      id,
      () => (metadata.image.delegationTokens.get(id)?.expiryMs ?? -Infinity) < token.expiryMs
    )
    return { user: principalParts(token.owner).name, credential: await credential, validMs, watchRevocation }
  }

  async #derive(id: string, mechanism: ScramMechanism): Promise<ScramCredential> {
    const { random, secret } = this.#options
    const [salt, iterations] = [scramSalt(random.bytes(SALT_RANDOM_BYTES)), scramIterations.default]
    const password = tokenHmac(secret, id).toString('base64')
    return { salt, iterations, ...scramKeys(mechanism, await saltPassword(mechanism, password, { salt, iterations })) }
  }
}
