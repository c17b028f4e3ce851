import type { AbortedTransaction, decodeProducerSnapshot } from '@gregor/log'

/** The state of a partition's transactions at the end of its last object. */
export interface TransactionsAtEnd {
  /** Whether a transactional producer has written to the partition recently. */
  readonly areUsed: boolean
  /** The first offsets of the committed transactions that end after the last object. */
  readonly cutFrom: readonly number[]
}

/**
 * An object is uploaded only after all of its transactions have ended. So if a transaction extends past the end of the
 * object and is not listed as aborted, it must have been committed.
 */
export function transactionsAtEnd(
  producers: NonNullable<ReturnType<typeof decodeProducerSnapshot>>,
  aborted: readonly AbortedTransaction[]
): TransactionsAtEnd {
  const open = producers.filter(({ transactionStartOffset }) => transactionStartOffset >= 0)
  const committed = open.filter(
    ({ producerId, transactionStartOffset: start }) =>
      !aborted.some((one) => one.producerId === producerId && one.lastOffset >= start)
  )
  return {
    areUsed: open.length > 0 || producers.some(({ coordinatorEpoch }) => coordinatorEpoch >= 0),
    cutFrom: committed.map(({ transactionStartOffset }) => transactionStartOffset).sort((left, right) => left - right)
  }
}

/** Returns notes for the restore report, based on what the bucket contains for each of the topic's partitions. */
export function transactionRemarks(
  surveys: readonly { readonly endOffset: number; readonly transactions: TransactionsAtEnd }[]
): string[] {
  if (!surveys.some(({ transactions }) => transactions.areUsed)) return []
  const cut = surveys.flatMap(({ endOffset, transactions: { cutFrom } }, partition) =>
    cutFrom.map(
      (offset) =>
        `In partition ${partition}, the committed transaction that starts at offset ${offset} may be incomplete: ` +
        `its records from offset ${endOffset} onward were not uploaded. Consumers that use read_committed receive only the earlier records.`
    )
  )
  return [
    ...cut,
    'The topic was written with transactions. Each partition is restored up to its own last upload. A recent transaction may be only partly restored if it also wrote to other partitions or topics.'
  ]
}
