import type { Entry } from './records.ts'

/** The result of a change. The change takes effect once its entries are stored. The entries are written atomically. */
export interface Decision<Output> {
  readonly entries: readonly Entry[]
  readonly result: Output
}
