/**
 * The history of every client operation and its result. The clients use two topics, one of which is transactional. A
 * history is plain data, so it can be written by hand, saved to a file and checked again. Times are in milliseconds on
 * a single monotonic clock.
 */
export interface History {
  readonly sends: Send[]
  readonly polls: Poll[]
  readonly ends: EndResponse[]
  readonly commits: Commit[]
  readonly commitReads: CommitRead[]
  /**
   * The final contents of every partition, read from the leader and from each disk. They are read after all faults have
   * ended and all producers have stopped.
   */
  readonly finals: Poll[]
  /** All transactions that were written to the transactional topic. */
  readonly transactions: Transaction[]
  readonly committedPolls: CommittedPoll[]
  /**
   * The committed records after all faults have ended. One copy comes from the leader. The other copies are derived
   * from the markers on each disk.
   */
  readonly committedFinals: CommittedPoll[]
  /** Protocol violations that the clients observed, such as an unexpected error code or a mismatched response. */
  readonly complaints: string[]
}

/** One producer's batch for one partition, including all its send attempts. */
export interface Send {
  readonly producer: string
  readonly partition: number
  /** The batch's index among the producer's batches for this partition, starting at 0. */
  readonly number: number
  readonly values: readonly string[]
  readonly idempotent: boolean
  /** The time of the first attempt. */
  readonly sentMs: number
  attempts: number
  /** The number of attempts that may have appended the batch. Attempts that were definitely rejected do not count. */
  possible: number
  /** The base offset and time of the acknowledgement, or undefined if the batch was never acknowledged. */
  ack: { readonly offset: number; readonly ms: number } | undefined
}

/** The result of one fetch for one partition. The polls of one reader never overlap. */
export interface Poll {
  /** The reader's name. A restarted reader gets a new name. */
  readonly reader: string
  readonly partition: number
  /** The requested fetch offset. */
  readonly from: number
  readonly records: readonly ReadRecord[]
  /** The high watermark in the same response. */
  readonly highWatermark: number
}

/** A record as a reader received it. */
export interface ReadRecord {
  readonly offset: number
  readonly value: string
  readonly leaderEpoch: number
}

/**
 * One transaction of a transactional producer. The transaction's batches use the transactional id as their producer
 * name. Batch numbers continue across restarts.
 */
export interface Transaction {
  readonly transactionalId: string
  /** The transaction's index among all transactions with the same transactional id, starting at 0. */
  readonly number: number
  /** The producer process that started the transaction. */
  readonly process: string
  readonly beganMs: number
  readonly sends: Send[]
  /**
   * 'aborted' means that no commit was requested, or that the only commit request was rejected. 'unknown' means that a
   * commit was requested and its outcome is unknown.
   */
  outcome: 'committed' | 'aborted' | 'unknown'
  /** The time of the first commit request. */
  commitAskedMs: number | undefined
}

/**
 * The result of one `read_committed` fetch for one partition. It excludes the records of transactions that the response
 * lists as aborted.
 */
export interface CommittedPoll extends Poll {
  /** The reader's next fetch offset. The response covered all offsets from `from` up to `next`. */
  readonly next: number
  /** The last stable offset in the same response. */
  readonly lastStableOffset: number
  /** The time at which the response arrived. */
  readonly readMs: number
}

/** A ListOffsets response in which a leader reports the end offset of its partition. */
export interface EndResponse {
  readonly partition: number
  /** The leader epoch in the request. By responding, the broker confirmed that it is the leader in this epoch. */
  readonly leaderEpoch: number
  readonly end: number
  readonly askedMs: number
  readonly answeredMs: number
}

/**
 * An offset commit by a group for one partition. The client sends the next commit only after this one has completed or
 * been abandoned.
 */
export interface Commit {
  readonly group: string
  readonly partition: number
  readonly offset: number
  /** The coordinator that received the request. */
  readonly node: number
  readonly sentMs: number
  readonly fate: 'acknowledged' | 'refused' | 'unknown'
}

/** A committed offset as returned by a coordinator. */
export interface CommitRead {
  readonly group: string
  readonly partition: number
  /** The committed offset, or -1 if the group has none. */
  readonly offset: number
  readonly node: number
  readonly askedMs: number
  /**
   * True if all faults had already been healed. In that case, the response cannot have come from a stale coordinator.
   */
  readonly final: boolean
}

export const emptyHistory = (): History => ({
  sends: [],
  polls: [],
  ends: [],
  commits: [],
  commitReads: [],
  finals: [],
  transactions: [],
  committedPolls: [],
  committedFinals: [],
  complaints: []
})
