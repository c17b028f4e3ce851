import type { Fact } from '@gregor/admin/health'
import { asError } from '@gregor/base'
import type { HttpNode } from '@gregor/http'

/** How long a page waits for a value before it continues without one. */
const WAIT_MS = 2500
/** How long the previous value can still be served if a refresh is slow. */
const STALE_MS = 15_000
const noResponse = { failure: 'no response yet', isUnknown: true }

/** A cached value that all viewers share. Extra browser tabs add no load, and a hung broker cannot block the page. */
export class CachedValue<Value> {
  readonly #node: Pick<HttpNode, 'clock' | 'scheduler'>
  readonly #freshMs: number
  readonly #read: () => Promise<Value>
  #last: { readonly atMs: number; readonly outcome: Fact<Value> } | undefined
  /** Set while a refresh is in progress. Resolves when the refresh completes or the wait times out. */
  #waiting: Promise<void> | undefined

  constructor(node: Pick<HttpNode, 'clock' | 'scheduler'>, freshMs: number, read: () => Promise<Value>) {
    this.#node = node
    this.#freshMs = freshMs
    this.#read = read
  }

  async get(): Promise<Fact<Value>> {
    if (this.#within(this.#freshMs) === undefined) await (this.#waiting ??= this.#refresh())
    return this.#within(this.#freshMs + STALE_MS) ?? noResponse
  }

  /**
   * Like `get`, but reports the value as unknown if the refresh is slow. Use it if the delay itself may mean that a
   * node has failed.
   */
  async current(): Promise<Fact<Value>> {
    const outcome = await this.get()
    return this.#waiting !== undefined && outcome.failure === undefined ? noResponse : outcome
  }

  #within(ageMs: number): Fact<Value> | undefined {
    const last = this.#last
    return last !== undefined && this.#node.clock.monotonicMs() - last.atMs < ageMs ? last.outcome : undefined
  }

  #refresh(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#node.scheduler.after(WAIT_MS, resolve)
      const end = (outcome: Fact<Value>): void => {
        this.#last = { atMs: this.#node.clock.monotonicMs(), outcome }
        this.#waiting = undefined
        timer.cancel()
        resolve()
      }
      this.#read().then(
        (value) => end({ value }),
        (error: unknown) => end({ failure: asError(error).message })
      )
    })
  }
}
