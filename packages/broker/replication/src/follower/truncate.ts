import { LeaderEpoch, type Logger, Offset } from '@gregor/base'
import { epochAt } from '@gregor/log'
import type { Push } from '@gregor/rpc'
import type { ReplicationContext } from '../context.ts'
import type { Truncation } from '../core/divergence.ts'
import { adoptHistory, type Adoption } from '../mirror/share-history.ts'
import type { Partition } from '../partition.ts'
import { type PurgeStep, takePurgeStep } from './purges.ts'
import { saveDiscarded } from './save-discarded.ts'

/** The log starts at `offset`, but the records in the range described by `prefix` exist only in tiered storage. */
export interface AfterTier {
  readonly kind: 'after-tier'
  readonly offset: Offset
  readonly prefix: NonNullable<Push['afterTier']>
}

/** Truncates a follower's log while holding exclusive access. The follower can then resume replication. */
export function truncate(
  partition: Partition,
  truncation: Truncation | AfterTier | Adoption | PurgeStep,
  context: ReplicationContext
): Promise<void> {
  if (truncation.kind === 'adopt-history') return adoptHistory(partition, truncation, context)
  if (truncation.kind === 'after-tier') return restartAfterTier(partition, truncation, context)
  if (truncation.kind === 'recopy' || truncation.kind === 'note-purged')
    return takePurgeStep(partition, truncation, context.logger)
  const { kind, offset } = truncation
  const log = partition.openLog
  const from = kind === 'reset' ? log.localStartOffset : offset
  // A reset to a later offset also discards committed records, but the leader has deleted those on purpose.
  const isCommitted = Math.max(from, offset) < log.highWatermark
  return partition.exclusively(async () => {
    if (!(await saveDiscarded(context, partition, { from, isCommitted }))) return
    logTruncation(partition, offset, context.logger)
    await (kind === 'reset' ? log.resetTo(offset) : log.truncateTo(offset))
  })
}

function logTruncation({ name, openLog, state }: Partition, offset: Offset, logger: Logger): void {
  const { logEndOffset, highWatermark } = openLog
  const fields = { partition: name, leaderEpoch: state.leaderEpoch, to: offset, logEndOffset, highWatermark }
  // These records were lost in an unclean leader election. Consumers may already have read them.
  if (offset < highWatermark) logger.warn(fields, 'Truncating below the high watermark')
  else if (offset < logEndOffset) logger.info(fields, 'Truncating to the offset where the log diverges from the leader')
  else if (offset > logEndOffset)
    logger.info(
      fields,
      "Restarting the log at the leader's log start offset, because the follower has fallen behind it"
    )
}

function restartAfterTier(
  partition: Partition,
  { offset, prefix }: AfterTier,
  context: ReplicationContext
): Promise<void> {
  const endOffset = Offset(prefix.endOffset)
  const epochs = prefix.epochs.map(({ epoch, startOffset }) => ({
    epoch: LeaderEpoch(epoch),
    startOffset: Offset(startOffset)
  }))
  const producerSnapshot = Buffer.from(prefix.producerSnapshot)
  context.logger.info(
    { partition: partition.name, logStartOffset: offset, from: endOffset },
    'Copying only the records that are not in tiered storage'
  )
  const log = partition.openLog
  return partition.exclusively(async () => {
    // Two logs that have the same epoch at an offset have the same records up to that offset.
    const last = Offset(log.logEndOffset - 1)
    const isInTier = last < endOffset && epochAt(epochs, last) === log.epochForOffset(last)
    if (!isInTier && !(await saveDiscarded(context, partition, { from: log.localStartOffset }))) return
    await log.tier.restartAfter({ endOffset, epochs, producerSnapshot }, offset)
  })
}
