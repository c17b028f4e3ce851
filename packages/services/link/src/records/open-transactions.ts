import type { ActiveProducer, MirrorLog } from '@gregor/replication'
import type { SourceQueries, Queried } from './source-queries.ts'

export const openTransactionsOf = (log: MirrorLog): ActiveProducer[] =>
  log.producers().filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0)

export const isSameTransaction = (one: ActiveProducer, other: ActiveProducer): boolean =>
  one.producerId === other.producerId && one.currentTransactionStartOffset === other.currentTransactionStartOffset

/**
 * Returns the open transactions whose markers may have been among records that the source has deleted. A producer's
 * next marker proves nothing, because it may end a later transaction. Only one that is still open there is safe.
 */
export async function endedAtSource(log: MirrorLog, queries: SourceQueries, place: Queried): Promise<ActiveProducer[]> {
  const open = openTransactionsOf(log)
  const starts = open.length === 0 ? undefined : await queries.transactionStarts(place)
  return open.filter((one) => starts?.get(one.producerId) !== one.currentTransactionStartOffset)
}

/** Returns the open transactions of which the source has no batch left. Compaction removes only their markers. */
export async function compactedAtSource(
  log: MirrorLog,
  queries: SourceQueries,
  place: Queried
): Promise<ActiveProducer[]> {
  const gone: ActiveProducer[] = []
  for (const one of openTransactionsOf(log)) {
    const range = { from: one.currentTransactionStartOffset, to: log.logEndOffset }
    if (!(await queries.hasRecordsOf(place, one.producerId, range))) gone.push(one)
  }
  return gone
}
