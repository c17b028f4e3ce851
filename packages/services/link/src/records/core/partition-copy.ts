import { RecoveryPoint } from './recovery-point.ts'
import { Suspicion } from './suspicion.ts'

/** A first pass always takes some time, so a tiny delete.retention.ms must not restart it. */
const FIRST_PASS_MS_MIN = 2000
const END_GAP_MS = 3000
/** Redpanda hides one batch for each transaction. A larger range without records is more likely a fault. */
const END_GAP_OFFSETS_MAX = 1000

/** The progress of one mirror partition, and the decisions that depend on it. */
export class PartitionCopy {
  /** The offset of the next fetch. */
  nextOffset = 0
  /** The source's high watermark in the latest fetch. */
  sourceEndOffset: number | undefined
  /** The size of the appended batches that are not yet committed. */
  heldBytes = 0
  /** True once the log has been emptied, which invalidates the recovery points of earlier leaders. */
  isCopiedAgain = false
  #recovery = new RecoveryPoint()
  #kept = new RecoveryPoint()
  #committedOffset = 0
  #held: { readonly endOffset: number; readonly bytes: number }[] = []
  /** The start of the source leader's epoch. An earlier leader may have committed everything below it (KIP-207). */
  #epochStartOffset = 0
  /** The source has no batches from `nextOffset` to this offset. */
  #gapEndOffset = 0
  readonly #gap = new Suspicion()
  /** The time at which the link started copying into an empty log. */
  #passStartMs: number | undefined
  /** What to do if compaction removes uncopied records before the mirror has caught up. */
  #nextRemedy: 'copy-again' | 'report' | undefined = 'copy-again'

  get endOffset(): number {
    return Math.max(this.nextOffset, this.#gapEndOffset)
  }

  get isBehind(): boolean {
    return this.sourceEndOffset !== undefined && this.endOffset < this.sourceEndOffset
  }

  /** The send time of the newest fetch whose high watermark has been committed in this cluster. */
  get recoveryMs(): number | undefined {
    return this.#recovery.sentMs
  }

  /** Like `recoveryMs`, but only for the records that a failover would keep. */
  get keptMs(): number | undefined {
    return this.#kept.sentMs
  }

  /** Notes that a failover would remove the records from `cutEnd` on. */
  keep(cutEnd: number): void {
    this.#kept.commit(Math.min(this.#committedOffset, cutEnd))
  }

  /** Starts or resumes copying once the logs have been compared. */
  resume(start: { nextOffset: number; epochStartOffset: number; isLogEmpty: boolean }, nowMs: number): void {
    this.moveTo(start.nextOffset)
    this.#epochStartOffset = start.epochStartOffset
    if (start.isLogEmpty) this.#passStartMs = nowMs
  }

  moveTo(nextOffset: number): void {
    this.nextOffset = nextOffset
    this.#gapEndOffset = 0
    this.#gap.clear()
  }

  appended(nextOffset: number, bytes: number): void {
    this.moveTo(nextOffset)
    this.#held.push({ endOffset: nextOffset, bytes })
    this.heldBytes += bytes
  }

  /** Records the source's high watermark, which was observed at `sentMs` or later. */
  observe(highWatermark: number, sentMs: number): void {
    this.sourceEndOffset = highWatermark
    const endOffset = Math.max(highWatermark, this.#epochStartOffset)
    this.#recovery.observe(endOffset, sentMs)
    this.#kept.observe(endOffset, sentMs)
    if (!this.isBehind) this.#nextRemedy = 'copy-again'
  }

  /**
   * Call this when a fetch below the high watermark returns no records. Returns true once the empty responses suggest a
   * gap in the log.
   */
  suspectsEndGap(nowMs: number): boolean {
    if (!this.isBehind || this.sourceEndOffset! - this.nextOffset > END_GAP_OFFSETS_MAX) return false
    return this.#gap.observe(this.sourceEndOffset!, nowMs, END_GAP_MS)
  }

  /**
   * Accepts that the source's log ends with a gap. Fetches still start at `nextOffset`, so no record is skipped if that
   * assumption is wrong.
   */
  acceptEndGap(endOffset: number): void {
    this.#gapEndOffset = endOffset
  }

  /**
   * Notes that all source records below `offset` are committed in this cluster. Returns the number of bytes released.
   */
  commit(offset: number): number {
    this.#recovery.commit(offset)
    this.#committedOffset = offset
    let bytes = 0
    while (this.#held.length > 0 && this.#held[0]!.endOffset <= offset) bytes += this.#held.shift()!.bytes
    this.heldBytes -= bytes
    return bytes
  }

  /** Stops tracking all uncommitted batches, and returns their total size. */
  releaseAll(): number {
    const bytes = this.heldBytes
    this.#held = []
    this.heldBytes = 0
    return bytes
  }

  /** Updates the copy position after the source's log was truncated. */
  truncate(endOffset: number): void {
    this.moveTo(endOffset)
    this.sourceEndOffset = undefined
    this.#recovery.truncate(endOffset)
    this.#kept.truncate(endOffset)
    this.#committedOffset = Math.min(this.#committedOffset, endOffset)
  }

  /**
   * Decides what to do about offsets that compaction has removed before they were copied. They were all written after
   * the recovery point, so they can include tombstones and markers only if the recovery point is older than
   * delete.retention.ms. `storedRecoveryMs` is the recovery point that an earlier leader had reached, or else the time
   * at which this leader took over.
   */
  remedyForGaps(
    deleteRetentionMs: number,
    storedRecoveryMs: number,
    nowMs: number
  ): 'copy-again' | 'report' | undefined {
    const recoveryMs = this.recoveryMs ?? (this.#passStartMs === undefined ? storedRecoveryMs : -Infinity)
    const passAgeMs = nowMs - (this.#passStartMs ?? -Infinity)
    if (nowMs - recoveryMs <= deleteRetentionMs) return undefined
    if (passAgeMs <= Math.max(deleteRetentionMs, FIRST_PASS_MS_MIN)) return undefined
    return this.#nextRemedy
  }

  /** A mirror recopies the log at most once before it catches up, because another pass would be just as slow. */
  appliedRemedy(remedy: 'copy-again' | 'report'): void {
    this.#nextRemedy = remedy === 'copy-again' ? 'report' : undefined
    if (remedy === 'report') return
    this.#recovery = new RecoveryPoint()
    this.#kept = new RecoveryPoint()
    this.#committedOffset = 0
    this.isCopiedAgain = true
  }
}
