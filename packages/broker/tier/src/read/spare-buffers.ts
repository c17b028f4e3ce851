import type { Scheduler, Timer } from '@gregor/base'

/** Buffers that nobody has asked for so long become garbage. */
const IDLE_MS = 2000

/** Large buffers of one size that are used again. New ones would make V8 collect its whole heap for each 64 MB of them. */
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

  /** The caller no longer uses it. */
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
