const RESPONSE_BYTES_MIN = 256 << 10
const RESPONSE_BYTES_MAX = 16 << 20

/**
 * Divides the memory of a broker's links. One half is for responses. It is split evenly among the connections, so that
 * a fetch that is waiting for records does not block other fetches. The other half is for records that are not yet
 * committed.
 */
export class FetchMemory {
  connections = 0
  readonly #halfBytes: number
  readonly #waiting = new Set<() => void>()
  #heldBytes = 0

  constructor(bytes: number) {
    this.#halfBytes = bytes / 2
  }

  get responseBytes(): number {
    const share = Math.floor(this.#halfBytes / Math.max(1, this.connections))
    return Math.min(Math.max(share, RESPONSE_BYTES_MIN), RESPONSE_BYTES_MAX)
  }

  /** A partition with slow followers must leave memory for the other partitions. */
  get partitionBytes(): number {
    return this.#halfBytes / 2
  }

  /**
   * The last quarter of the memory for uncommitted records is reserved for partitions that are up to date. If this
   * method returns false, `wake` is called later.
   */
  allowsFetch(isCatchUp: boolean, wake: () => void): boolean {
    if (this.#heldBytes < this.#halfBytes * (isCatchUp ? 0.75 : 1)) return true
    this.#waiting.add(wake)
    return false
  }

  hold(bytes: number): void {
    this.#heldBytes += bytes
  }

  release(bytes: number): void {
    this.#heldBytes -= bytes
    if (bytes === 0) return
    for (const wake of this.#waiting) wake()
    this.#waiting.clear()
  }
}
