import type { Entry } from './records.ts'

/** The answer to a change, which holds once the entries are stored. They are stored together or not at all. */
export interface Decision<Answer> {
  readonly entries: readonly Entry[]
  readonly answer: Answer
}
