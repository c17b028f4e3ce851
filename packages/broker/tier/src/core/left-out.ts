import { Offset, ProducerId } from '@gregor/base'
import type { AbortedTransaction, LogRead } from '@gregor/log'
import type { LeftOut } from '@gregor/metadata'
import {
  batchesOf,
  buildEndTransactionBatch,
  ControlRecordType,
  isTransactional,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import { markerOf } from './markers.ts'

/**
 * Presents the transactions that a restore has left out as aborted ones. Objects never change, so this happens in each
 * read. Commit markers are replaced too, because links and clients go by the markers.
 */
export function abortLeftOut(read: LogRead, fromOffset: number, leftOut: readonly LeftOut[]): LogRead {
  const ranges = leftOut.filter(([, firstOffset, endOffset]) => firstOffset < read.nextOffset && endOffset > fromOffset)
  if (ranges.length === 0) return read
  const isLeftOut = (producerId: number, offset: number): boolean =>
    ranges.some(([id, firstOffset, endOffset]) => id === producerId && offset >= firstOffset && offset < endOffset)
  const parts: Buffer[] = []
  const aborted = (read.aborted ?? []).filter(({ producerId, firstOffset }) => !isLeftOut(producerId, firstOffset))
  const open = new Map<number, number>()
  const abort = (producerId: number, first: number, last: number): AbortedTransaction => ({
    producerId: ProducerId(producerId),
    firstOffset: Offset(first),
    lastOffset: Offset(last),
    lastStableOffset: Offset(first)
  })
  for (const batch of batchesOf(read.records)) {
    const { position, sizeBytes, producerId, baseOffset } = batch
    let bytes = read.records.subarray(position, position + sizeBytes)
    if (isTransactional(batch.attributes) && isLeftOut(producerId, baseOffset)) {
      const firstOffset = open.get(producerId) ?? baseOffset
      const marker = markerOf(read.records, batch)
      if (marker === undefined) open.set(producerId, firstOffset)
      else {
        open.delete(producerId)
        aborted.push(abort(producerId, firstOffset, baseOffset))
        bytes = buildEndTransactionBatch({
          ...batch,
          coordinatorEpoch: marker.coordinatorEpoch,
          type: ControlRecordType.ABORT,
          timestamp: batch.maxTimestamp
        })
        setBaseOffset(bytes, 0, baseOffset)
        setLeaderEpoch(bytes, 0, batch.leaderEpoch)
      }
    }
    parts.push(bytes)
  }
  for (const [producerId, firstOffset] of open) aborted.push(abort(producerId, firstOffset, read.nextOffset - 1))
  aborted.sort((left, right) => left.firstOffset - right.firstOffset)
  return { ...read, records: Buffer.concat(parts), ...(read.aborted && { aborted }) }
}
