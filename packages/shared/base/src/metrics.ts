/**
 * Metrics: each package declares its own in one table (`defineMetrics`). The server exports all tables, and
 * `docs/reference/metrics.md` is generated from them. Drivers record metrics, cores do not.
 */
export interface MetricDefinition {
  readonly name: string
  readonly type: 'counter' | 'gauge' | 'histogram' | 'summary'
  readonly help: string
  readonly labels?: readonly string[]
  /** Upper bounds of a histogram, ascending. */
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
/** Quantiles of recent values, and the total count and sum, like Kafka's own histograms. */
export interface Summary {
  observe(value: number): void
}

/** Where drivers record. Get an instrument once for each label set and keep it: look-ups are too slow for hot paths. */
export interface Metrics {
  counter(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Counter
  gauge(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Gauge
  histogram(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Histogram
  summary(definition: MetricDefinition, labels?: Readonly<Record<string, string>>): Summary
  /** Registers `collect` to be called before each scrape, for gauges that are cheaper to compute than to update. */
  onScrape(collect: () => void): void
  /** Removes the series of a label set, when what it describes no longer exists. */
  remove(definition: MetricDefinition, labels: Readonly<Record<string, string>>): void
}

/** Declares a table of metrics: the keys are used in code, the names by Prometheus. */
export function defineMetrics<const Table extends Readonly<Record<string, MetricDefinition>>>(table: Table): Table {
  return table
}

const nothing = { inc: () => {}, set: () => {}, observe: () => {} }
/** Metrics without effect, for tests and tools. */
export const noMetrics: Metrics = {
  counter: () => nothing,
  gauge: () => nothing,
  histogram: () => nothing,
  summary: () => nothing,
  onScrape: () => {},
  remove: () => {}
}
