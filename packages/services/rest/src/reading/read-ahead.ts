import type { Part } from '@gregor/http'

interface Holder {
  /** Drops the fetched records that were not delivered yet. They are fetched again when the client requests them. */
  dropBuffered(): void
}

/**
 * Limits the prefetch memory of HTTP consumers. The buffers of slow clients are dropped, so that those clients cannot
 * block others.
 */
export class ReadAhead {
  readonly #bytesMax: number
  /** Ordered from least to most recently active. */
  readonly #held = new Map<Holder, number>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /**
   * Records how many bytes a consumer has buffered. This may evict the buffers of other consumers, but never this
   * consumer's.
   */
  hold(holder: Holder, bytes: number): void {
    this.release(holder)
    if (bytes === 0) return
    for (const other of this.#held.keys()) {
      if (this.#bytes + bytes <= this.#bytesMax) break
      this.release(other)
      other.dropBuffered()
    }
    this.#held.set(holder, bytes)
    this.#bytes += bytes
  }

  release(holder: Holder): void {
    this.#bytes -= this.#held.get(holder) ?? 0
    this.#held.delete(holder)
  }
}

export const readAhead: Part<ReadAhead> = {
  open: ({ config }) => new ReadAhead(config.values['gregor.memory.max.bytes'] / 16)
}
