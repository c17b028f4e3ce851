/** A log that can reduce what a start after a crash must check of it. */
export interface Markable {
  readonly unmarkedBytes: number
  /** Asks for a recovery mark at the end of the log soon. */
  requestMark(): void
}

/**
 * Limits what a start after a crash must check of all logs together. Many logs that each stay below the distance between
 * two recovery marks would otherwise be read whole. Above the limit, the log with most to check gets a mark.
 */
export class RecoveryBudget {
  readonly #bytesMax: number
  readonly #bytes = new Map<Markable, number>()
  #total = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** Bytes that a start after a crash would check now, without logs whose mark is on its way. */
  get totalBytes(): number {
    return this.#total
  }

  /** To be called when the log was opened or flushed. */
  note(log: Markable): void {
    this.#set(log, log.unmarkedBytes)
    while (this.#total > this.#bytesMax) {
      const largest = this.#largest()
      this.#set(largest, 0)
      largest.requestMark()
    }
  }

  /** To be called when the log was closed or deleted. */
  forget(log: Markable): void {
    this.#set(log, 0)
  }

  #set(log: Markable, bytes: number): void {
    this.#total += bytes - (this.#bytes.get(log) ?? 0)
    if (bytes > 0) this.#bytes.set(log, bytes)
    else this.#bytes.delete(log)
  }

  #largest(): Markable {
    let [largest, most] = this.#bytes.entries().next().value!
    for (const [log, bytes] of this.#bytes) if (bytes > most) [largest, most] = [log, bytes]
    return largest
  }
}
