/** A log in which a recovery mark can be set, to reduce the amount of data that crash recovery must check. */
export interface Markable {
  readonly unmarkedBytes: number
  requestMark(): void
}

/**
 * Limits the total number of bytes that crash recovery must check across all logs. If a log is smaller than the
 * interval between recovery marks, recovery has to read the entire log, and there may be many such logs. When the limit
 * is exceeded, the log with the most unchecked bytes gets a recovery mark.
 */
export class RecoveryBudget {
  readonly #bytesMax: number
  readonly #bytes = new Map<Markable, number>()
  #total = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  /** The number of bytes that crash recovery would have to check now, excluding logs with a pending recovery mark. */
  get totalBytes(): number {
    return this.#total
  }

  note(log: Markable): void {
    this.#set(log, log.unmarkedBytes)
    while (this.#total > this.#bytesMax) {
      const largest = this.#largest()
      this.#set(largest, 0)
      largest.requestMark()
    }
  }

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
