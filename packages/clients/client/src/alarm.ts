import type { ClientContext } from './context.ts'

/** A pause that others can end. A ring that comes before the pause is not lost. */
export class Alarm {
  readonly #pause: ClientContext['pause']
  #bell = new AbortController()

  constructor(pause: ClientContext['pause']) {
    this.#pause = pause
  }

  get hasRung(): boolean {
    return this.#bell.signal.aborted
  }

  readonly ring = (): void => this.#bell.abort()

  /** Forgets the rings so far. */
  reset(): void {
    if (this.hasRung) this.#bell = new AbortController()
  }

  async sleep(delayMs: number): Promise<void> {
    if (delayMs > 0 && !this.hasRung) await this.#pause(delayMs, this.#bell.signal)
  }
}
