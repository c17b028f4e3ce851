import { type Counter, groupBy, type Metrics } from '@gregor/base'
import { tierMetrics } from './metric-table.ts'
import type { TierReport } from './reports.ts'

const COUNTERS = [
  'copyBytes',
  'copyRequests',
  'copyErrors',
  'fetchBytes',
  'fetchErrors',
  'deleteRequests',
  'deleteErrors'
] as const
const GAUGES = {
  copyLagBytes: ({ toUpload }) => toUpload.bytes,
  copyLagSegments: ({ toUpload }) => toUpload.segments,
  deleteLagBytes: ({ toDelete }) => toDelete.bytes,
  deleteLagSegments: ({ toDelete }) => toDelete.segments,
  sizeBytes: ({ remote }) => remote?.bytes ?? 0,
  objects: ({ remote }) => remote?.objects ?? 0
} satisfies Record<string, (report: TierReport) => number>
const GAUGE_NAMES = Object.keys(GAUGES) as (keyof typeof GAUGES)[]

type TopicCounters = Readonly<Record<(typeof COUNTERS)[number], Counter>>

/** A topic has series while this broker leads one of its partitions. */
export class TierMeters {
  readonly fetchRequests: Counter
  readonly #metrics: Metrics
  readonly #topics = new Map<string, TopicCounters>()

  constructor(metrics: Metrics) {
    this.#metrics = metrics
    this.fetchRequests = metrics.counter(tierMetrics.fetchRequests)
  }

  of(topic: string): TopicCounters {
    const counters =
      this.#topics.get(topic) ??
      (Object.fromEntries(
        COUNTERS.map((name) => [name, this.#metrics.counter(tierMetrics[name], { topic })])
      ) as TopicCounters)
    this.#topics.set(topic, counters)
    return counters
  }

  /** Sets the gauges. */
  measure(reports: readonly TierReport[], cacheBytes: number): void {
    const metrics = this.#metrics
    const byTopic = groupBy(reports, ({ topic }) => topic)
    for (const topic of this.#topics.keys()) {
      if (byTopic.has(topic)) continue
      this.#topics.delete(topic)
      for (const name of [...COUNTERS, ...GAUGE_NAMES]) metrics.remove(tierMetrics[name], { topic })
    }
    for (const [topic, ofTopic] of byTopic) {
      this.of(topic)
      for (const name of GAUGE_NAMES) {
        metrics.gauge(tierMetrics[name], { topic }).set(ofTopic.reduce((sum, report) => sum + GAUGES[name](report), 0))
      }
    }
    const problems = reports.flatMap((report) => report.problems)
    for (const activity of ['list', 'upload', 'delete', 'read']) {
      metrics
        .gauge(tierMetrics.failing, { activity })
        .set(problems.filter((problem) => problem.activity === activity).length)
    }
    metrics.gauge(tierMetrics.cacheBytes).set(cacheBytes)
  }
}
