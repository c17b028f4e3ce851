import { Offset, type Result } from '@gregor/base'
import {
  baseOffsetOf,
  batchBytesOf,
  hasValidCrc,
  lastOffsetOf,
  maxTimestampOf,
  type RecordsFault,
  storedBatchRules
} from '@gregor/protocol'
import { type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import { positionOf } from '../read/locate-batch.ts'
import { batchPieces } from '../segment/batch-pieces.ts'

export interface CheckedBatch {
  readonly from: number
  readonly to: number
  /** The largest timestamp according to the stored header. */
  readonly declaredMs: number
  /** A copy of the batch whose header has the real largest timestamp. */
  readonly corrected: Result<Buffer, RecordsFault>
}

/**
 * Reads the next few batches between two offsets, and checks them as a leader would. Returns undefined if they are not in
 * the log's files yet. A batch with a wrong checksum is left out, because that is damage, which the scrubber handles.
 */
export function checkStored(
  state: LogState,
  services: LogServices,
  range: { readonly from: number; readonly to: number }
): Promise<{ readonly batches: CheckedBatch[]; readonly bytes: number; readonly nextOffset: number } | undefined> {
  return services.storedChecks.run(async () => {
    const read = await readStored(state, services, range.from, range.to)
    if (read === undefined) return undefined
    const batches: CheckedBatch[] = []
    let bytes = 0
    for (const batch of read.batches) {
      bytes += batch.length
      if (!hasValidCrc(batch)) continue
      const header = { from: baseOffsetOf(batch), to: lastOffsetOf(batch) + 1, declaredMs: maxTimestampOf(batch) }
      const corrected =
        services.quickPreparer.prepare(batch, storedBatchRules) ??
        (await services.prepareBatch(batch, storedBatchRules))
      batches.push({ ...header, corrected })
    }
    return { batches, bytes, nextOffset: read.nextOffset }
  })
}

async function readStored(
  state: LogState,
  services: LogServices,
  from: number,
  to: number
): Promise<{ readonly batches: readonly Buffer[]; readonly nextOffset: number } | undefined> {
  const index = segmentIndexOf(state, Offset(from))
  const segment = state.segments[index]!
  const endOffset = Math.min(to, state.segments[index + 1]?.baseOffset ?? state.logEndOffset)
  const isWritten = segment.writtenBytes === segment.sizeBytes
  let piece: Buffer | undefined
  try {
    const position = await positionOf(state, services, segment, Offset(Math.max(from, segment.baseOffset)))
    if (position !== undefined) piece = (await batchPieces(services, segment, { from: position }).next()).value?.batches
  } catch (error) {
    // Retention may have removed the segment in the meantime.
    if (state.segments.includes(segment)) throw error
  }
  if (piece === undefined) return isWritten && endOffset > from ? { batches: [], nextOffset: endOffset } : undefined
  const batches: Buffer[] = []
  for (let at = 0; at < piece.length && baseOffsetOf(piece, at) < to; at += batchBytesOf(piece, at))
    batches.push(piece.subarray(at, at + batchBytesOf(piece, at)))
  const last = batches.at(-1)
  return { batches, nextOffset: last === undefined ? to : Math.max(lastOffsetOf(last), from) + 1 }
}
