import { LeaderEpoch, Offset, TimestampMs } from '@gregor/base'
import { encodeProducerSnapshot, isTiered, type PartitionLog } from '@gregor/log'
import type { MetadataImage, PartitionOrigin } from '@gregor/metadata'
import { lastTermEpoch } from '../mirror/terms.ts'
import type { CutTransaction } from '../requests/cold-records.ts'

/**
 * Returns any work that must be done on the log before the replica becomes a leader or a follower. This applies to
 * restored and undeleted topics. The log may be new, or it may predate the deletion and contain records that were never
 * uploaded. The offsets of those records are now being reused.
 */
export function restartOf(image: MetadataImage, log: PartitionLog): (() => Promise<void>) | undefined {
  const origin = image.origins.get(log.identity.topicId)
  const start = origin?.partitions[log.identity.partition]
  if (origin === undefined || start === undefined) return undefined
  // A mirror's batches have the source's epochs, so only the mirror's terms show whether the log was written after the
  // restore.
  if (Math.max(log.lastEpoch, lastTermEpoch(log.mirror.history)) >= origin.epoch) return undefined
  const { endOffset } = start
  const hasOldTail = log.logEndOffset > endOffset && log.lastEpoch >= 0
  if (log.localStartOffset >= endOffset && !hasOldTail) return undefined
  return restartAt(log, start)
}

/** Empties a log and restarts it after the last record in the bucket. The earlier records exist only in the bucket. */
export function restartAt(
  log: PartitionLog,
  { startOffset, endOffset, epochs }: PartitionOrigin,
  open: readonly CutTransaction[] = []
): () => Promise<void> {
  const producers = open.map(({ producerId, producerEpoch, firstOffset }) => ({
    producerId,
    producerEpoch,
    coordinatorEpoch: -1,
    lastTimestampMs: TimestampMs(-1),
    transactionStartOffset: firstOffset,
    batches: []
  }))
  const prefix = {
    endOffset: Offset(endOffset),
    epochs: epochs.map(([epoch, offset]) => ({ epoch: LeaderEpoch(epoch), startOffset: Offset(offset) })),
    // Keep only the transactions that the caller is going to end. The lost tail of the log may have advanced sequences.
    // Also, a different cluster would assign the same producer ids to other producers.
    producerSnapshot: encodeProducerSnapshot(producers)
  }
  return () => log.tier.restartAfter(prefix, Offset(isTiered(log.config) ? startOffset : endOffset))
}
