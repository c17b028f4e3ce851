import type { PartitionReport } from '../../reports.ts'

/** A working link fetches several times in this period, even if the source is idle. */
const STALE_MS = 5000

type Position = Pick<PartitionReport, 'sourceEndOffset' | 'committedOffset' | 'recoveryPointMs'>

/** If a partition looks caught up but has not heard from the source recently, its lag is unknown. */
export function lagOf({ sourceEndOffset, committedOffset, recoveryPointMs = Infinity }: Position): number | undefined {
  if (sourceEndOffset === undefined) return undefined
  if (sourceEndOffset > committedOffset) return sourceEndOffset - committedOffset
  return recoveryPointMs > STALE_MS ? undefined : 0
}
