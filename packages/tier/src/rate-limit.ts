import { type Clock, Gate, type Scheduler } from '@gregor/base'
import { Throttler } from '@gregor/log'

/** One rate for many transfers, which take their turns in order. */
export class RateLimit {
  readonly #throttler: Throttler
  readonly #turns = new Gate(1)

  constructor(ports: { readonly clock: Clock; readonly scheduler: Scheduler }) {
    this.#throttler = new Throttler(ports)
  }

  set bytesPerSecond(bytes: number) {
    this.#throttler.bytesPerSecond = bytes
  }

  /** Resolves when so many bytes may go. Rejects after `stop`. */
  take(bytes: number): Promise<void> {
    return this.#turns.run(async () => {
      if (this.#throttler.spend(0)) await this.#throttler.rest()
      this.#throttler.spend(bytes)
    })
  }

  stop(): void {
    this.#throttler.stop()
  }
}
