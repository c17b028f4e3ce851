/**
 * The log start offsets of a repartition topic at the source. Each one is held back until group offsets that were read
 * after it have been applied. This cluster's group offsets are older than the source's, so after a failover Kafka
 * Streams reads purged records again. If the mirror had deleted them too, the application would skip them, even though
 * their output may have been lost along with the source.
 */
export class HeldStarts {
  #held: readonly { readonly offset: number; readonly seenMs: number }[] = []

  get isEmpty(): boolean {
    return this.#held.length === 0
  }

  hold(offset: number, nowMs: number): void {
    if (offset > (this.#held.at(-1)?.offset ?? 0)) this.#held = [...this.#held, { offset, seenMs: nowMs }]
  }

  /** Returns the highest offset that was seen before the group offsets were read, or 0 if there is none. */
  release(offsetsReadMs: number): number {
    const offset = this.#held.findLast(({ seenMs }) => seenMs < offsetsReadMs)?.offset ?? 0
    this.#held = this.#held.filter((held) => held.offset > offset)
    return offset
  }

  clear(): void {
    this.#held = []
  }
}
