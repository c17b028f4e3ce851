import type { Clock, Scheduler } from './ports.ts'

/** Other work waits at most this long for a turn, unless a single item takes longer. */
const SLICE_MS = 4
const ITEMS_PER_SLICE_MAX = 32

/**
 * Spreads work on many items over turns of the event loop, so that records and heartbeats need not wait for all of it. The first
 * items of a turn are done at once, the others later, in the order in which they came.
 */
export class TimeSlicedQueue<Item> {
  readonly #scheduler: Scheduler
  readonly #clock: Clock
  readonly #work: (item: Item) => void
  readonly #onIdle: () => void
  readonly #waiting = new Set<Item>()
  #left = ITEMS_PER_SLICE_MAX
  #endMs = 0
  #scheduled = false

  constructor(
    { scheduler, clock }: { readonly scheduler: Scheduler; readonly clock: Clock },
    work: (item: Item) => void,
    onIdle: () => void = () => {}
  ) {
    this.#scheduler = scheduler
    this.#clock = clock
    this.#work = work
    this.#onIdle = onIdle
  }

  /** Whether nothing waits for its turn. */
  get idle(): boolean {
    return this.#waiting.size === 0
  }

  add(item: Item): void {
    if (this.tryTakeSlot()) this.#work(item)
    else this.#waiting.add(item)
  }

  /** Does an item now, if it waits for its turn. */
  runNow(item: Item): void {
    if (!this.#waiting.delete(item)) return
    this.#work(item)
    if (this.idle) this.#onIdle()
  }

  /** Takes a place in this turn for an item that the caller does itself. Returns false when none is left: then add it. */
  tryTakeSlot(): boolean {
    if (!this.#scheduled) this.#startSlice()
    return this.idle && this.#canContinue()
  }

  /** The next turn is planned as soon as there is work in this one, which may cause more. */
  #startSlice(): void {
    this.#scheduled = true
    this.#left = ITEMS_PER_SLICE_MAX
    this.#endMs = this.#clock.monotonicMs() + SLICE_MS
    this.#scheduler.defer(() => this.#runSlice())
  }

  #canContinue(): boolean {
    if (this.#left === 0 || this.#clock.monotonicMs() > this.#endMs) return false
    this.#left--
    return true
  }

  #runSlice(): void {
    this.#scheduled = false
    if (this.idle) return
    this.#startSlice()
    for (const item of this.#waiting) {
      if (!this.#canContinue()) return
      this.#waiting.delete(item)
      this.#work(item)
    }
    this.#onIdle()
  }
}
