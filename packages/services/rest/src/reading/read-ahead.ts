import type { Part } from '@gregor/http'

interface Holder {
  /** Drops what was fetched and not delivered yet. It is fetched again when the client asks for it. */
  dropBuffered(): void
}

/** Bounds the fetched records that all readers of a broker hold. The slowest clients lose theirs, so nobody waits for them. */
export class ReadAhead {
  readonly #bytesMax: number
  /** The holder that has been idle for the longest time is the first. */
  readonly #held = new Map<Holder, number>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Notes what a holder has now. That holder keeps it, however much it is. */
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
