import { asError, type Clock, err, ok, type Result } from '@gregor/base'
import type { TokenSettings } from '@gregor/config'
import { decodeProtectedHeader, errors, type JWTPayload, jwtVerify, type JWTVerifyOptions } from 'jose'
import { ProviderKeys, type ProviderKeysOptions } from './provider-keys.ts'

export interface CheckedToken {
  readonly user: string
  readonly validMs: number
}

export interface TokenRefusal {
  readonly why: string
  /** Undefined if the token's signature could not be verified. */
  readonly user: string | undefined
}

/** Only asymmetric algorithms are allowed. With HS256, anyone who had the provider's public key could forge a token. */
const algorithms = ['RS', 'PS', 'ES'].flatMap((kind) => [256, 384, 512].map((bits) => `${kind}${bits}`))
algorithms.push('EdDSA', 'Ed25519')

/** Verifies the signature and claims of a JWT, following the rules of Kafka's BrokerJwtValidator. */
export class TokenChecker {
  readonly #settings: TokenSettings
  readonly #keys: ProviderKeys
  readonly #clock: Clock

  constructor(options: ProviderKeysOptions) {
    this.#settings = options.settings
    this.#keys = new ProviderKeys(options)
    this.#clock = options.clock
  }

  start(): void {
    this.#keys.start()
  }

  stop(): void {
    this.#keys.stop()
  }

  async check(token: string): Promise<Result<CheckedToken, TokenRefusal>> {
    const { issuer, audiences, userClaim, clockSkewSeconds } = this.#settings
    const nowMs = this.#clock.wallMs()
    try {
      const claims = await this.#verify(token, {
        algorithms,
        requiredClaims: ['exp', 'iat', userClaim],
        clockTolerance: clockSkewSeconds,
        currentDate: new Date(nowMs),
        ...(issuer !== undefined && { issuer }),
        ...(audiences !== undefined && { audience: [...audiences] })
      })
      const user = this.#userOf(claims)
      if (user === undefined) return err({ why: `The token's ${userClaim} claim is not a valid user name`, user })
      const leftMs = claims.exp! * 1000 - this.#clock.wallMs()
      // An expired token is still accepted within the allowed clock skew, in case the provider's clock is behind.
      const validMs = leftMs > 0 ? leftMs : leftMs + clockSkewSeconds * 1000
      return ok({ user, validMs: Math.max(1, Math.ceil(validMs)) })
    } catch (error) {
      const known = error instanceof errors.JWTExpired || error instanceof errors.JWTClaimValidationFailed
      return err({ why: this.#explain(token, error, nowMs), user: known ? this.#userOf(error.payload) : undefined })
    }
  }

  async #verify(token: string, options: JWTVerifyOptions): Promise<JWTPayload> {
    try {
      return (await jwtVerify(token, this.#keys.find, options)).payload
    } catch (error) {
      if (!(error instanceof errors.JWKSMultipleMatchingKeys)) throw error
      // Several keys match, and the token does not say which one signed it.
      for await (const key of error) {
        try {
          return (await jwtVerify(token, key, options)).payload
        } catch (problem) {
          if (!(problem instanceof errors.JWSSignatureVerificationFailed)) throw problem
        }
      }
      throw new errors.JWSSignatureVerificationFailed()
    }
  }

  #userOf(claims: JWTPayload): string | undefined {
    const name = claims[this.#settings.userClaim]
    return typeof name === 'string' && name.trim() !== '' ? name.trim() : undefined
  }

  /** Tells the client why its token was rejected. Reveals the expected claims only if the provider signed the token. */
  #explain(token: string, error: unknown, nowMs: number): string {
    const { keysUrl, issuer, audiences } = this.#settings
    if (error instanceof errors.JWTExpired) {
      return `The token expired ${Math.round(nowMs / 1000 - error.payload.exp!)} s ago`
    }
    if (error instanceof errors.JWTClaimValidationFailed) {
      const { claim, reason, payload } = error
      if (reason === 'missing') return `The token has no ${claim} claim`
      if (claim === 'iss') return `The token's issuer is ${shown(payload.iss)}, but ${shown(issuer)} is expected`
      if (claim === 'aud') return `The token's audience is ${shown(payload.aud)}, but ${shown(audiences)} is expected`
      if (claim === 'nbf') return `The token will not be valid for another ${Math.round(payload.nbf! - nowMs / 1000)} s`
    }
    if (error instanceof errors.JWTInvalid || error instanceof errors.JWSInvalid) return 'The token is not a signed JWT'
    if (error instanceof errors.JWSSignatureVerificationFailed) return "The token's signature is invalid"
    if (error instanceof errors.JOSEAlgNotAllowed) {
      return `The token is signed with ${shown(decodeProtectedHeader(token).alg)}; the allowed algorithms are ${algorithms.join(', ')}`
    }
    if (error instanceof errors.JWKSNoMatchingKey) {
      const { kid, alg } = decodeProtectedHeader(token)
      // Strip the parts of the URL that may contain secrets.
      const address = new URL(keysUrl.pathname, keysUrl).href
      return `The key set at ${address} has no key with the id ${shown(kid)} for the algorithm ${shown(alg)}`
    }
    return `The token cannot be verified: ${asError(error).message}`
  }
}

const LENGTH_MAX = 200
const shown = (value: unknown): string => (JSON.stringify(value) ?? '').slice(0, LENGTH_MAX)
