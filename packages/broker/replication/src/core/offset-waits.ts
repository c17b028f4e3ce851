import type { Offset } from '@gregor/base'

/** Waits until a position in the log of a partition reaches an offset, or the leadership is lost. */
export interface OffsetWait {
  /** It has ended otherwise, for example by its timeout. */
  readonly over: boolean
  reached(): void
  lost(): void
  /** The position will not advance for an unknown time. A wait that has a better place to go may end. */
  stalled?(): void
}

interface Item {
  readonly offset: Offset
  readonly wait: OffsetWait
}

/** Waits that have ended otherwise are removed once there are so many, and more than half of all. */
const SWEEP_MIN = 64

/** The waits of one partition, ordered by offset: an advance touches only those that it ends. */
export class OffsetWaits {
  #items: Item[] = []
  #head = 0
  #over = 0

  get size(): number {
    return this.#items.length - this.#head
  }

  /** Offsets nearly always come in order; only a resent batch waits for an older one. */
  add(offset: Offset, wait: OffsetWait): void {
    let at = this.#items.length
    while (at > this.#head && this.#items[at - 1]!.offset > offset) at--
    if (at === this.#items.length) this.#items.push({ offset, wait })
    else this.#items.splice(at, 0, { offset, wait })
  }

  /** The position has reached this offset. */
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

  /** Offers all waits to end, since the position will not advance for an unknown time. */
  stall(): void {
    for (const { wait } of this.#items.slice(this.#head)) if (!wait.over) wait.stalled?.()
  }

  /** One of the waits has ended otherwise. Keeps the queue in proportion to those that have not. */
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
