import { Violation } from '../../types.ts'
import { type Batch, type HostedLog, type LogPosition, whereOf } from './history.ts'
import type { PartitionRule } from './rule.ts'

/**
 * T3: read_committed consumers can read up to the start of the oldest undecided transaction, but never past the high
 * watermark. A transaction is undecided until its marker is committed.
 */
export class StableOffset implements PartitionRule {
  moved(hosted: HostedLog, before: LogPosition): void {
    const { copy, log, logStart, highWatermark, serves } = hosted
    // A leader truncates its log only if the topic is a mirror. It then rejects fetches until it has reloaded the
    // transaction state.
    if (hosted.logEnd < before.logEnd) return
    if (!serves || copy.batches === undefined || copy.batches[0]?.baseOffset !== logStart) return
    const expected = stableEnd(copy.batches, highWatermark)
    if (expected === undefined || log.lastStableOffset === expected) return
    const says = `the last stable offset is ${log.lastStableOffset}, not ${expected}`
    throw new Violation('T3', `${whereOf(hosted)}: ${says}, with a high watermark of ${highWatermark}`)
  }
}

/** Returns the expected last stable offset, or undefined if there are no transactions. */
function stableEnd(batches: readonly Batch[], highWatermark: number): number | undefined {
  const open = new Map<number, number>()
  let end: number | undefined
  for (const { baseOffset, lastOffset, transaction } of batches) {
    if (transaction === undefined) continue
    end ??= highWatermark
    const { producerId, ends } = transaction
    const first = open.get(producerId)
    if (!ends) {
      if (first === undefined) open.set(producerId, baseOffset)
    } else {
      open.delete(producerId)
      if (first !== undefined && lastOffset >= highWatermark) end = Math.min(end, first)
    }
  }
  for (const first of open.values()) end = Math.min(end!, first)
  return end
}
