import type { TopicId } from '@gregor/base'
import type { StoredRecoveryPoint } from '@gregor/metadata'
import type { PartitionReport } from '../../reports.ts'

export interface TopicProgress {
  readonly topicId: TopicId
  readonly partitions: number
  readonly stored: StoredRecoveryPoint | undefined
  readonly reports: readonly Pick<PartitionReport, 'recoveryPointMs' | 'isRecoveryPointStored'>[]
}

/** Another broker compares the stored time with its own clock, which may be behind. */
const CLOCK_MARGIN_MS = 1000
const STORE_INTERVAL_MS = 30_000
/** A topic that is this far behind may have lost its source, so its exact recovery point is stored immediately. */
const STALLED_MS = 4000
/** A time may be rounded down when it is stored, but always by less than this amount. */
const IMPROVEMENT_MS_MIN = 2000

/** Decides when the recovery points of one link are written to the metadata. */
export class StoredPoints {
  /** The newest recovery points, which may not be stored yet. */
  #known = new Map<TopicId, StoredRecoveryPoint>()

  /**
   * `askedMs` is the wall time before the reports were requested. Returns all recovery points if it is time to store
   * them.
   */
  update(topics: readonly TopicProgress[], askedMs: number): StoredRecoveryPoint[] | undefined {
    const known = new Map<TopicId, StoredRecoveryPoint>()
    let isDue = false
    for (const topic of topics) {
      const { topicId, stored } = topic
      const point = this.#pointOf(topic, askedMs)
      if (point !== undefined) known.set(topicId, point)
      if (point === undefined || stored === undefined) isDue ||= point !== stored
      else {
        const wantedMs = askedMs - point.atMs > STALLED_MS ? IMPROVEMENT_MS_MIN : STORE_INTERVAL_MS
        isDue ||= point.atMs - stored.atMs > wantedMs || point.partitions !== stored.partitions
      }
    }
    this.#known = known
    return isDue ? [...known.values()] : undefined
  }

  #pointOf({ topicId, partitions, stored, reports }: TopicProgress, askedMs: number): StoredRecoveryPoint | undefined {
    // If a leader reports no recovery point at all, its partition is either new or being copied again.
    if (reports.some(({ recoveryPointMs }) => recoveryPointMs === undefined)) return undefined
    const measured = reports.filter(({ isRecoveryPointStored }) => isRecoveryPointStored !== true)
    if (measured.length === partitions) {
      const worstMs = measured.reduce((worst, { recoveryPointMs }) => Math.max(worst, recoveryPointMs!), 0)
      return { topicId, partitions, atMs: askedMs - worstMs - CLOCK_MARGIN_MS }
    }
    const known = this.#known.get(topicId)
    return stored !== undefined && known !== undefined && known.atMs > stored.atMs ? known : stored
  }
}
