import type { Clock, Scheduler } from './ports.ts'

/** Other work waits at most this long for a turn, unless a single item takes longer. */
const TURN_MS = 4
const ITEMS_PER_TURN_MAX = 32

/**
 * Spreads work on many items over turns of the event loop, so that records and heartbeats need not wait for all of it. The first
 * items of a turn are done at once, the others later, in the order in which they came.
 */
export class InTurns<Item> {
  readonly #scheduler: Scheduler
  readonly #clock: Clock
  readonly #work: (item: Item) => void
  readonly #onIdle: () => void
  readonly #waiting = new Set<Item>()
  #left = ITEMS_PER_TURN_MAX
  #endMs = 0
  #planned = false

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
    if (this.takePlace()) this.#work(item)
    else this.#waiting.add(item)
  }

  /** Does an item now, if it waits for its turn. */
  hurry(item: Item): void {
    if (!this.#waiting.delete(item)) return
    this.#work(item)
    if (this.idle) this.#onIdle()
  }

  /** Takes a place in this turn for an item that the caller does itself. Returns false when none is left: then add it. */
  takePlace(): boolean {
    if (!this.#planned) this.#beginTurn()
    return this.idle && this.#mayGoOn()
  }

  /** The next turn is planned as soon as there is work in this one, which may cause more. */
  #beginTurn(): void {
    this.#planned = true
    this.#left = ITEMS_PER_TURN_MAX
    this.#endMs = this.#clock.monotonicMs() + TURN_MS
    this.#scheduler.defer(() => this.#turn())
  }

  #mayGoOn(): boolean {
    if (this.#left === 0 || this.#clock.monotonicMs() > this.#endMs) return false
    this.#left--
    return true
  }

  #turn(): void {
    this.#planned = false
    if (this.idle) return
    this.#beginTurn()
    for (const item of this.#waiting) {
      if (!this.#mayGoOn()) return
      this.#waiting.delete(item)
      this.#work(item)
    }
    this.#onIdle()
  }
}
