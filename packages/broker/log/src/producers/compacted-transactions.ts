import { Offset, type ProducerId } from '@gregor/base'
import { isControl, readBatchHeader } from '@gregor/protocol'
import { isTiered } from '../log-config.ts'
import { type LogServices, type LogState, segmentIndexOf } from '../log-state.ts'
import { positionOf } from '../read/locate-batch.ts'
import { scanSegment } from '../segment/scan-segment.ts'
import type { ProducerStateManager } from './producer-state-manager.ts'

/**
 * Corrects the open transactions that came from the snapshot at `from`, after the batches up to `to` have been applied.
 * Compaction may have removed the marker of such a transaction, which would then hold back the last stable offset
 * forever. Compaction removes a marker only after all of its records, so a transaction is considered to start at its
 * producer's first remaining batch, and to have ended if there is none.
 */
export async function dropCompactedTransactions(
  state: LogState,
  services: LogServices,
  { producers, from, to }: { readonly producers: ProducerStateManager; readonly from: Offset; readonly to: Offset }
): Promise<void> {
  // Records before the first segment may still exist in tiered storage. Otherwise, nobody can read them anymore.
  const startMin = isTiered(state.config) ? state.segments[0]!.baseOffset : 0
  const starts = new Map<ProducerId, Offset>()
  for (const { producerId, transactionStartOffset: start } of producers.entries()) {
    if (start >= startMin && start < from) starts.set(producerId, start)
  }
  if (starts.size === 0) return
  const found = await findFirstBatches(state, services, starts, to)
  for (const [producerId, start] of starts)
    if (found.get(producerId) !== start) producers.moveTransactionStart(producerId, found.get(producerId))
}

/** Finds each producer's first data batch between its offset in `starts` and `to`. */
async function findFirstBatches(
  state: LogState,
  services: LogServices,
  starts: ReadonlyMap<number, Offset>,
  to: Offset
): Promise<Map<number, Offset>> {
  const found = new Map<number, Offset>()
  const visit = (buffer: Buffer, at: number): void => {
    const { producerId, baseOffset, attributes } = readBatchHeader(buffer, at)
    // Kafka's compaction can leave an empty batch in place of a marker.
    if (isControl(attributes)) return
    const isInRange = baseOffset >= (starts.get(producerId) ?? Infinity) && baseOffset < to
    if (isInRange && !found.has(producerId)) found.set(producerId, Offset(baseOffset))
  }
  const from = Offset(Math.min(...starts.values()))
  for (const segment of state.segments.slice(segmentIndexOf(state, from))) {
    if (segment.baseOffset >= to || found.size === starts.size) break
    const position = await positionOf(state, services, segment, from)
    if (position !== undefined)
      await scanSegment(services, segment, { from: position, visit, needsRecords: () => false })
  }
  return found
}
