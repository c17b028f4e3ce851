/** A process that has run this long is not considered to be crash-looping. */
const STEADY_MS = 60_000
const INITIAL_BACKOFF_MS = 1_000
const BACKOFF_MS_MAX = 30_000
/** These attempts take about three minutes in total. */
const ATTEMPTS_MAX = 10

export class RestartBackoff {
  #attempts = 0

  /** Returns the restart delay for a process that ran for `ranMs`, or undefined if it keeps crashing at startup. */
  next(ranMs: number): number | undefined {
    this.#attempts = ranMs < STEADY_MS ? this.#attempts + 1 : 1
    if (this.#attempts > ATTEMPTS_MAX) return undefined
    return Math.min(BACKOFF_MS_MAX, INITIAL_BACKOFF_MS * 2 ** (this.#attempts - 1))
  }
}
