import { asError } from '@gregor/base'
import type { HttpNode } from '@gregor/http'

export type Outcome<Value> =
  | { readonly value: Value; readonly failure?: undefined }
  | { readonly value?: undefined; readonly failure: string }

/** How long a page waits for a reading. After that it goes on without. */
const PATIENCE_MS = 2500
/** A reading that is slow, and no more than that, is bridged by the one before. */
const BRIDGES_MS = 15_000

/** A reading that all viewers share: ten open tabs cost the cluster no more than one, and a broker that hangs stops none. */
export class Recent<Value> {
  readonly #node: Pick<HttpNode, 'clock' | 'scheduler'>
  readonly #freshMs: number
  readonly #read: () => Promise<Value>
  #last: { readonly atMs: number; readonly outcome: Outcome<Value> } | undefined
  /** Set while a reading runs. It resolves at its end, or at the end of the patience. */
  #waiting: Promise<void> | undefined

  constructor(node: Pick<HttpNode, 'clock' | 'scheduler'>, freshMs: number, read: () => Promise<Value>) {
    this.#node = node
    this.#freshMs = freshMs
    this.#read = read
  }

  async get(): Promise<Outcome<Value>> {
    if (this.#within(this.#freshMs) === undefined) await (this.#waiting ??= this.#renew())
    return this.#within(this.#freshMs + BRIDGES_MS) ?? { failure: 'no answer yet' }
  }

  #within(ageMs: number): Outcome<Value> | undefined {
    const last = this.#last
    return last !== undefined && this.#node.clock.monotonicMs() - last.atMs < ageMs ? last.outcome : undefined
  }

  #renew(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#node.scheduler.after(PATIENCE_MS, resolve)
      const end = (outcome: Outcome<Value>): void => {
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
