export interface Credentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
  /** Milliseconds since 1970, or Infinity if the credentials never expire. */
  readonly expiresMs: number
}

/** AWS makes new credentials available at least this long before the old ones expire. */
const RENEW_BEFORE_MS = 5 * 60_000
const RENEW_PAUSE_MS = 10_000

/** Renews credentials early, so a slow or failed renewal does not affect requests until the old credentials expire. */
export class RenewedCredentials {
  readonly #fetch: () => Promise<Credentials>
  readonly #wallMs: () => number
  #held: Credentials | undefined
  #fetching: Promise<Credentials> | undefined
  #fetchedMs = -Infinity

  constructor(fetch: () => Promise<Credentials>, wallMs: () => number) {
    this.#fetch = fetch
    this.#wallMs = wallMs
  }

  async get(): Promise<Credentials> {
    const held = this.#held
    const nowMs = this.#wallMs()
    if (held === undefined || nowMs >= held.expiresMs - RENEW_PAUSE_MS) return this.#renew()
    if (nowMs >= held.expiresMs - RENEW_BEFORE_MS) this.renewSoon()
    return held
  }

  /**
   * Renews the credentials in the background, unless they were renewed recently. This method is also called when the
   * object store rejects the credentials.
   */
  renewSoon(): void {
    if (this.#wallMs() - this.#fetchedMs >= RENEW_PAUSE_MS) this.#renew().catch(() => {})
  }

  #renew(): Promise<Credentials> {
    this.#fetchedMs = this.#wallMs()
    this.#fetching ??= this.#fetch()
      .then((credentials) => (this.#held = credentials))
      .finally(() => (this.#fetching = undefined))
    return this.#fetching
  }
}
