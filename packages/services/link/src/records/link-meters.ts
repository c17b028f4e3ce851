import type { Counter, Metrics } from '@gregor/base'
import { isOrphan, type Mirror } from '@gregor/metadata'
import { linkMetrics } from '../metric-table.ts'
import { lagOf } from './core/lag.ts'
import type { PartitionCopy } from './core/partition-copy.ts'

const STATES = ['copying', 'paused', 'stopped', 'source-deleted', 'promoting', 'closing'] as const

interface MeasuredPartition {
  readonly state: string
  readonly mirror: Mirror
  readonly copy: PartitionCopy
  readonly committedOffset: number
  readonly ledSinceMs: number
  recoveryMs(): number | undefined
}

/** The metrics of one link. */
export class LinkMeters {
  readonly copiedBytes: Counter
  readonly expired: Counter
  readonly diverged: Counter
  readonly #metrics: Metrics
  readonly #link: string

  constructor(metrics: Metrics, link: string) {
    this.#metrics = metrics
    this.#link = link
    this.copiedBytes = metrics.counter(linkMetrics.copiedBytes, { link })
    this.expired = metrics.counter(linkMetrics.lostRecords, { link, reason: 'expired' })
    this.diverged = metrics.counter(linkMetrics.lostRecords, { link, reason: 'diverged' })
    for (const counter of [this.copiedBytes, this.expired, this.diverged]) counter.inc(0)
  }

  collect(partitions: Iterable<MeasuredPartition>, nowMs: number): void {
    const [metrics, link] = [this.#metrics, this.#link]
    const counts = new Map<string, number>()
    let [worstMs, lag, isLagKnown] = [0, 0, true]
    for (const partition of partitions) {
      const { committedOffset, copy, mirror } = partition
      const state = isOrphan(mirror) ? 'source-deleted' : partition.state
      counts.set(state, (counts.get(state) ?? 0) + 1)
      if (isOrphan(mirror)) continue
      const recoveryPointMs = nowMs - (partition.recoveryMs() ?? partition.ledSinceMs)
      const own = lagOf({ sourceEndOffset: copy.sourceEndOffset, committedOffset, recoveryPointMs })
      worstMs = Math.max(worstMs, recoveryPointMs)
      lag += own ?? 0
      isLagKnown &&= own !== undefined
    }
    metrics.gauge(linkMetrics.recoveryPoint, { link }).set(Math.ceil(worstMs) / 1000)
    if (isLagKnown || lag > 0) metrics.gauge(linkMetrics.lag, { link }).set(lag)
    else metrics.remove(linkMetrics.lag, { link })
    for (const state of STATES) metrics.gauge(linkMetrics.partitions, { link, state }).set(counts.get(state) ?? 0)
  }

  remove(): void {
    const [metrics, link] = [this.#metrics, this.#link]
    for (const metric of [linkMetrics.recoveryPoint, linkMetrics.lag, linkMetrics.copiedBytes])
      metrics.remove(metric, { link })
    for (const state of STATES) metrics.remove(linkMetrics.partitions, { link, state })
    for (const reason of ['expired', 'diverged']) metrics.remove(linkMetrics.lostRecords, { link, reason })
  }
}
