import type { StoreRecord } from '../core/records.ts'
import type { LoggedRecord } from '../core/state.ts'

export const schemasTopic = '_schemas'

/** One leadership of the partition of `_schemas`. */
export interface Term {
  readonly topicId: string
  /** -1 = none. */
  readonly leader: number
  readonly epoch: number
}

export const isSameTerm = (a: Term | undefined, b: Term): boolean => a?.topicId === b.topicId && a.epoch === b.epoch

/** The leader cannot be reached or has changed. Nothing was written, so it is safe to try again. */
export class Unavailable extends Error {
  override readonly name = 'Unavailable'
}

/** The port to `_schemas`. A call for a term that is over fails with `Unavailable`. */
export interface SchemasLog {
  /** Undefined if the cluster has no such topic. */
  term(): Promise<Term | undefined>
  create(): Promise<void>
  /** Makes the topic fit to be written by this registry, or says why it is not. */
  claim(): Promise<void>
  /** The offset after all that was ever acknowledged. */
  end(term: Term): Promise<number>
  /** Some committed records from an offset on. It waits up to `waitMs` for the first. */
  read(
    term: Term,
    offset: number,
    waitMs: number
  ): Promise<{ readonly records: Iterable<LoggedRecord>; readonly next: number }>
  /** Appends one batch as the leader, and resolves with the offset after it. After a time-out it may still be committed. */
  append(term: Term, records: readonly StoreRecord[]): Promise<number>
}
