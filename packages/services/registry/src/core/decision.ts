import type { Entry } from './records.ts'

/** The result of a change, which takes effect once the entries are stored. The entries are written atomically. */
export interface Decision<Output> {
  readonly entries: readonly Entry[]
  readonly result: Output
}
