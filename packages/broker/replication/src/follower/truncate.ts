import { LeaderEpoch, type Logger, Offset } from '@gregor/base'
import type { Push } from '@gregor/rpc'
import type { Truncation } from '../core/divergence.ts'
import { adoptHistory, type Adoption } from '../mirror/share-history.ts'
import type { Partition } from '../partition.ts'

/** The log starts at `offset`, but the records in the range described by `prefix` exist only in tiered storage. */
export interface AfterTier {
  readonly kind: 'after-tier'
  readonly offset: Offset
  readonly prefix: NonNullable<Push['afterTier']>
}

/** Truncates a follower's log while holding exclusive access. The follower can then resume replication. */
export function truncate(
  partition: Partition,
  truncation: Truncation | AfterTier | Adoption,
  logger: Logger
): Promise<void> {
  if (truncation.kind === 'adopt-history') return adoptHistory(partition, truncation, logger)
  if (truncation.kind === 'after-tier') return restartAfterTier(partition, truncation, logger)
  const { kind, offset } = truncation
  const { name, openLog: log, state } = partition
  const { logEndOffset, highWatermark } = log
  const fields = { partition: name, leaderEpoch: state.leaderEpoch, to: offset, logEndOffset, highWatermark }
  // These records were lost in an unclean leader election. Consumers may already have read them.
  if (offset < highWatermark) logger.warn(fields, 'Truncating below the high watermark')
  else if (offset < logEndOffset) logger.info(fields, 'Truncating to the offset where the log diverges from the leader')
  else if (offset > logEndOffset)
    logger.info(
      fields,
      "Restarting the log at the leader's log start offset, because the follower has fallen behind it"
    )
  return partition.exclusively(() => (kind === 'reset' ? log.resetTo(offset) : log.truncateTo(offset)))
}

function restartAfterTier(partition: Partition, { offset, prefix }: AfterTier, logger: Logger): Promise<void> {
  const endOffset = Offset(prefix.endOffset)
  const epochs = prefix.epochs.map(({ epoch, startOffset }) => ({
    epoch: LeaderEpoch(epoch),
    startOffset: Offset(startOffset)
  }))
  const producerSnapshot = Buffer.from(prefix.producerSnapshot)
  logger.info(
    { partition: partition.name, logStartOffset: offset, from: endOffset },
    'Copying only the records that are not in tiered storage'
  )
  return partition.exclusively(() =>
    partition.openLog.tier.restartAfter({ endOffset, epochs, producerSnapshot }, offset)
  )
}
