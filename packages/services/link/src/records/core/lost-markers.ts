import {
  batchesOf,
  buildEndTransactionBatch,
  ControlRecordType,
  isControl,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import type { ActiveProducer } from '@gregor/replication'

/** Builds abort markers at consecutive offsets. The source must have no records at those offsets. */
export const abortMarkers = (
  producers: readonly ActiveProducer[],
  { offset, leaderEpoch }: { readonly offset: number; readonly leaderEpoch: number }
): Buffer[] =>
  producers.map((producer, index) => {
    const timestamp = producer.lastTimestampMs
    const marker = buildEndTransactionBatch({ ...producer, type: ControlRecordType.ABORT, timestamp })
    setBaseOffset(marker, 0, offset + index)
    setLeaderEpoch(marker, 0, leaderEpoch)
    return marker
  })

/**
 * Adds abort markers for the `open` transactions to fetched batches, at the first offsets that compaction has freed. A
 * transaction whose own marker comes first is left alone, unless compaction has emptied that marker.
 */
export function withAbortMarkers(records: Buffer, fetchOffset: number, open: readonly ActiveProducer[]): Buffer {
  const left = [...open]
  const parts: Buffer[] = []
  let offset = fetchOffset
  for (const batch of batchesOf(records)) {
    const { baseOffset, leaderEpoch, position } = batch
    if (batch.lastOffset < offset) continue
    parts.push(...abortMarkers(left.splice(0, Math.max(0, baseOffset - offset)), { offset, leaderEpoch }))
    const index = isControl(batch.attributes) ? left.findIndex(({ producerId }) => producerId === batch.producerId) : -1
    const ended = index < 0 ? [] : left.splice(index, 1)
    if (ended.length > 0 && batch.count === 0) parts.push(...abortMarkers(ended, { offset: baseOffset, leaderEpoch }))
    else parts.push(records.subarray(position, position + batch.sizeBytes))
    offset = batch.lastOffset + 1
  }
  return Buffer.concat(parts)
}
