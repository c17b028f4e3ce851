import type { RecordRange } from './record-range.ts'

/** A record is abandoned this long before retention could delete it. The margin is at most half the retention time. */
const MARGIN_MS = 3_600_000

/**
 * Finds scheduled records that retention would delete before they are due. Such records are abandoned as late as
 * possible, because an operator may still increase the retention time. The margin leaves just enough time to copy them
 * to the dead-letter topic.
 */
export class RetentionWatch {
  #retentionMs = Infinity
  /** The wall-clock time at which the scheduled records must next be checked. */
  nextWallMs = Infinity

  setRetention(retentionMs: number): void {
    if (retentionMs !== this.#retentionMs) this.nextWallMs = -Infinity
    this.#retentionMs = retentionMs
  }

  /** Returns whether a record must be abandoned now. If it must be abandoned later, schedules a check for that time. */
  isLost({ writtenWallMs }: RecordRange, dueWallMs: number, nowWallMs: number): boolean {
    const deletedWallMs = writtenWallMs! + this.#retentionMs
    if (dueWallMs <= deletedWallMs) return false
    const marginMs = Math.min(MARGIN_MS, this.#retentionMs / 2)
    // Each check scans all scheduled records. If a record would trigger another check soon, give up on that record now.
    if (deletedWallMs - 1.5 * marginMs <= nowWallMs) return true
    this.nextWallMs = Math.min(this.nextWallMs, deletedWallMs - marginMs)
    return false
  }
}
