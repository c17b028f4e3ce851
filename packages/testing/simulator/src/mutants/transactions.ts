import type { Mutant } from './mutant.ts'

/** Transactions, from the coordinator to the readers of committed data. */
export const transactionMutants: readonly Mutant[] = [
  {
    name: 'transaction-marker-of-other-outcome',
    in: 'beginMarkers',
    find: 'commit: transaction.state === TransactionState.prepareCommit,',
    replace: 'commit: transaction.state !== TransactionState.empty,',
    breaks: 'What is aborted goes into the partitions as a commit.',
    violates: ['T4', 'T6']
  },
  {
    name: 'transaction-prepared-forgotten',
    in: 'loaded',
    find: 'if (isPrepared(transaction.state))\n                beginMarkers(turn, transactionalId, transaction);\n            else if',
    replace: 'if',
    breaks: 'A new coordinator leaves alone what the one before had decided.',
    violates: ['T7', 'L1', 'T4']
  },
  {
    name: 'transaction-stale-epoch-accepted',
    in: 'checkClaim',
    find: 'transaction.producerEpoch === claim.producerEpoch',
    replace: 'transaction.producerEpoch >= claim.producerEpoch',
    breaks: 'A producer that was fenced goes on.',
    bug: 'B27',
    violates: ['T2', 'T4', 'T5']
  },
  {
    name: 'transaction-next-end-fenced',
    in: 'decideWithBump',
    find: 'if (isPrepared(state))\n        return wait;\n    const repeats',
    replace: 'if (isPrepared(state))\n        return refuse(ErrorCode.PRODUCER_FENCED);\n    const repeats',
    breaks: 'A producer that ends its next transaction before the last one is complete is fenced.',
    violates: ['T2']
  },
  {
    name: 'transaction-timeout-unseen',
    in: 'isTimedOut',
    find: '.monotonicMs < turn.now.monotonicMs',
    replace: '.monotonicMs < 0',
    breaks: 'Nobody ends a transaction whose producer is gone.',
    bug: 'B28',
    violates: ['T7', 'L1']
  },
  {
    name: 'transaction-offsets-of-aborted-count',
    in: 'replayEndTransactionMarker',
    find: 'if (!commits) {',
    replace: 'if (!commits && pendingOffsets === undefined) {',
    breaks: 'Offsets that were committed in a transaction count although it was aborted.',
    violates: ['T8']
  },
  {
    name: 'transaction-open-is-stable',
    in: 'firstUnstableOffset',
    find: 'let first = this.#firstOpen() ?? NO_OFFSET;',
    replace: 'let first = NO_OFFSET;',
    breaks: 'The last stable offset passes over transactions that are open.',
    violates: ['T3', 'T6']
  },
  {
    name: 'transaction-aborted-not-told',
    in: 'partitionData',
    find: '(outcome.aborted ?? [])',
    replace: '[]',
    breaks: 'Readers of committed data are not told what was aborted.',
    violates: ['T6', 'T8']
  },
  {
    name: 'transaction-partition-not-added',
    in: 'askCoordinator',
    find: 'verifyOnly: !adds',
    replace: 'verifyOnly: true',
    breaks: 'Leaders only ask for what they are to add to a transaction.',
    violates: ['L1', 'T4', 'T7']
  }
]
