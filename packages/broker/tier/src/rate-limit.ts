import { type Clock, Semaphore, type Scheduler } from '@gregor/base'
import { Throttler } from '@gregor/log'

/** The duration of one transfer step. It must be short, because S3 closes a connection that is idle for 20 s. */
const STEP_MS = 200
const STEP_BYTES_MIN = 1024

/** A rate limit that many transfers share. The transfers are served in FIFO order. */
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

  /** The maximum number of bytes that a transfer should request in one step. */
  get stepBytes(): number {
    return this.#stepBytes
  }

  /** Resolves when `bytes` bytes may be transferred. Rejects after `stop`. */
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
