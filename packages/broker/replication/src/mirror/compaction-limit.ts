import type { PartitionLog } from '@gregor/log'
import { type MetadataImage, storedCutOf } from '@gregor/metadata'

/** Returns the lowest offset from which a failover is expected to remove records. */
export function cutLimitOf(image: MetadataImage, log: PartitionLog): number {
  const { topicId, partition } = log.identity
  const state = image.mirrors.get(topicId)
  if (state === undefined || !log.mirror.history.isCopying) return Infinity
  // This replica has yet to remove the records.
  if (state.promotionPoints?.[partition]?.removed !== undefined) return 0
  const cut = storedCutOf(image, state.link, topicId)
  if (cut !== undefined) return (cut.floors ?? cut.ends)[partition] ?? 0
  // Until the first cut is stored, a failover may end at any commit marker. A stopped mirror never gets a cut.
  const hasMarkers = log.activeProducers().some(({ coordinatorEpoch }) => coordinatorEpoch >= 0)
  return hasMarkers && state.state !== 'stopped' ? 0 : Infinity
}

/**
 * Keeps compaction from dropping a value in favor of a record that a failover may remove or abort. That includes the
 * records before the cut whose commit markers are beyond it, so the limit is a stable offset from a moment at which the
 * log had not passed the cut.
 */
export function compactionLimit(cutLimit: () => number): (highWatermark: number, stableOffset: number) => number {
  let safeOffset = 0
  let waiting: { readonly highWatermark: number; readonly stableOffset: number } | undefined
  return (highWatermark, stableOffset) => {
    const limit = cutLimit()
    if (waiting !== undefined && waiting.highWatermark <= limit) safeOffset = waiting.stableOffset
    if (waiting === undefined || waiting.highWatermark <= limit || waiting.highWatermark > highWatermark)
      waiting = { highWatermark, stableOffset }
    if (highWatermark <= limit) safeOffset = stableOffset
    return Math.min(safeOffset, stableOffset, limit)
  }
}
