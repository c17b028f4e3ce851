import type { Scheduler, Timer } from '@gregor/base'

/** Buffers that are unused for this long are released to the garbage collector. */
const IDLE_MS = 2000

/** A pool of large, equally sized buffers. Without it, every 64 MB allocated would cause a full garbage collection. */
export class SpareBuffers {
  readonly #scheduler: Scheduler
  readonly #bytes: number
  #spares: Buffer[] = []
  #timer: Timer | undefined
  #isClosed = false

  constructor(scheduler: Scheduler, bytes: number) {
    this.#scheduler = scheduler
    this.#bytes = bytes
  }

  take(bytes: number): Buffer {
    return (bytes === this.#bytes ? this.#spares.pop() : undefined) ?? Buffer.allocUnsafe(bytes)
  }

  /** Returns a buffer to the pool. The caller must not use it afterwards. */
  give(buffer: Buffer): void {
    if (buffer.length !== this.#bytes || this.#isClosed) return
    this.#spares.push(buffer)
    this.#timer?.cancel()
    this.#timer = this.#scheduler.after(IDLE_MS, () => (this.#spares = []))
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }
}
