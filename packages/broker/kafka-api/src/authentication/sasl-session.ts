import type { Clock } from '@gregor/base'
import { anonymousPrincipal } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { WatchRevocation } from './revocations.ts'
import type { SaslExchange, SaslMechanism, SaslStep } from './sasl-mechanism.ts'

/** The response to a client's token. It has the same fields as a SaslAuthenticate response. */
export interface TokenResponse {
  readonly errorCode: number
  readonly errorMessage: string | null
  readonly authBytes: Buffer
  readonly sessionLifetimeMs: number
}

export interface Login {
  readonly mechanism: SaslMechanism
  readonly user: string
  readonly principal: string
  /** Infinity if the login lasts as long as the connection. */
  readonly endMs: number
  readonly atMs: number
  /** True if the user logged in with a delegation token (KIP-48). */
  readonly byToken: boolean
  readonly watchRevocation: WatchRevocation | undefined
}

/** The last login step that the client completed. It determines what the client may send next. */
type Step =
  | { readonly at: 'beginning'; readonly refusedMechanisms: number }
  | {
      readonly at: 'exchange'
      readonly mechanism: SaslMechanism
      readonly respond: SaslExchange
      /** True after SaslHandshake v0. In that case, tokens are sent as raw bytes rather than inside a request. */
      readonly raw: boolean
    }
  | { readonly at: 'authenticated' }
  | { readonly at: 'refused' }

/** The minimum interval between re-authentications (KIP-368). */
const REAUTHENTICATION_MS_MIN = 1000

/**
 * The authentication state of a connection (KIP-43, KIP-152, KIP-368). SaslHandshake selects a mechanism. Tokens are
 * then exchanged until the user is authenticated or rejected.
 */
export class SaslSession {
  readonly #mechanisms: readonly SaslMechanism[]
  #step: Step = { at: 'beginning', refusedMechanisms: 0 }
  #login: Login | undefined
  #ending: string | undefined
  #refusedUser: string | undefined

  constructor(mechanisms: readonly SaslMechanism[]) {
    this.#mechanisms = mechanisms
  }

  /** Undefined until the client has logged in. */
  get login(): Login | undefined {
    return this.#login
  }

  /** The principal in Kafka's format, which consists of a type and a name. */
  get principal(): string {
    return this.#login?.principal ?? anonymousPrincipal
  }

  /** The identity that the client claimed when its login was rejected. */
  get refusedPrincipal(): string {
    return this.#refusedUser === undefined ? this.principal : `User:${this.#refusedUser.slice(0, NAME_LENGTH_MAX)}`
  }

  /** Why the connection must close after the last response. The text completes the sentence "The client …". */
  get ending(): string | undefined {
    return this.#ending
  }

  get awaitsRawToken(): boolean {
    return this.#step.at === 'exchange' && this.#step.raw
  }

  /** Whether the client is logged in and may send any request. This stays true while the client re-authenticates. */
  serves(nowMs: number): boolean {
    return this.#login !== undefined && nowMs < this.#login.endMs && this.#step.at !== 'refused'
  }

  handshake(name: string, version: number, nowMs: number): { errorCode: number; mechanisms: readonly string[] } {
    const mechanisms = this.#mechanisms.map((mechanism) => mechanism.name)
    const outOfOrder = { errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }
    const step = this.#step
    if (step.at === 'exchange' || step.at === 'refused') {
      this.#end('sent SaslHandshake while it was logging in')
      return outOfOrder
    }
    if (step.at === 'authenticated' && !this.#mayReauthenticate(nowMs)) return outOfOrder
    const mechanism = this.#mechanisms.find((candidate) => candidate.name === name)
    if (this.#login !== undefined && mechanism !== this.#login.mechanism) {
      this.#end(`tried to re-authenticate with ${quoted(name)} after logging in with ${this.#login.mechanism.name}`)
      return outOfOrder
    }
    if (mechanism === undefined) {
      // Allow one more attempt, because some clients try their next mechanism after a rejection.
      const before = step.at === 'beginning' ? step.refusedMechanisms : 0
      if (before > 0) this.#end(`tried to log in with ${quoted(name)}; this listener supports ${mechanisms.join(', ')}`)
      else this.#step = { at: 'beginning', refusedMechanisms: before + 1 }
      return { errorCode: ErrorCode.UNSUPPORTED_SASL_MECHANISM, mechanisms }
    }
    this.#step = { at: 'exchange', mechanism, respond: mechanism.begin(), raw: version === 0 }
    return { errorCode: ErrorCode.NONE, mechanisms }
  }

  async authenticate(token: Buffer, clock: Pick<Clock, 'monotonicMs'>): Promise<TokenResponse> {
    const step = this.#step
    if (step.at !== 'exchange') {
      const why = 'SaslAuthenticate must follow SaslHandshake'
      if (step.at !== 'authenticated') this.#end('sent SaslAuthenticate without SaslHandshake')
      return response({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, errorMessage: why })
    }
    const result = this.#sameUser(await step.respond(token))
    switch (result.type) {
      case 'challenge':
        return response({ authBytes: result.message })
      case 'refused': {
        const who = result.user === undefined ? '' : ` as ${quoted(result.user)}`
        this.#refusedUser = result.user
        this.#end(`could not log in${who} with ${step.mechanism.name}: ${result.why}`)
        const errorMessage = `Authentication failed: ${result.why}`
        return response({ errorCode: ErrorCode.SASL_AUTHENTICATION_FAILED, errorMessage })
      }
      case 'authenticated': {
        const { mechanism } = step
        const { user, message, validMs = Infinity, byToken = false, watchRevocation } = result
        const lifetimeMs = Math.min(mechanism.lifetimeMs || Infinity, validMs)
        const atMs = clock.monotonicMs()
        this.#login = {
          mechanism,
          user,
          principal: `User:${user}`,
          atMs,
          endMs: atMs + lifetimeMs,
          byToken,
          watchRevocation
        }
        this.#step = { at: 'authenticated' }
        return response({ authBytes: message, sessionLifetimeMs: lifetimeMs === Infinity ? 0 : lifetimeMs })
      }
    }
  }

  /** Rejects a request that requires a login. `what` describes the request. */
  refuse(what: string): void {
    const mechanisms = this.#mechanisms.map(({ name }) => name).join(', ')
    this.#end(
      this.#login === undefined
        ? `sent ${what} without logging in: set security.protocol, and set sasl.mechanism to one of ${mechanisms}`
        : `sent ${what} after its login had expired (connections.max.reauth.ms, or the expiry of its token)`
    )
  }

  /** Only a login that expires can be renewed. */
  #mayReauthenticate(nowMs: number): boolean {
    const { endMs, atMs } = this.#login!
    return endMs !== Infinity && nowMs - atMs >= REAUTHENTICATION_MS_MIN
  }

  /** A client must re-authenticate as the same user. */
  #sameUser(result: SaslStep): SaslStep {
    if (result.type !== 'authenticated' || this.#login === undefined || result.user === this.#login.user) return result
    return { type: 'refused', why: 'Cannot re-authenticate as a different user', user: result.user }
  }

  #end(why: string): void {
    this.#step = { at: 'refused' }
    this.#ending ??= why
  }
}

/** Quotes and truncates a client-supplied name for the log. */
const quoted = (name: string): string => JSON.stringify(name.slice(0, NAME_LENGTH_MAX))
const NAME_LENGTH_MAX = 200

function response(parts: Partial<TokenResponse>): TokenResponse {
  return { errorCode: ErrorCode.NONE, errorMessage: null, authBytes: Buffer.alloc(0), sessionLifetimeMs: 0, ...parts }
}
