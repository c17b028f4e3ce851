import { onAbort } from '@gregor/base'
import type { Delivery } from '@gregor/client'

export interface TakeRequest {
  readonly recordsMax: number
  /** The monotonic time at which the request times out and returns no records. */
  readonly endMs: number
  /** Cancels the wait. No records are returned. */
  readonly signal: AbortSignal
}

export interface Taker extends TakeRequest {
  readonly resolve: (deliveries: readonly Delivery[]) => void
  readonly reject: (error: unknown) => void
}

export class Takers {
  readonly #waiting = new Set<Taker>()

  get size(): number {
    return this.#waiting.size
  }

  get all(): Taker[] {
    return [...this.#waiting]
  }

  add(takeRequest: TakeRequest): Promise<readonly Delivery[]> {
    return new Promise((resolve, reject) => {
      const leaving =
        <Value>(respond: (value: Value) => void) =>
        (value: Value): void => {
          this.#waiting.delete(taker)
          respond(value)
        }
      const taker: Taker = { ...takeRequest, resolve: leaving(resolve), reject: leaving(reject) }
      this.#waiting.add(taker)
      onAbort(takeRequest.signal, () => taker.resolve([]))
    })
  }

  /** Distributes the records to the waiting requests, and returns the records that are left over. */
  handOut(deliveries: readonly Delivery[]): Delivery[] {
    const left = [...deliveries]
    for (const taker of this.#waiting) if (left.length > 0) taker.resolve(left.splice(0, taker.recordsMax))
    return left
  }

  fail(error: unknown): void {
    for (const taker of this.#waiting) taker.reject(error)
  }
}
