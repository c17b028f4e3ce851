import { LeaderEpoch, Offset } from '@gregor/base'
import { formatMirrorHistory, parseMirrorHistory, type PartitionLog } from '@gregor/log'
import type { Push } from '@gregor/rpc'
import type { ReplicationContext } from '../context.ts'
import { saveDiscarded } from '../follower/save-discarded.ts'
import type { Partition } from '../partition.ts'
import { commonEnd } from './terms.ts'

type SentHistory = NonNullable<Push['mirrorHistory']>

/** The leader's history, which the follower must adopt. `offset` is the leader's log start offset. */
export interface Adoption {
  readonly kind: 'adopt-history'
  readonly offset: Offset
  readonly sent: SentHistory
}

export function historyToSend({ mirror }: PartitionLog): SentHistory {
  return { history: formatMirrorHistory(mirror.history), epochs: [...mirror.epochs] }
}

/**
 * Removes the records that the leader does not have, and then stores the leader's history. If the broker crashes between
 * the two steps, its old history still describes the remaining records.
 */
export function adoptHistory(
  partition: Partition,
  { offset, sent }: Adoption,
  context: ReplicationContext
): Promise<void> {
  const history = parseMirrorHistory(sent.history)
  if (history === undefined) return Promise.reject(new Error("the leader's mirror history is damaged"))
  const epochs = sent.epochs.map((one) => ({ epoch: LeaderEpoch(one.epoch), startOffset: Offset(one.startOffset) }))
  const log = partition.openLog
  const { logEndOffset, highWatermark } = log
  const end = Offset(Math.min(commonEnd(log.mirror, { history, epochs }), logEndOffset))
  if (end < logEndOffset) {
    const fields = { partition: partition.name, to: end, logEndOffset, highWatermark }
    context.logger.info(fields, 'Truncating to the offset where the mirror diverges from the leader')
  }
  return partition.exclusively(async () => {
    if (!(await saveDiscarded(context, partition, { from: end }))) return
    await (end < logEndOffset && end <= log.localStartOffset ? log.resetTo(offset) : truncateWithEpochs(log, end))
    await log.mirror.saveHistory(history)
  })
}

/**
 * Truncates the log and also drops an empty epoch, which would otherwise make the log reject the source's lower epochs.
 */
export async function truncateWithEpochs(log: PartitionLog, end: Offset): Promise<void> {
  const hasEmptyEpoch = (log.mirror.epochs.at(-1)?.startOffset ?? -1) >= end
  if (end < log.logEndOffset || hasEmptyEpoch) await log.truncateTo(end)
}
