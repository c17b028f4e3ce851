import type { Scheduler, Timer } from '@gregor/base'

/**
 * The limit counts from the start of the marker writes, not from the arrival of a request. A broker has few requests
 * in flight to each coordinator, and the retries for an unavailable partition would otherwise occupy all of them.
 */
const WAIT_MS_MAX = 50

/**
 * Lets a producer's next transaction wait for the markers of its previous one. They usually take a few milliseconds,
 * whereas a client that gets CONCURRENT_TRANSACTIONS backs off for 20 to 100 ms.
 */
export class MarkerWaits {
  readonly #scheduler: Scheduler
  readonly #waits = new Map<string, { readonly timer: Timer; readonly waiters: (() => void)[] }>()

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /** Call this when the marker writes of a transaction start. */
  begin(transactionalId: string): void {
    if (this.#waits.has(transactionalId)) return
    const timer = this.#scheduler.after(WAIT_MS_MAX, () => this.end(transactionalId))
    this.#waits.set(transactionalId, { timer, waiters: [] })
  }

  end(transactionalId: string): void {
    const wait = this.#waits.get(transactionalId)
    if (wait === undefined) return
    this.#waits.delete(transactionalId)
    wait.timer.cancel()
    for (const waiter of wait.waiters) waiter()
  }

  /** Runs `request` when the wait for this id ends, or immediately if there is none. */
  after<Response>(transactionalId: string, request: () => Promise<Response>): Promise<Response> {
    const wait = this.#waits.get(transactionalId)
    if (wait === undefined) return request()
    return new Promise((resolve) => wait.waiters.push(() => resolve(request())))
  }

  close(): void {
    for (const transactionalId of this.#waits.keys()) this.end(transactionalId)
  }
}
