import { setImmediate as yieldToEventLoop } from 'node:timers/promises'
import type { Clock, MetricDefinition, Metrics } from '@gregor/base'
import * as prometheus from 'prom-client'
import { MetricFamily } from '../metrics/metric-family.ts'

/** The metrics of a process, and their text for a scrape. */
export interface PrometheusMetrics extends Metrics {
  /** The exposition text and its content type. */
  scrape(): Promise<{ readonly text: string; readonly contentType: string }>
  /** For reading single values. */
  readonly family: (definition: MetricDefinition) => MetricFamily
  /** Brings the gauges up to date as a scrape does, unless they are younger than `freshMs`. */
  readonly collect: (freshMs: number) => void
  /** When that was last done, by the monotonic clock. */
  readonly collectedMs: () => number
}

/** About how many series are written in one turn of the event loop; requests are served in between. */
const SERIES_PER_YIELD = 500

/**
 * How often the event loop's lag is sampled for `nodejs_eventloop_lag_*`, in ms. The default of 10 would wake up an idle broker
 * all the time. The broker's own histogram of delays samples more often, when the process is awake anyway.
 */
const LOOP_SAMPLE_MS = 1_000

export interface PrometheusMetricsOptions {
  readonly tables: readonly Readonly<Record<string, MetricDefinition>>[]
  readonly clock: Clock
  /** Whether to add the metrics of the Node process, which are measured until it ends. */
  readonly ofProcess: boolean
}

/**
 * All definitions of `tables` exist from the start, so that dashboards find every series. prom-client provides the metrics of
 * the Node process. `MetricFamily` provides the broker's own series, because prom-client looks up the labels of a series at
 * each increment and formats them again for each scrape.
 */
export function createPrometheusMetrics({ tables, clock, ofProcess }: PrometheusMetricsOptions): PrometheusMetrics {
  const registry = new prometheus.Registry()
  if (ofProcess) prometheus.collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision: LOOP_SAMPLE_MS })
  const collectors: (() => void)[] = []
  const families = new Map<string, MetricFamily>()
  const familyOf = (definition: MetricDefinition): MetricFamily => {
    let family = families.get(definition.name)
    if (family === undefined) {
      family = new MetricFamily(definition)
      families.set(definition.name, family)
    }
    return family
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
      // Metrics of clients come and go; those of the tables stay, so that dashboards find them.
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
