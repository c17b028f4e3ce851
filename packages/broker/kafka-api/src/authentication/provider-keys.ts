import { asError, backoffMs, type Clock, type Logger, type Scheduler, type Timer } from '@gregor/base'
import type { TokenSettings } from '@gregor/config'
import { createLocalJWKSet, errors, type JWTVerifyGetKey, type LocalJWKSet } from 'jose'
import type { ReadUrl } from './sasl-mechanism.ts'

/** Without these limits, unknown key ids could flood the provider with requests. Kafka uses the same limits. */
const RELOAD_INTERVAL_MS = 60_000
const UNKNOWN_KEYS_MAX = 16
const KEY_ID_LENGTH_MAX = 1000

export interface ProviderKeysOptions {
  readonly settings: TokenSettings
  readonly readUrl: ReadUrl
  readonly clock: Clock
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** The public keys for verifying a provider's tokens. They are reloaded periodically, because providers rotate them. */
export class ProviderKeys {
  readonly #options: ProviderKeysOptions
  readonly #stopped = new AbortController()
  #keys: LocalJWKSet | undefined
  /** Why the last attempt to load the keys failed. */
  #problem: string | undefined
  #reading: Promise<void> | undefined
  #next: Timer | undefined
  #failures = 0
  /** The time at which each unknown key id last triggered a reload. */
  readonly #reloadedAtMs = new Map<string, number>()

  constructor(options: ProviderKeysOptions) {
    this.#options = options
  }

  start(): void {
    void this.#read()
  }

  stop(): void {
    this.#stopped.abort()
    this.#next?.cancel()
  }

  /** Finds the key that a token's header refers to. Keys embedded in the token are never used. */
  readonly find: JWTVerifyGetKey = async (header, token) => {
    if (this.#keys === undefined) await this.#reading
    const { kid } = header
    try {
      return await this.#known(header, token)
    } catch (error) {
      if (!(error instanceof errors.JWKSNoMatchingKey) || !this.#mayReloadFor(kid)) throw error
      await this.#read()
      return this.#known(header, token)
    }
  }

  get #known(): LocalJWKSet {
    if (this.#keys !== undefined) return this.#keys
    throw new Error(`the identity provider's keys cannot be read: ${this.#problem}`)
  }

  #mayReloadFor(kid = ''): boolean {
    if (kid.length > KEY_ID_LENGTH_MAX) return false
    const nowMs = this.#options.clock.monotonicMs()
    for (const [requested, atMs] of this.#reloadedAtMs)
      if (nowMs - atMs >= RELOAD_INTERVAL_MS) this.#reloadedAtMs.delete(requested)
    if (this.#reloadedAtMs.has(kid) || this.#reloadedAtMs.size >= UNKNOWN_KEYS_MAX) return false
    this.#reloadedAtMs.set(kid, nowMs)
    return true
  }

  #read(): Promise<void> {
    this.#reading ??= this.#readNow().finally(() => {
      this.#reading = undefined
    })
    return this.#reading
  }

  async #readNow(): Promise<void> {
    const { settings, readUrl, scheduler, logger } = this.#options
    const { keysUrl, tls, refreshMs, retryMs, retryMsMax } = settings
    this.#next?.cancel()
    let againMs = refreshMs
    try {
      this.#keys = createLocalJWKSet(JSON.parse(await readUrl(keysUrl, { signal: this.#stopped.signal, tls })))
      if (this.#problem !== undefined) logger.info({}, "the identity provider's keys can be read again")
      this.#problem = undefined
      this.#failures = 0
    } catch (error) {
      againMs = backoffMs(this.#failures++, { minMs: retryMs, maxMs: retryMsMax })
      this.#fail(asError(error).message)
    }
    if (!this.#stopped.signal.aborted) this.#next = scheduler.after(againMs, () => this.start())
  }

  /** Logs a failure to load the keys, unless the previous attempt failed for the same reason. */
  #fail(problem: string): void {
    if (problem === this.#problem || this.#stopped.signal.aborted) return
    this.#problem = problem
    const effect =
      this.#keys === undefined ? 'no client can log in with OAUTHBEARER' : 'the previous keys remain in use'
    this.#options.logger.error({}, `the identity provider's keys cannot be read, so ${effect}: ${problem}`)
  }
}
