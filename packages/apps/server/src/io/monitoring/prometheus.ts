import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import { type Clock, entryOf, type MetricDefinition, type Metrics } from '@gregor/base'
import * as prometheus from 'prom-client'
import { MetricFamily } from '../../metrics/metric-family.ts'

export interface PrometheusMetrics extends Metrics {
  scrape(): Promise<{ readonly text: string; readonly contentType: string }>
  readonly family: (definition: MetricDefinition) => MetricFamily
  /** Refreshes the gauges as a scrape would, unless they were already refreshed in the last `freshMs`. */
  readonly collect: (freshMs: number) => void
  /** The monotonic time of the last refresh. */
  readonly collectedMs: () => number
}

/** The approximate number of series to format before yielding, so that the event loop can serve requests. */
const SERIES_PER_YIELD = 500

/**
 * The sampling interval for `nodejs_eventloop_lag_*`, in ms. The default of 10 would constantly wake an idle broker.
 * The broker's own delay histogram samples more often, but only when the process is awake anyway.
 */
const LOOP_SAMPLE_MS = 1_000

export interface PrometheusMetricsOptions {
  readonly tables: readonly Readonly<Record<string, MetricDefinition>>[]
  readonly clock: Clock
  /** Whether to include the Node process metrics. Once started, they are collected until the process exits. */
  readonly ofProcess: boolean
}

/**
 * All metrics in `tables` exist from startup, so that dashboards can find every series. prom-client provides the Node
 * process metrics. The broker's own series use `MetricFamily` instead, because prom-client looks up the labels on every
 * increment and reformats them on every scrape.
 */
export function createPrometheusMetrics({ tables, clock, ofProcess }: PrometheusMetricsOptions): PrometheusMetrics {
  const registry = new prometheus.Registry()
  if (ofProcess) prometheus.collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_SAMPLE_MS })
  const collectors: (() => void)[] = []
  const families = new Map<string, MetricFamily>()
  const familyOf = (definition: MetricDefinition): MetricFamily => {
    return entryOf(families, definition.name, () => new MetricFamily(definition))
  }
  for (const definition of tables.flatMap((table) => Object.values(table))) familyOf(definition)
  const declared = new Set(families.keys())
  let collectedMs = Number.NEGATIVE_INFINITY
  const collect = (freshMs: number): void => {
    if (clock.monotonicMs() - collectedMs < freshMs) return
    collectedMs = clock.monotonicMs()
    for (const collector of collectors) collector()
  }

  return {
    family: familyOf,
    collect,
    collectedMs: () => collectedMs,
    counter: (definition, labels) => familyOf(definition).counter(labels),
    gauge: (definition, labels) => familyOf(definition).gauge(labels),
    histogram: (definition, labels) => familyOf(definition).histogram(labels),
    summary: (definition, labels) => familyOf(definition).summary(labels),
    onScrape: (collector) => void collectors.push(collector),
    remove(definition, labels) {
      const family = familyOf(definition)
      family.remove(labels)
      // A client metric is removed once it has no series. Declared metrics are kept, so that dashboards can find them.
      if (family.size === 0 && !declared.has(definition.name)) families.delete(definition.name)
    },
    async scrape() {
      collect(0)
      const process = await registry.metrics()
      return { text: `${await textOf(families.values(), clock)}${process}`, contentType: registry.contentType }
    }
  }
}

async function textOf(families: Iterable<MetricFamily>, clock: Clock): Promise<string> {
  let text = ''
  let written = 0
  for (const family of families) {
    text += family.text(clock.monotonicMs())
    written += family.size
    if (written < SERIES_PER_YIELD) continue
    written = 0
    await yieldToEventLoop()
  }
  return text
}
