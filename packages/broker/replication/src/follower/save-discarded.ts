import { Offset } from '@gregor/base'
import type { ReplicationContext } from '../context.ts'
import type { Partition } from '../partition.ts'

/**
 * Call this with exclusive access to the log, before discarding the records from `from` onward. If they may have been
 * acknowledged, it saves them first. `isCommitted` is true if the caller knows that they were.
 *
 * Resolves with true if the caller may discard the records. Otherwise this function has already shortened the log, and
 * the follower must compare it with the leader's log again.
 */
export async function saveDiscarded(
  { image, self, logger }: ReplicationContext,
  { identity, name, openLog: log }: Partition,
  { from, isCommitted = false }: { readonly from: Offset; readonly isCommitted?: boolean }
): Promise<boolean> {
  // The records of a mirror were acknowledged by the source, and the link reports what the source has lost.
  if (from >= log.logEndOffset || log.mirror.history.isCopying) return true
  const isUnreconciled = image.unreconciled.get(identity.topicId, identity.partition)?.includes(self.brokerId) === true
  if (!isCommitted && !isUnreconciled) return true
  const saved = await log.saveTail(from)
  if (saved !== undefined) {
    const { firstOffset, lastOffset, path } = saved
    logger.error(
      { partition: name, firstOffset, lastOffset, folder: path },
      'Records that may have been acknowledged are not in the log of the leader. They were saved and are no longer served. See docs/runbooks/stray-records.md'
    )
  }
  // The truncation frees the disk space for saving the next part.
  if (saved?.isPartial === true) await log.truncateTo(saved.firstOffset)
  // Compaction has removed older values in favor of the discarded ones. Only the leader still has those values.
  else if (log.isCompactedPast(from)) await log.resetTo(Offset(0))
  else return true
  return false
}
