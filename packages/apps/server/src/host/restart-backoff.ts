/** A process that ran for so long did not fail at once. */
const STEADY_MS = 60_000
const INITIAL_BACKOFF_MS = 1_000
const BACKOFF_MS_MAX = 30_000
/** About three minutes. */
const ATTEMPTS_MAX = 10

/** How long a process that ended waits until it is started again. */
export class RestartBackoff {
  #attempts = 0

  /** After a process ended that had run for `ranMs`. Undefined = it fails at once again and again. */
  next(ranMs: number): number | undefined {
    this.#attempts = ranMs < STEADY_MS ? this.#attempts + 1 : 1
    if (this.#attempts > ATTEMPTS_MAX) return undefined
    return Math.min(BACKOFF_MS_MAX, INITIAL_BACKOFF_MS * 2 ** (this.#attempts - 1))
  }
}
