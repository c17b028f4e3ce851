import type { RecordRange } from './record-range.ts'

/** How long before retention may delete a record it is given up, unless that is more than half of the retention. */
const MARGIN_MS = 3_600_000

/**
 * Finds the scheduled records that retention would delete before they are due. They are given up as late as is safe, because
 * until then somebody may raise the retention, and early enough for their dead letters to have a copy.
 */
export class RetentionWatch {
  #retentionMs = Infinity
  /** When the scheduled records must next be looked at, by the wall clock. */
  nextWallMs = Infinity

  setRetention(retentionMs: number): void {
    if (retentionMs !== this.#retentionMs) this.nextWallMs = -Infinity
    this.#retentionMs = retentionMs
  }

  /** Returns whether a record must be given up now. Otherwise it notes when that will be. */
  isLost({ writtenWallMs }: RecordRange, dueWallMs: number, nowWallMs: number): boolean {
    const deletedWallMs = writtenWallMs! + this.#retentionMs
    if (dueWallMs <= deletedWallMs) return false
    const marginMs = Math.min(MARGIN_MS, this.#retentionMs / 2)
    // Those that follow soon are included, since each look goes through all scheduled records.
    if (deletedWallMs - 1.5 * marginMs <= nowWallMs) return true
    this.nextWallMs = Math.min(this.nextWallMs, deletedWallMs - marginMs)
    return false
  }
}
