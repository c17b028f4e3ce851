import { type LeaderEpoch, Offset, ProducerId } from '@gregor/base'
import type { MirrorHistory, PartitionLog } from '@gregor/log'
import { isReadOnly, type PromotionPoint } from '@gregor/metadata'
import {
  buildEmptyBatch,
  buildEndTransactionBatch,
  ControlRecordType,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import type { ReplicationContext } from '../context.ts'
import { restartAt } from '../lifecycle/restored-logs.ts'
import type { Partition } from '../partition.ts'
import { truncateWithEpochs } from './share-history.ts'
import { lastTermEpoch, withNewTerm } from './terms.ts'

const NO_POINT: PromotionPoint = { offset: 0, sourceEpoch: -1 }

/** Returns any work that must be done on the log of a current or former mirror before this broker leads it. */
export function mirrorPreparationOf(
  context: ReplicationContext,
  { topicId, index, openLog: log, metadata: { leaderEpoch } }: Partition
): (() => Promise<void>) | undefined {
  const mirror = context.image.mirrors.get(topicId)
  if (mirror === undefined) return undefined
  const point = mirror.promotionPoints?.[index] ?? NO_POINT
  const { history } = log.mirror
  const isFailover = mirror.state === 'failed-over'
  if (isReadOnly(mirror)) {
    return history.isCopying && lastTermEpoch(history) === leaderEpoch ? undefined : () => startTerm(log, leaderEpoch)
  }
  const writableFrom = Math.max(point.offset, history.promotions.at(-1)?.offset ?? 0)
  if (!history.isCopying && log.logEndOffset >= writableFrom) return undefined
  return () => completePromotion(context, log, { ...point, isFailover }, leaderEpoch)
}

/** The logs that had neither records nor a history when their current term began. */
export const newLogs = new WeakSet<PartitionLog>()

/** The term must be durable before the leader appends any records in it. */
export async function startTerm(
  log: PartitionLog,
  leaderEpoch: LeaderEpoch,
  cut?: MirrorHistory['cut']
): Promise<void> {
  if (log.logEndOffset === 0 && log.mirror.history.terms.length === 0) newLogs.add(log)
  else newLogs.delete(log)
  // The term is determined first, because the truncation may drop the only epoch of an empty log.
  const history = withNewTerm(log.mirror, log, leaderEpoch)
  await truncateWithEpochs(log, log.logEndOffset)
  await log.mirror.saveHistory({ ...history, cut: cut ?? history.cut })
}

/**
 * Returns the empty batches that extend a log to the promotion point. If the source has the same gap, the batch gets
 * the source's epoch, so that a consumer at the promotion point detects no truncation (KIP-320). If copied records were
 * lost, as in an unclean election, this leader's epoch starts at the first lost offset. Reversing the link then saves
 * the lost records from the old source.
 */
function fillerBatches(
  { logEndOffset, lastEpoch }: PartitionLog,
  point: PromotionPoint,
  ownEpoch: LeaderEpoch
): Buffer[] {
  if (logEndOffset >= point.offset) return []
  const hasLostRecords = logEndOffset < (point.gapOffset ?? point.offset)
  const leaderEpoch = hasLostRecords ? ownEpoch : Math.max(0, point.sourceEpoch, lastEpoch)
  const offsets = new Set(hasLostRecords ? [logEndOffset, point.offset - 1] : [point.offset - 1])
  return Array.from(offsets, (baseOffset) => buildEmptyBatch({ baseOffset, leaderEpoch }))
}

/**
 * Truncates or extends the log to the promotion point, and aborts the transactions that were open in the source. The history stores
 * the offset after these batches. A later leader whose log ends before that offset appends the missing batches again.
 */
async function completePromotion(
  { image, clock, logger }: ReplicationContext,
  log: PartitionLog,
  point: PromotionPoint & { readonly isFailover: boolean },
  leaderEpoch: LeaderEpoch
): Promise<void> {
  const { removed } = point
  // A longer log has records that were written after the failover, and that this replica has taken from the bucket.
  const isUncut = removed !== undefined && log.mirror.history.isCopying && log.logEndOffset <= removed.endOffset
  if (isUncut && log.logEndOffset > point.offset) await removeFrom(log, Offset(point.offset))
  const history = withNewTerm(log.mirror, log, leaderEpoch)
  await truncateWithEpochs(log, log.logEndOffset)
  const end = removed === undefined ? point : { ...point, offset: removed.endOffset, gapOffset: undefined }
  const batches = fillerBatches(log, end, leaderEpoch)
  let offset = Offset(Math.max(log.logEndOffset, end.offset))
  const undone = (isUncut ? (removed.undone ?? []) : []).map(({ producerId, producerEpoch, firstOffset }) => ({
    marker: { producerId: ProducerId(producerId), producerEpoch, coordinatorEpoch: 0 },
    cut: { producerId: ProducerId(producerId), firstOffset: Offset(firstOffset), cutOffset: Offset(point.offset) }
  }))
  const producers = log.activeProducers()
  const open = [
    ...producers.filter(({ currentTransactionStartOffset }) => currentTransactionStartOffset >= 0),
    // A log that was truncated into the bucket has no producer state.
    ...undone
      .map(({ marker }) => marker)
      .filter((one) => !producers.some((other) => other.producerId === one.producerId))
  ]
  for (const producer of open) {
    const marker = buildEndTransactionBatch({ ...producer, type: ControlRecordType.ABORT, timestamp: clock.wallMs() })
    setBaseOffset(marker, 0, offset)
    setLeaderEpoch(marker, 0, leaderEpoch)
    batches.push(marker)
    offset = Offset(offset + 1)
  }
  const promotion = {
    offset,
    // During a failback, the copied producers are mostly this cluster's own. Only ids that both clusters used are
    // ambiguous.
    ambiguousProducerIdsEnd: Math.min(
      image.ambiguousProducerIdsEnd.get() ?? 0,
      image.mirrors.get(log.identity.topicId)?.sourceProducerIdsEnd ?? Infinity
    ),
    isFailover: point.isFailover
  }
  await log.mirror.saveHistory({
    ...history,
    isCopying: false,
    cut: undefined,
    cutTransactions:
      undone.length === 0
        ? history.cutTransactions
        : [...(history.cutTransactions ?? []), ...undone.map(({ cut }) => cut)],
    promotions: [...history.promotions, promotion]
  })
  log.mirror.appendFinal(Buffer.concat(batches))
  if (open.length === 0) return
  const { topic, partition } = log.identity
  logger.info(
    { partition: `${topic}-${partition}`, producerIds: open.slice(0, 10).map(({ producerId }) => producerId) },
    'Aborted the transactions that were open when the mirror became writable'
  )
}

export function removeFrom(log: PartitionLog, offset: Offset): Promise<void> {
  const { logStartOffset: startOffset, localStartOffset, mirror } = log
  if (offset <= startOffset) return log.resetTo(offset)
  if (offset >= localStartOffset) return log.truncateTo(offset)
  // The remaining records exist only in tiered storage.
  const epochs = mirror.epochs
    .filter((one) => one.startOffset < offset)
    .map((one) => [one.epoch, one.startOffset] as const)
  return restartAt(log, { startOffset, endOffset: offset, epochs })()
}
