/** A partition in which readers with `read_committed` cannot pass a transaction. */
export interface TransactionHold {
  readonly topic: string
  readonly partition: number
  /** Of the transaction's first record. */
  readonly offset: string
  /** Offsets from there to the end. */
  readonly waiting: string
}

export interface OpenTransaction {
  /** Null when no coordinator knows the transaction: then nothing will ever end it. */
  readonly id: string | null
  readonly producerId: string
  readonly producerEpoch: number
  /** Ongoing, PrepareCommit or PrepareAbort. */
  readonly state: string
  /** Without a coordinator, the time of its last record. */
  readonly startMs: number
  readonly ageMs: number
  readonly timeoutMs: number | null
  readonly hanging: boolean
  readonly holds: readonly TransactionHold[]
}

export interface TransactionRow extends OpenTransaction {
  /** The groups that read a held partition and have not passed the transaction. */
  readonly groups: readonly string[]
  readonly denied: { readonly abort?: string | undefined }
}

export interface TransactionsAnswer {
  /** Oldest first. */
  readonly transactions: readonly TransactionRow[]
  readonly missing: readonly string[]
  /** The caller may not see those of all transactional ids. */
  readonly isFiltered: boolean
}
