import type { StoreRecord } from '../core/records.ts'
import type { LoggedRecord } from '../core/state.ts'

export const schemasTopic = '_schemas'

/** One leadership term of the `_schemas` partition. */
export interface Term {
  readonly topicId: string
  /** The leader's broker id, or -1 if there is none. */
  readonly leader: number
  readonly epoch: number
  /** A link can cut the log of a mirror, and then fill it with other records. */
  readonly isMirror?: boolean
}

export const isSameTerm = (a: Term | undefined, b: Term): boolean => a?.topicId === b.topicId && a.epoch === b.epoch

/** The leader is unreachable or has changed. Nothing was written, so it is safe to retry. */
export class Unavailable extends Error {
  override readonly name = 'Unavailable'
}

/** The interface to `_schemas`. A call fails with `Unavailable` if the leadership term that it uses has ended. */
export interface SchemasLog {
  /** Returns the current leadership term of `_schemas`, or undefined if the topic does not exist. */
  term(): Promise<Term | undefined>
  create(): Promise<void>
  /** Prepares the topic so that this registry can write to it. Throws if the topic is unsuitable. */
  claim(): Promise<void>
  /** Returns the offset after the last acknowledged record. */
  end(term: Term): Promise<number>
  /** Reads committed records from an offset. Waits up to `waitMs` for the first record. */
  read(
    term: Term,
    offset: number,
    waitMs: number
  ): Promise<{ readonly records: Iterable<LoggedRecord>; readonly next: number }>
  /** Appends one batch as the leader and returns the next offset. After a timeout, the batch may still commit. */
  append(term: Term, records: readonly StoreRecord[]): Promise<number>
}
