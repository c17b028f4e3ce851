import type { Clock, Scheduler } from './ports.ts'

/** The length of a time slice. Other work waits at most this long, unless a single item takes longer. */
const SLICE_MS = 4
const ITEMS_PER_SLICE_MAX = 32

/**
 * Spreads the processing of many items over several event-loop iterations, so that records and heartbeats are not held
 * up. An item is processed immediately if the current time slice has not run out. Otherwise, the item waits in a FIFO
 * queue.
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

  get idle(): boolean {
    return this.#waiting.size === 0
  }

  add(item: Item): void {
    if (this.tryTakeSlot()) this.#work(item)
    else this.#waiting.add(item)
  }

  /** Processes the item immediately if it is in the queue. */
  runNow(item: Item): void {
    if (!this.#waiting.delete(item)) return
    this.#work(item)
    if (this.idle) this.#onIdle()
  }

  /** Reserves time in the current slice for processing an item directly. If this returns false, use `add`. */
  tryTakeSlot(): boolean {
    if (!this.#scheduled) this.#startSlice()
    return this.idle && this.#canContinue()
  }

  /**
   * Schedules the next time slice as soon as the current one starts, because the work done in the current slice may add
   * more items to the queue.
   */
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
