import { partitionText, type TopicPartition } from '@gregor/client'

/** A watermark often waits this long for a partition to become idle. */
const USUAL_WAIT_MS = 30_000
const [HOUR_MS, DAY_MS] = [3_600_000, 86_400_000]

interface PartitionProgress {
  readonly place: TopicPartition
  readonly position: number
  /** The watermark that the partition's newest time would allow. */
  readonly allowsMs: number
}

export interface WatermarkFacts {
  readonly nowMs: number
  readonly wallMs: number
  readonly watermarkMs: number
  readonly latenessMs: number
  readonly partitions: readonly PartitionProgress[]
  /** An input that is written by a query that is paused, failed or behind. */
  readonly lateUpstream: string | undefined
  /** Without state, no result waits for the watermark. */
  readonly hasState: boolean
}

export interface Stuck {
  readonly watermarkStuckSeconds: number
  readonly watermarkStuckBy?: string
}

/** Measures for how long a stream's watermark has not followed its input. Input that is silent as a whole is no fault. */
export class StuckWatch {
  /** The watermark that the foremost partition allowed at `sinceMs`. */
  #target: { readonly watermarkMs: number; readonly sinceMs: number } | undefined
  /** When input first arrived without moving the watermark, and when it last did. */
  #unmoved: { readonly sinceMs: number; readonly untilMs: number } | undefined
  #last: { readonly watermarkMs: number; readonly positions: number } | undefined
  /** A restart does not end the wait. */
  readonly #savedMs: number

  constructor(savedSeconds = 0) {
    this.#savedMs = savedSeconds * 1000
  }

  update(facts: WatermarkFacts): Stuck {
    const { nowMs, watermarkMs, partitions, lateUpstream } = facts
    const foremostMs = partitions.reduce((most, { allowsMs }) => Math.max(most, allowsMs), -Infinity)
    const positions = partitions.reduce((sum, { position }) => sum + position, 0)
    const sinceMs = this.#last === undefined ? nowMs - this.#savedMs : nowMs
    const last = this.#last ?? { watermarkMs, positions }
    this.#last = { watermarkMs, positions }
    if (this.#target === undefined || watermarkMs >= this.#target.watermarkMs)
      this.#target = foremostMs > watermarkMs ? { watermarkMs: foremostMs, sinceMs } : undefined
    const isFed = positions > last.positions && !isCurrentDate(foremostMs + facts.latenessMs, facts.wallMs)
    if (watermarkMs > last.watermarkMs) this.#unmoved = undefined
    else if (isFed || lateUpstream !== undefined)
      this.#unmoved = { sinceMs: this.#unmoved?.sinceMs ?? sinceMs, untilMs: nowMs }
    const heldMs = nowMs - (this.#target?.sinceMs ?? nowMs)
    const stuckMs = Math.max(heldMs, this.#unmoved === undefined ? 0 : this.#unmoved.untilMs - this.#unmoved.sinceMs)
    if (!facts.hasState || stuckMs < USUAL_WAIT_MS) return { watermarkStuckSeconds: 0 }
    return {
      watermarkStuckSeconds: Math.floor(stuckMs / 1000),
      watermarkStuckBy: causeOf(facts, heldMs >= USUAL_WAIT_MS)
    }
  }
}

/** An event time that is cut to the day or the hour rightly stands still while records arrive. */
const isCurrentDate = (timeMs: number, wallMs: number): boolean =>
  timeMs % HOUR_MS === 0 && wallMs - timeMs < 2 * DAY_MS

function causeOf({ watermarkMs, partitions, lateUpstream }: WatermarkFacts, isHeld: boolean): string {
  if (lateUpstream !== undefined) return `the query ${lateUpstream}, which writes its input, is not up to date`
  if (!isHeld) return 'records arrive, but their event times stand still or lie in the future'
  // Partitions that are further behind than the watermark are idle, and do not count.
  const distanceOf = ({ allowsMs }: PartitionProgress): number =>
    allowsMs === watermarkMs ? 0 : Math.abs(allowsMs - watermarkMs)
  const slowest = partitions.reduce((best, other) => (distanceOf(other) < distanceOf(best) ? other : best))
  return `partition ${partitionText(slowest.place)} is silent, or its event times are behind those of the others`
}
