export interface Credentials {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
  /** Since 1970. Infinity = they last. */
  readonly expiresMs: number
}

/** AWS has the next ones ready by then. */
const RENEW_BEFORE_MS = 5 * 60_000
const RENEW_PAUSE_MS = 10_000

/** Credentials that are renewed before they expire. No request waits for that, or fails with it, while the old ones hold. */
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

  /** Also for credentials that the store has refused. */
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
