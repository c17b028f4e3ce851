import { type Counter, groupBy, type MetricDefinition, type Metrics } from '@gregor/base'
import { tierMetrics } from './metric-table.ts'
import type { TierCause, TierReport } from './reports.ts'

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

const CAUSES: readonly TierCause[] = ['unavailable', 'forbidden', 'full', 'no-bucket', 'missing', 'other']

interface Moment {
  readonly cacheBytes: number
  readonly nowMs: number
  /** The maximum number of partitions that get their own metric series. */
  readonly partitionsMax: number
}

type TopicCounters = Readonly<Record<(typeof COUNTERS)[number], Counter>>

/** A topic's metrics exist only while this broker leads at least one of the topic's partitions. */
export class TierMeters {
  readonly fetchRequests: Counter
  readonly #metrics: Metrics
  readonly #topics = new Map<string, TopicCounters>()
  #partitionSeries: readonly { readonly metric: MetricDefinition; readonly labels: Record<string, string> }[] = []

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

  /** Removes the metrics of all other topics. */
  keepOnly(topics: ReadonlySet<string>): void {
    for (const topic of this.#topics.keys()) {
      if (topics.has(topic)) continue
      this.#topics.delete(topic)
      for (const name of [...COUNTERS, ...GAUGE_NAMES, 'behindSeconds' as const])
        this.#metrics.remove(tierMetrics[name], { topic })
    }
  }

  measure(reports: readonly TierReport[], { cacheBytes, nowMs, partitionsMax }: Moment): void {
    const metrics = this.#metrics
    const byTopic = groupBy(reports, ({ topic }) => topic)
    this.keepOnly(new Set(byTopic.keys()))
    for (const [topic, ofTopic] of byTopic) {
      this.of(topic)
      for (const name of GAUGE_NAMES) {
        metrics.gauge(tierMetrics[name], { topic }).set(ofTopic.reduce((sum, report) => sum + GAUGES[name](report), 0))
      }
      const sinceMs = ofTopic.reduce((first, { toUpload }) => Math.min(first, toUpload.sinceMs ?? first), nowMs)
      metrics.gauge(tierMetrics.behindSeconds, { topic }).set((nowMs - sinceMs) / 1000)
    }
    metrics.gauge(tierMetrics.cacheBytes).set(cacheBytes)
    this.#measureProblems(reports)
    this.#measureRetention(reports, partitionsMax)
  }

  #measureProblems(reports: readonly TierReport[]): void {
    const metrics = this.#metrics
    const problems = reports.flatMap((report) => report.problems)
    for (const activity of ['list', 'upload', 'delete', 'read']) {
      const failing = problems.filter((problem) => problem.activity === activity)
      metrics.gauge(tierMetrics.failing, { activity }).set(failing.length)
    }
    for (const cause of CAUSES) {
      const hit = reports.filter((report) => report.problems.some((problem) => problem.cause === cause))
      metrics.gauge(tierMetrics.causes, { cause }).set(hit.length)
    }
  }

  #measureRetention(reports: readonly TierReport[], partitionsMax: number): void {
    for (const { metric, labels } of this.#partitionSeries) this.#metrics.remove(metric, labels)
    const limited = reports.filter(({ retentionUsed: { total, local } }) => (total ?? local) !== undefined)
    const series = limited.slice(0, partitionsMax).flatMap(({ topic, partition, retentionUsed: { total, local } }) => {
      const labels = { topic, partition: String(partition) }
      const both = [
        { metric: tierMetrics.retentionPercent, labels, part: total },
        { metric: tierMetrics.localRetentionPercent, labels, part: local }
      ]
      return both.filter(({ part }) => part !== undefined)
    })
    for (const { metric, labels, part } of series) this.#metrics.gauge(metric, labels).set(Math.floor(100 * part!))
    this.#partitionSeries = series
  }
}
