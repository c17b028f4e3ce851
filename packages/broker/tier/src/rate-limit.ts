import { type Clock, Semaphore, type Scheduler } from '@gregor/base'
import { Throttler } from '@gregor/log'

/** A transfer takes what the rate allows in so long. Stores close a connection that is silent for 20 s, as S3 does. */
const STEP_MS = 200
const STEP_BYTES_MIN = 1024

/** One rate for many transfers, which take their turns in order. */
export class RateLimit {
  readonly #throttler: Throttler
  readonly #turns = new Semaphore(1)
  #stepBytes = Infinity

  constructor(ports: { readonly clock: Clock; readonly scheduler: Scheduler }) {
    this.#throttler = new Throttler(ports)
  }

  set bytesPerSecond(bytes: number) {
    this.#throttler.bytesPerSecond = bytes
    this.#stepBytes = Math.max(STEP_BYTES_MIN, Math.floor((bytes * STEP_MS) / 1000))
  }

  /** The most that a transfer should take at once. */
  get stepBytes(): number {
    return this.#stepBytes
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
