/** The states of a transaction, with Kafka's names. Do not reorder: each state is stored as its index. */
export const TransactionState = {
  empty: 'Empty',
  ongoing: 'Ongoing',
  prepareCommit: 'PrepareCommit',
  prepareAbort: 'PrepareAbort',
  completeCommit: 'CompleteCommit',
  completeAbort: 'CompleteAbort',
  /** Kafka's state for an expired transactional id. Gregor deletes the record instead, so this state is never used. */
  dead: 'Dead',
  /**
   * Kafka enters this state after it fences a producer and before it aborts the transaction. Gregor does both in one
   * step, so it never uses this state.
   */
  prepareEpochFence: 'PrepareEpochFence'
} as const
export type TransactionState = (typeof TransactionState)[keyof typeof TransactionState]

const byNumber: readonly TransactionState[] = Object.values(TransactionState)

export const stateNumber = (state: TransactionState): number => byNumber.indexOf(state)

export const stateOfNumber = (number: number): TransactionState | undefined => byNumber[number]

export const stateOfName = (name: string): TransactionState | undefined => byNumber.find((state) => state === name)

/** Whether the outcome is final and the markers are being written. */
export function isPrepared(state: TransactionState): boolean {
  return state === TransactionState.prepareCommit || state === TransactionState.prepareAbort
}

export function isComplete(state: TransactionState): boolean {
  return state === TransactionState.completeCommit || state === TransactionState.completeAbort
}
