import type { Mutant } from './mutant.ts'

export const transactionMutants: readonly Mutant[] = [
  {
    name: 'transaction-marker-of-other-outcome',
    in: 'beginMarkers',
    find: 'commit: transaction.state === TransactionState.prepareCommit,',
    replace: 'commit: transaction.state !== TransactionState.empty,',
    breaks: 'Commit markers are written for an aborted transaction.',
    violates: ['T4', 'T6']
  },
  {
    name: 'transaction-prepared-forgotten',
    in: 'loaded',
    find: 'if (isPrepared(transaction.state))\n                beginMarkers(turn, transactionalId, transaction);\n            else if',
    replace: 'if',
    breaks: 'A new coordinator does not complete the transactions that its predecessor had decided.',
    violates: ['T7', 'L1', 'T4']
  },
  {
    name: 'transaction-stale-epoch-accepted',
    in: 'checkClaim',
    find: 'transaction.producerEpoch === claim.producerEpoch',
    replace: 'transaction.producerEpoch >= claim.producerEpoch',
    breaks: 'A fenced producer can continue.',
    bug: 'B27',
    violates: ['T2', 'T4', 'T5']
  },
  {
    name: 'transaction-next-end-fenced',
    in: 'decideWithBump',
    find: 'if (isPrepared(state))\n        return wait;\n    const repeats',
    replace: 'if (isPrepared(state))\n        return reject(ErrorCode.PRODUCER_FENCED);\n    const repeats',
    breaks: 'A producer is fenced if it ends a transaction before its previous transaction has completed.',
    violates: ['T2']
  },
  {
    name: 'transaction-timeout-unseen',
    in: 'isTimedOut',
    find: '.monotonicMs < turn.now.monotonicMs',
    replace: '.monotonicMs < 0',
    breaks: 'A transaction whose producer has died never times out.',
    bug: 'B28',
    violates: ['T7', 'L1']
  },
  {
    name: 'transaction-offsets-of-aborted-count',
    in: 'replayEndTransactionMarker',
    find: 'if (!commits) {',
    replace: 'if (!commits && pendingOffsets === undefined) {',
    breaks: 'Offsets committed in an aborted transaction take effect.',
    violates: ['T8']
  },
  {
    name: 'transaction-open-is-stable',
    in: 'firstUnstableOffset',
    find: 'let first = this.#firstOpen() ?? NO_OFFSET;',
    replace: 'let first = NO_OFFSET;',
    breaks: 'The last stable offset advances past open transactions.',
    violates: ['T3', 'T6']
  },
  {
    name: 'transaction-aborted-not-told',
    in: 'partitionData',
    find: '(outcome.aborted ?? [])',
    replace: '[]',
    breaks: 'read_committed consumers do not receive the list of aborted transactions.',
    violates: ['T6', 'T8']
  },
  {
    name: 'transaction-partition-not-added',
    in: 'queryCoordinator',
    find: 'verifyOnly: !adds',
    replace: 'verifyOnly: true',
    breaks: 'A leader merely verifies a partition instead of adding it to the transaction.',
    violates: ['L1', 'T4', 'T7']
  }
]
