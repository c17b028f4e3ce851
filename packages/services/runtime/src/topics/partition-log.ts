/** A null value is a tombstone. */
export interface TextRecord {
  readonly key: string
  readonly value: string | null
}

export interface LoggedRecord extends TextRecord {
  readonly offset: number
  readonly timestamp: number
}

/** One leadership term of the partition. */
export interface Term {
  readonly topicId: string
  /** The leader's broker id, or -1 if there is none. */
  readonly leader: number
  readonly epoch: number
  /** A cluster link can truncate the log of a mirror topic, and then append different records. */
  readonly isMirror?: boolean
}

export const isSameTerm = (a: Term | undefined, b: Term): boolean => a?.topicId === b.topicId && a.epoch === b.epoch

/**
 * The partition in which a service stores its state. A call fails with `Unavailable` if the leadership term that it
 * uses has ended.
 */
export interface PartitionLog {
  /** Returns the current leadership term, or undefined if the topic does not exist. */
  term(): Promise<Term | undefined>
  /** Returns the offset after the last acknowledged record. */
  end(term: Term): Promise<number>
  /** Reads committed records from an offset. Waits up to `waitMs` for the first record. */
  read(
    term: Term,
    offset: number,
    waitMs: number
  ): Promise<{ readonly records: Iterable<LoggedRecord>; readonly next: number }>
  /** Appends one batch as the leader and returns the next offset. After a timeout, the batch may still commit. */
  append(term: Term, records: readonly TextRecord[]): Promise<number>
}
