import type { ClientContext } from './context.ts'

/** An interruptible sleep. If `ring` is called before `sleep`, the sleep returns immediately. */
export class Alarm {
  readonly #pause: ClientContext['pause']
  #controller = new AbortController()

  constructor(pause: ClientContext['pause']) {
    this.#pause = pause
  }

  get hasRung(): boolean {
    return this.#controller.signal.aborted
  }

  readonly ring = (): void => this.#controller.abort()

  reset(): void {
    if (this.hasRung) this.#controller = new AbortController()
  }

  async sleep(delayMs: number): Promise<void> {
    if (delayMs > 0 && !this.hasRung) await this.#pause(delayMs, this.#controller.signal)
  }
}
