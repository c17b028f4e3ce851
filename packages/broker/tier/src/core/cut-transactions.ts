import type { AbortedTransaction, decodeProducerSnapshot } from '@gregor/log'
import type { CutTransaction } from '@gregor/replication'

export type Producers = NonNullable<ReturnType<typeof decodeProducerSnapshot>>

/**
 * Returns the transactions that end after an object. An object is uploaded only after all of its transactions have
 * ended. So if its footer does not list such a transaction as aborted, the transaction must have been committed.
 */
export function cutTransactionsOf(producers: Producers, aborted: readonly AbortedTransaction[]): CutTransaction[] {
  return producers
    .filter(({ transactionStartOffset }) => transactionStartOffset >= 0)
    .map(({ producerId, producerEpoch, transactionStartOffset: firstOffset }) => ({
      producerId,
      producerEpoch,
      firstOffset,
      isCommitted: !aborted.some((one) => one.producerId === producerId && one.lastOffset >= firstOffset)
    }))
}
