import type { Offset } from '@gregor/base'

/** Waits until a log position reaches an offset. The wait also ends if this broker loses leadership. */
export interface OffsetWait {
  /** True if the wait has ended for another reason, such as a timeout. */
  readonly over: boolean
  reached(): void
  lost(): void
  /** Called when the position stops advancing. The wait may end if another broker can serve the request better. */
  stalled?(): void
}

interface Item {
  readonly offset: Offset
  readonly wait: OffsetWait
}

/** Waiters that finished early are purged once there are this many and they make up more than half of the queue. */
const SWEEP_MIN = 64

/** The waiters of one partition. They are ordered by offset, so `advance` visits only the waiters that it completes. */
export class OffsetWaits {
  #items: Item[] = []
  #head = 0
  #over = 0

  get size(): number {
    return this.#items.length - this.#head
  }

  /**
   * Offsets are almost always added in order. The only exception is a resent batch, which waits for an older offset.
   */
  add(offset: Offset, wait: OffsetWait): void {
    let at = this.#items.length
    while (at > this.#head && this.#items[at - 1]!.offset > offset) at--
    if (at === this.#items.length) this.#items.push({ offset, wait })
    else this.#items.splice(at, 0, { offset, wait })
  }

  /** Completes all waiters up to this position. */
  advance(position: Offset): void {
    while (this.#head < this.#items.length && this.#items[this.#head]!.offset <= position) {
      const { wait } = this.#items[this.#head++]!
      if (!wait.over) wait.reached()
    }
    this.#compact()
  }

  loseAll(): void {
    const lost = this.#items.slice(this.#head)
    this.#items = []
    this.#head = 0
    this.#over = 0
    for (const { wait } of lost) if (!wait.over) wait.lost()
  }

  /** Called when the log position might be stuck indefinitely. Gives each waiter a chance to finish early. */
  stall(): void {
    for (const { wait } of this.#items.slice(this.#head)) if (!wait.over) wait.stalled?.()
  }

  /** Called when a waiter has finished early. Keeps the queue size proportional to the number of active waiters. */
  noteOver(): void {
    this.#over++
    if (this.#over < SWEEP_MIN || this.#over * 2 < this.size) return
    this.#items = this.#items.slice(this.#head).filter(({ wait }) => !wait.over)
    this.#head = 0
    this.#over = 0
  }

  #compact(): void {
    if (this.#head === this.#items.length) {
      this.#items = []
      this.#head = 0
      this.#over = 0
    } else if (this.#head > 1024 && this.#head * 2 > this.#items.length) {
      this.#items = this.#items.slice(this.#head)
      this.#head = 0
    }
  }
}
