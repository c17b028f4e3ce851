/** A process that ran for so long did not fail at once. */
const STEADY_MS = 60_000
const FIRST_PAUSE_MS = 1_000
const PAUSE_MS_MAX = 30_000
/** About three minutes. */
const TRIES_MAX = 10

/** How long a process that ended waits until it is started again. */
export class RestartPauses {
  #tries = 0

  /** After a process ended that had run for `ranMs`. Undefined = it fails at once again and again. */
  next(ranMs: number): number | undefined {
    this.#tries = ranMs < STEADY_MS ? this.#tries + 1 : 1
    if (this.#tries > TRIES_MAX) return undefined
    return Math.min(PAUSE_MS_MAX, FIRST_PAUSE_MS * 2 ** (this.#tries - 1))
  }
}
