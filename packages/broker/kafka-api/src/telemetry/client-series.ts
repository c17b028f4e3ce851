import type { Counter, Gauge, MetricDefinition, Metrics } from '@gregor/base'
import type { MetricSample } from './otlp.ts'

/** The labels that all of a client's series have in common. */
export interface ClientLabels {
  readonly client_id: string
  readonly client_instance_id: string
  readonly client_software_name: string
  readonly client_software_version: string
}

/** The attributes that become labels (KIP-714, KIP-1076). Other attributes could have unbounded cardinality. */
const attributeLabels = [
  'client_rack',
  'group_id',
  'group_instance_id',
  'group_member_id',
  'transactional_id',
  'node_id',
  'topic',
  'partition',
  'thread_id',
  'process_id',
  'application_id'
] as const
const labelNames = [
  'client_id',
  'client_instance_id',
  'client_software_name',
  'client_software_version',
  ...attributeLabels
] as const

const TEXT_MAX = 200

interface Series {
  readonly family: Family
  readonly labels: Readonly<Record<string, string>>
  readonly counter?: Counter
  readonly gauge?: Gauge
  /** The counter's current value, if the client reports cumulative totals. */
  value: number
}

interface Family {
  readonly definition: MetricDefinition
  seriesCount: number
}

/** The metrics that clients push. They are exported along with the broker's own metrics. */
export class ClientSeries {
  readonly #metrics: Metrics
  readonly #seriesMax: number
  readonly #families = new Map<string, Family>()
  readonly #byInstance = new Map<string, Map<string, Series>>()
  #size = 0
  #dropped = 0

  constructor(metrics: Metrics, seriesMax: number) {
    this.#metrics = metrics
    this.#seriesMax = seriesMax
  }

  get size(): number {
    return this.#size
  }

  /** The number of data points that were dropped because of the series limit or a type conflict with another client. */
  get dropped(): number {
    return this.#dropped
  }

  record(client: ClientLabels, samples: readonly MetricSample[]): void {
    const instanceId = client.client_instance_id
    const known = this.#byInstance.get(instanceId) ?? new Map<string, Series>()
    this.#byInstance.set(instanceId, known)
    for (const sample of samples) {
      const series = this.#seriesOf(known, client, sample)
      if (series === undefined) this.#dropped++
      else take(series, sample)
    }
  }

  forget(instanceId: string): void {
    const known = this.#byInstance.get(instanceId)
    if (known === undefined) return
    this.#byInstance.delete(instanceId)
    for (const { family, labels } of known.values()) {
      this.#metrics.remove(family.definition, labels)
      this.#size--
      if (--family.seriesCount === 0) this.#families.delete(family.definition.name)
    }
  }

  #seriesOf(known: Map<string, Series>, client: ClientLabels, sample: MetricSample): Series | undefined {
    const name = prometheusName(sample)
    const labels = labelsOf(client, sample)
    const key = `${name} ${attributeLabels.map((label) => labels[label] ?? '').join('\u0000')}`
    const found = known.get(key)
    if (found !== undefined) return found
    const family = this.#families.get(name) ?? newFamily(name, sample)
    if (this.#size >= this.#seriesMax || family.definition.type !== sample.type) return undefined
    this.#families.set(name, family)
    family.seriesCount++
    this.#size++
    const { definition } = family
    const instrument =
      sample.type === 'counter'
        ? { counter: this.#metrics.counter(definition, labels) }
        : { gauge: this.#metrics.gauge(definition, labels) }
    const series = { family, labels, ...instrument, value: 0 }
    known.set(key, series)
    return series
  }
}

function newFamily(name: string, { type, help, name: reported }: MetricSample): Family {
  const text = `${help === '' ? reported : help} (pushed by clients, KIP-714)`
  return { definition: { name, type, help: text.slice(0, TEXT_MAX), labels: labelNames }, seriesCount: 0 }
}

function take(series: Series, { delta, value }: MetricSample): void {
  const next = delta ? series.value + value : value
  // After a counter reset, the entire new value is the increment.
  series.counter?.inc(next >= series.value ? next - series.value : next)
  series.gauge?.set(next)
  series.value = next
}

/**
 * `org.apache.kafka.producer.record.send.total` becomes `org_apache_kafka_producer_record_send_total`. All other names
 * get a prefix, so that they cannot collide with the broker's own metrics.
 */
function prometheusName({ name, type }: MetricSample): string {
  const plain = name.slice(0, TEXT_MAX).replace(/[^a-zA-Z0-9_]/g, '_')
  const own = plain.startsWith('org_apache_kafka_') ? plain : `client_${plain}`
  return type === 'counter' && !own.endsWith('_total') ? `${own}_total` : own
}

function labelsOf(client: ClientLabels, { attributes }: MetricSample): Readonly<Record<string, string>> {
  const labels: Record<string, string> = {}
  for (const name of labelNames) {
    const value = name in client ? client[name as keyof ClientLabels] : attributes.get(name)
    if (value !== undefined && value !== '') labels[name] = value.slice(0, TEXT_MAX)
  }
  return labels
}
