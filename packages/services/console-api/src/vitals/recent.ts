import type { Fact } from '@gregor/admin/health'
import { asError } from '@gregor/base'
import type { HttpNode } from '@gregor/http'

/** How long a page waits for a reading. After that it goes on without. */
const PATIENCE_MS = 2500
/** A reading that is slow, and no more than that, is bridged by the one before. */
const BRIDGES_MS = 15_000

/** A reading that all viewers share: ten open tabs cost the cluster no more than one, and a broker that hangs stops none. */
export class Recent<Value> {
  readonly #node: Pick<HttpNode, 'clock' | 'scheduler'>
  readonly #freshMs: number
  readonly #read: () => Promise<Value>
  #last: { readonly atMs: number; readonly outcome: Fact<Value> } | undefined
  /** Set while a reading runs. It resolves at its end, or at the end of the patience. */
  #waiting: Promise<void> | undefined

  constructor(node: Pick<HttpNode, 'clock' | 'scheduler'>, freshMs: number, read: () => Promise<Value>) {
    this.#node = node
    this.#freshMs = freshMs
    this.#read = read
  }

  async get(): Promise<Fact<Value>> {
    if (this.#within(this.#freshMs) === undefined) await (this.#waiting ??= this.#renew())
    return this.#within(this.#freshMs + BRIDGES_MS) ?? { failure: 'no response yet', isUnknown: true }
  }

  #within(ageMs: number): Fact<Value> | undefined {
    const last = this.#last
    return last !== undefined && this.#node.clock.monotonicMs() - last.atMs < ageMs ? last.outcome : undefined
  }

  #renew(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#node.scheduler.after(PATIENCE_MS, resolve)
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
