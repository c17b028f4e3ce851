import { type Logger, Offset } from '@gregor/base'
import { baseOffsetOf, batchBytesOf, hasWholeBatch, lastOffsetOf, recordCountOf } from '@gregor/protocol'
import type { Push } from '@gregor/rpc'
import type { Partition } from '../partition.ts'
import type { Following } from './following.ts'

/** The follower either empties its log and restarts it at `offset`, or raises its `purgedBefore` to `offset`. */
export type PurgeStep =
  | { readonly kind: 'recopy'; readonly offset: Offset }
  | { readonly kind: 'note-purged'; readonly offset: Offset }

/**
 * Returns what a follower must do before it may append records from which tombstones or markers may have been purged.
 * The copy inherits the leader's purges, because it may later lead a replica that has been away for longer.
 */
export function purgeStepFor({ partition, wasEmpty }: Following, push: Push): PurgeStep | undefined {
  const { records, gapsFrom, purgedBefore, highWatermark } = push
  if (records === undefined || gapsFrom === undefined) return undefined
  const log = partition.openLog
  // A crash while the log was being emptied leaves records that were compacted in favor of records that are gone.
  if (highWatermark > log.logEndOffset && log.isCompactedPast(log.logEndOffset))
    return { kind: 'recopy', offset: Offset(push.logStartOffset) }
  if (purgedBefore !== undefined) {
    const isNew = purgedBefore > Math.max(log.purgedBefore, log.logEndOffset)
    return isNew ? { kind: 'note-purged', offset: Offset(purgedBefore) } : undefined
  }
  // A 0.3.0 leader does not check its followers, so any committed record that it has removed counts as purged.
  const compactedEnd = highWatermark > log.logEndOffset ? compactedEndOf(records, log.logEndOffset) : 0
  if (compactedEnd === 0) return undefined
  if (!wasEmpty) return { kind: 'recopy', offset: Offset(push.logStartOffset) }
  const offset = Offset(Math.max(highWatermark, compactedEnd))
  return compactedEnd > log.purgedBefore ? { kind: 'note-purged', offset } : undefined
}

/** Returns the end of the last batch that follows a gap or has lost records, or 0 if there is no such batch. */
function compactedEndOf(records: Buffer, from: number): number {
  let [next, compactedEnd] = [from, 0]
  for (let at = 0; hasWholeBatch(records, at); at += batchBytesOf(records, at)) {
    const end = lastOffsetOf(records, at) + 1
    if (recordCountOf(records, at) < end - Math.min(next, baseOffsetOf(records, at))) compactedEnd = end
    next = end
  }
  return compactedEnd
}

export function takePurgeStep(partition: Partition, { kind, offset }: PurgeStep, logger: Logger): Promise<void> {
  const { name, openLog: log } = partition
  if (kind === 'note-purged') return partition.exclusively(() => log.notePurged(offset))
  logger.warn(
    { partition: name, logEndOffset: log.logEndOffset },
    'Copying the log again, because compaction may have removed records, tombstones or transaction markers that this out-of-sync replica needs'
  )
  return partition.exclusively(() => log.resetTo(offset))
}
