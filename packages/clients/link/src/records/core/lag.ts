import type { PartitionReport } from '../../reports.ts'

/** A working link fetches several times in this period, even if the source is idle. */
const STALE_MS = 5000

type Position = Pick<PartitionReport, 'sourceEndOffset' | 'committedOffset' | 'recoveryPointMs'>

/** A partition that seems level with a source that it has not heard from lately may lag by any amount. */
export function lagOf({ sourceEndOffset, committedOffset, recoveryPointMs = Infinity }: Position): number | undefined {
  if (sourceEndOffset === undefined) return undefined
  if (sourceEndOffset > committedOffset) return sourceEndOffset - committedOffset
  return recoveryPointMs > STALE_MS ? undefined : 0
}
