/**
 * Each package declares its metrics in one table (`defineMetrics`). The server exports all tables, and
 * `docs/reference/metrics.md` is generated from them. Only drivers record metrics. Core logic never does.
 */
export interface MetricDefinition {
  readonly name: string
  readonly type: 'counter' | 'gauge' | 'histogram' | 'summary'
  readonly help: string
  readonly labels?: readonly string[]
  /** The upper bounds of a histogram's buckets, in ascending order. */
  readonly buckets?: readonly number[]
}

export interface Counter {
  inc(by?: number): void
}
export interface Gauge {
  set(value: number): void
}
export interface Histogram {
  observe(value: number): void
}
/** Reports the quantiles of recent values, like Kafka's histograms. Also reports the count and sum of all values. */
export interface Summary {
  observe(value: number): void
}

/** A metrics registry. Lookups are too slow for hot paths, so look up an instrument once per label set and keep it. */
export interface Metrics {
  counter(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Counter
  gauge(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Gauge
  histogram(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Histogram
  summary(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Summary
  /** Calls `collect` before each scrape. Use it for gauges that are cheaper to compute than to keep up to date. */
  onScrape(collect: () => void): void
  /** Removes the series for a label set. Call this when the thing being measured no longer exists. */
  remove(definition: MetricDefinition, labels: Readonly<Record<string, string>>): void
}

/** Declares a table of metrics. Code refers to a metric by its key. Prometheus uses the metric's name. */
export function defineMetrics<const Table extends Readonly<Record<string, MetricDefinition>>>(table: Table): Table {
  return table
}

const nothing = { inc: () => {}, set: () => {}, observe: () => {} }
/** A no-op implementation for tests and tools. */
export const noMetrics: Metrics = {
  counter: () => nothing,
  gauge: () => nothing,
  histogram: () => nothing,
  summary: () => nothing,
  onScrape: () => {},
  remove: () => {}
}
