import type { Counter, Gauge, Histogram, MetricDefinition, Summary } from '@gregor/base'
import { RecentQuantiles } from './recent-quantiles.ts'

export type Labels = Readonly<Record<string, string>>

interface Series {
  /** For a histogram or summary, this is the number of observations. */
  readonly value: number
  /** Returns the lines of the series in Prometheus text format, one for each header in the metric family. */
  lines(nowMs: number): readonly string[]
}

/**
 * Returns the HELP and TYPE headers of a metric. As with Kafka's JMX exporter rules, a summary is exported as two
 * counters and a gauge with a quantile label. For a real summary, Prometheus would normalize the quantile labels
 * ("0.50" to "0.5"), and Kafka dashboards would not find them.
 */
function headsOf({ name, type, help }: MetricDefinition): readonly string[] {
  const text = help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')
  const head = (suffix: string, as: string): string =>
    `# HELP ${name}${suffix} ${text}\n# TYPE ${name}${suffix} ${as}\n`
  return type === 'summary' ? [head('', 'gauge'), head('_sum', 'counter'), head('_count', 'counter')] : [head('', type)]
}

/**
 * One metric with all its series. Each instrument is bound to its series, so an increment is a single addition. The
 * constant part of each line is formatted once, so that scraping thousands of series does not block the event loop.
 */
export class MetricFamily {
  readonly definition: MetricDefinition
  readonly #heads: readonly string[]
  readonly #series = new Map<string, Series>()

  constructor(definition: MetricDefinition) {
    this.definition = definition
    this.#heads = headsOf(definition)
    // Create the series now, so that dashboards find it before its first change.
    if (definition.labels === undefined) this.#of({})
  }

  get size(): number {
    return this.#series.size
  }

  counter(labels: Labels = {}): Counter {
    return this.#of(labels) as Series & Counter
  }

  gauge(labels: Labels = {}): Gauge {
    return this.#of(labels) as Series & Gauge
  }

  histogram(labels: Labels = {}): Histogram {
    return this.#of(labels) as Series & Histogram
  }

  summary(labels: Labels = {}): Summary {
    return this.#of(labels) as Series & Summary
  }

  remove(labels: Labels): void {
    this.#series.delete(this.#keyOf(labels))
  }

  /** Returns undefined if the series does not exist. Reading never creates a series. */
  value(labels: Labels = {}): number | undefined {
    return this.#series.get(this.#keyOf(labels))?.value
  }

  values(): [label: string, value: number][] {
    return Array.from(this.#series, ([label, { value }]) => [label, value])
  }

  /** Returns all series. Their label values are in the order given by the metric definition. */
  series(): [labels: string[], value: number][] {
    return Array.from(this.#series, ([key, { value }]) => [key.split('\u0000'), value])
  }

  /** Counts the observations above `bound`, which must be a bucket boundary. The histogram must have no labels. */
  countAbove(bound: number): number {
    return (this.#of({}) as HistogramSeries).countAbove(bound)
  }

  /** Returns a quantile of a summary's recent values, or 0 if there are none. */
  quantile(labels: Labels, part: number, nowMs: number): number {
    return (this.#series.get(this.#keyOf(labels)) as SummarySeries | undefined)?.quantile(part, nowMs) ?? 0
  }

  text(nowMs: number): string {
    const texts = [...this.#heads]
    for (const series of this.#series.values())
      for (const [under, lines] of series.lines(nowMs).entries()) texts[under] += lines
    return texts.join('')
  }

  #of(labels: Labels): Series {
    const key = this.#keyOf(labels)
    const known = this.#series.get(key)
    if (known !== undefined) return known
    const series = createSeries(this.definition, labels)
    this.#series.set(key, series)
    return series
  }

  /** Missing labels are omitted, so a metric can have a series for the total as well as one per topic, as in Kafka. */
  #keyOf(labels: Labels): string {
    return (this.definition.labels ?? []).map((name) => labels[name] ?? '').join('\u0000')
  }
}

function createSeries(definition: MetricDefinition, labels: Labels): Series {
  const { name } = definition
  switch (definition.type) {
    case 'counter':
      return new CounterSeries(name, labels)
    case 'gauge':
      return new GaugeSeries(name, labels)
    case 'histogram':
      return new HistogramSeries(name, labels, definition.buckets ?? [])
    case 'summary':
      return new SummarySeries(name, labels)
  }
}

function lineHead(name: string, labels: Labels): string {
  const inner = Object.entries(labels).map(([label, value]) => `${label}="${escaped(value)}"`)
  return inner.length === 0 ? `${name} ` : `${name}{${inner.join(',')}} `
}

function escaped(value: string): string {
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
}

/** A series with one line of output. The prefix is formatted lazily, since new topics can add thousands of series. */
class SingleLineSeries {
  readonly #name: string
  readonly #labels: Labels
  #head: string | undefined

  constructor(name: string, labels: Labels) {
    this.#name = name
    this.#labels = labels
  }

  protected line(value: number): string {
    return `${(this.#head ??= lineHead(this.#name, this.#labels))}${value}\n`
  }
}

class CounterSeries extends SingleLineSeries implements Series, Counter {
  value = 0

  inc(by = 1): void {
    this.value += by
  }

  lines(): readonly string[] {
    return [this.line(this.value)]
  }
}

class GaugeSeries extends SingleLineSeries implements Series, Gauge {
  value = 0

  set(value: number): void {
    this.value = value
  }

  lines(): readonly string[] {
    return [this.line(Number.isFinite(this.value) ? this.value : Number.NaN)]
  }
}

class HistogramSeries implements Series, Histogram {
  readonly #bounds: readonly number[]
  readonly #heads: readonly string[]
  readonly #sumHead: string
  readonly #countHead: string
  /** The non-cumulative count of each bucket. The last bucket has no upper bound. */
  readonly #counts: number[]
  #sum = 0

  constructor(name: string, labels: Labels, bounds: readonly number[]) {
    this.#bounds = bounds
    this.#heads = [...bounds.map(String), '+Inf'].map((le) => lineHead(`${name}_bucket`, { ...labels, le }))
    this.#sumHead = lineHead(`${name}_sum`, labels)
    this.#countHead = lineHead(`${name}_count`, labels)
    this.#counts = this.#heads.map(() => 0)
  }

  get value(): number {
    return this.countAbove(Number.NEGATIVE_INFINITY)
  }

  countAbove(bound: number): number {
    return this.#counts.reduce(
      (sum, count, index) => ((this.#bounds[index] ?? Infinity) > bound ? sum + count : sum),
      0
    )
  }

  observe(value: number): void {
    let index = 0
    while (index < this.#bounds.length && value > this.#bounds[index]!) index++
    this.#counts[index]!++
    this.#sum += value
  }

  lines(): readonly string[] {
    let count = 0
    let text = ''
    for (const [index, head] of this.#heads.entries()) {
      count += this.#counts[index]!
      text += `${head}${count}\n`
    }
    return [`${text}${this.#sumHead}${this.#sum}\n${this.#countHead}${count}\n`]
  }
}

/** The quantiles that Kafka's JMX exporter rules use. */
const QUANTILES = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999'] as const
const PARTS = QUANTILES.map(Number)

class SummarySeries implements Series, Summary {
  readonly #heads: readonly string[]
  readonly #sumHead: string
  readonly #countHead: string
  readonly #quantiles = new RecentQuantiles()
  #sum = 0
  #count = 0

  constructor(name: string, labels: Labels) {
    this.#heads = QUANTILES.map((quantile) => lineHead(name, { ...labels, quantile }))
    this.#sumHead = lineHead(`${name}_sum`, labels)
    this.#countHead = lineHead(`${name}_count`, labels)
  }

  get value(): number {
    return this.#count
  }

  quantile(part: number, nowMs: number): number {
    return this.#quantiles.read([part], nowMs)[0]!
  }

  observe(value: number): void {
    this.#quantiles.observe(value)
    this.#sum += value
    this.#count++
  }

  lines(nowMs: number): readonly string[] {
    const values = this.#quantiles.read(PARTS, nowMs)
    const quantiles = this.#heads.map((head, index) => `${head}${values[index]!}\n`)
    return [quantiles.join(''), `${this.#sumHead}${this.#sum}\n`, `${this.#countHead}${this.#count}\n`]
  }
}
