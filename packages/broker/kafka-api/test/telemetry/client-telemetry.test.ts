import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { noMetrics, ZERO_TOPIC_ID, type Counter, type Gauge, type MetricDefinition, type Metrics } from '@gregor/base'
import { ConfigResourceType, defaultBrokerConfig, type BrokerConfigValues } from '@gregor/config'
import { compress, CompressionCodec, ErrorCode, prepareZstd } from '@gregor/protocol'
import type { PushTelemetryRequest } from '@gregor/protocol/messages/push-telemetry'
import type { RequestContext } from '../../src/requests/request-context.ts'
import { ClientSoftwareNames } from '../../src/telemetry/client-software.ts'
import { ClientTelemetry } from '../../src/telemetry/client-telemetry.ts'
import { FakeCluster } from '../support/fake-cluster.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { metricsData, type Told } from '../support/otlp-messages.ts'
import { RecordingLogger } from '../support/recording-logger.ts'

/** Collects metric series and their values. Each series is written as "name{label=value}". */
class SeriesMetrics {
  readonly values = new Map<string, number>()
  readonly #collectors: (() => void)[] = []
  readonly port: Metrics = {
    ...noMetrics,
    counter: (definition, labels): Counter => ({
      inc: (by = 1) => this.#change(definition, labels, (now) => now + by)
    }),
    gauge: (definition, labels): Gauge => ({ set: (value) => this.#change(definition, labels, () => value) }),
    remove: (definition, labels) => void this.values.delete(nameOf(definition, labels)),
    onScrape: (collect) => void this.#collectors.push(collect)
  }

  scrape(): void {
    for (const collect of this.#collectors) collect()
  }

  /** Returns the client metric series, omitting the labels that all of them have in common. */
  ofClients(): Record<string, number> {
    const found = [...this.values].filter(([name]) => !name.startsWith('gregor_'))
    return Object.fromEntries(
      found.map(([name, value]) => [name.replace(/client_(id|instance_id|software_\w+)=[^,}]*,?/g, ''), value])
    )
  }

  #change(
    definition: MetricDefinition,
    labels: Readonly<Record<string, string>> = {},
    next: (now: number) => number
  ): void {
    const name = nameOf(definition, labels)
    this.values.set(name, next(this.values.get(name) ?? 0))
  }
}

function nameOf({ name }: MetricDefinition, labels: Readonly<Record<string, string>>): string {
  return `${name}{${Object.entries(labels)
    .map(([label, value]) => `${label}=${value}`)
    .join()}}`
}

const connection = {
  id: 1,
  listener: 'PLAINTEXT',
  remoteAddress: '10.0.0.9',
  remotePort: 5,
  principal: 'User:ANONYMOUS'
}
const context: RequestContext = {
  connection,
  apiVersion: 0,
  correlationId: 1,
  clientId: 'shop',
  onGone: () => () => {},
  memory: undefined
}

const time = new ManualTime()
let clients = 0
let metrics: SeriesMetrics
let cluster: FakeCluster
let telemetry: ClientTelemetry

function start(settings: Partial<BrokerConfigValues> = {}): void {
  metrics = new SeriesMetrics()
  cluster = new FakeCluster()
  const software = new ClientSoftwareNames()
  software.set(connection, { name: 'apache-kafka-java', version: '4.3.1' })
  const random = { int: () => 0, bytes: (count: number) => Buffer.alloc(count, ++clients) }
  const ports = { metadata: cluster, metrics: metrics.port, clock: time, random, logger: new RecordingLogger() }
  telemetry = new ClientTelemetry({ ...ports, software, settings: { ...defaultBrokerConfig, ...settings } })
}
beforeAll(prepareZstd)
beforeEach(() => start())

function subscribe(values: Readonly<Record<string, string>>, name = 'all'): void {
  for (const [key, value] of Object.entries(values)) {
    cluster.replay([{ type: 'config', resourceType: ConfigResourceType.clientMetrics, resourceName: name, key, value }])
  }
}

const ask = (clientInstanceId: string = ZERO_TOPIC_ID) => telemetry.subscription({ clientInstanceId }, context)

/** Creates a client that has requested its subscription. Returns a helper for pushing metrics. */
function client() {
  const { clientInstanceId, subscriptionId } = ask()
  const push = (told: readonly Told[], more?: Partial<PushTelemetryRequest>): string => {
    const metricsBytes = metricsData(told)
    const request = { clientInstanceId, subscriptionId, terminating: false, compressionType: 0, metrics: metricsBytes }
    const code = telemetry.push({ ...request, ...more }, context)
    return Object.entries(ErrorCode).find(([, value]) => value === code)![0]
  }
  return Object.assign(push, { instanceId: clientInstanceId })
}

const sent: Told = { name: 'org.apache.kafka.producer.record.send.total', kind: 'sum', value: 5 }
const rate: Told = {
  name: 'org.apache.kafka.producer.record.send.rate',
  kind: 'gauge',
  value: 0.5,
  attributes: { node_id: '1' }
}

describe('GetTelemetrySubscriptions', () => {
  test('assigns an id and an interval, but does not request any metrics if there is no subscription', () => {
    const response = ask()
    expect(response).toMatchObject({
      errorCode: 0,
      pushIntervalMs: 300_000,
      requestedMetrics: [],
      deltaTemporality: true
    })
    expect(response.acceptedCompressionTypes).toEqual([4, 3, 1, 2])
    expect(response.clientInstanceId).not.toBe(ZERO_TOPIC_ID)
  })

  test('requests the metrics of all matching subscriptions, at the shortest interval', () => {
    subscribe({ metrics: 'org.apache.kafka.producer.', 'interval.ms': '60000' }, 'producers')
    subscribe({ metrics: 'org.apache.kafka.consumer.', 'interval.ms': '1000', match: 'client_id=shop' }, 'shop')
    subscribe({ metrics: '*', match: 'client_software_name=librdkafka' }, 'others')
    const { requestedMetrics, pushIntervalMs, subscriptionId } = ask()
    expect(requestedMetrics).toEqual(['org.apache.kafka.consumer.', 'org.apache.kafka.producer.'])
    expect(pushIntervalMs).toBe(1000)
    subscribe({ metrics: '*' }, 'shop')
    expect(ask()).toMatchObject({ requestedMetrics: ['*'] })
    expect(ask().subscriptionId).not.toBe(subscriptionId)
  })
})

describe('pushed client data', () => {
  beforeEach(() => subscribe({ metrics: '*', 'interval.ms': '1000' }))

  test("is exported with the client's labels, and counters are accumulated", () => {
    const push = client()
    expect(push([sent, rate])).toBe('NONE')
    expect([...metrics.values.keys()].filter((name) => name.includes('send_total'))).toEqual([
      expect.stringMatching(
        /^org_apache_kafka_producer_record_send_total\{client_id=shop,client_instance_id=.{22},client_software_name=apache-kafka-java,client_software_version=4.3.1\}$/
      )
    ])
    time.advance(1000)
    const ofStart: Told = { name: 'started', kind: 'sum', value: 7, delta: false, whole: true }
    expect(push([sent, { ...rate, value: 2 }, ofStart])).toBe('NONE')
    time.advance(1000)
    expect(push([{ ...ofStart, value: 9 }])).toBe('NONE')
    expect(metrics.ofClients()).toEqual({
      'org_apache_kafka_producer_record_send_total{}': 10,
      'org_apache_kafka_producer_record_send_rate{node_id=1}': 2,
      'client_started_total{}': 9
    })
  })

  test.each(Object.entries(CompressionCodec))(
    'a telemetry push is accepted when it is compressed with %s',
    (_, codec) => {
      expect(client()([], { metrics: compress(codec, metricsData([sent])), compressionType: codec })).toBe('NONE')
      expect(metrics.ofClients()).toEqual({ 'org_apache_kafka_producer_record_send_total{}': 5 })
    }
  )

  test('a telemetry push is rejected if it arrives before the push interval has elapsed, unless the client is terminating', () => {
    const push = client()
    expect(push([sent])).toBe('NONE')
    time.advance(999)
    expect(push([sent])).toBe('THROTTLING_QUOTA_EXCEEDED')
    expect(push([sent], { terminating: true })).toBe('NONE')
    time.advance(1000)
    expect(push([sent])).toBe('INVALID_REQUEST')
  })

  test('is rejected from the time the subscription changes until the client resubscribes', () => {
    const push = client()
    expect(push([sent])).toBe('NONE')
    subscribe({ metrics: 'org.apache.kafka.consumer.' })
    expect(push([sent])).toBe('UNKNOWN_SUBSCRIPTION_ID')
    expect(ask(push.instanceId).errorCode).toBe(ErrorCode.NONE)
    expect(ask(push.instanceId).errorCode).toBe(ErrorCode.THROTTLING_QUOTA_EXCEEDED)
  })

  test('telemetry.max.bytes: a push is rejected if either its compressed size or its decompressed size exceeds the limit', () => {
    start({ 'telemetry.max.bytes': 1000 })
    subscribe({ metrics: '*' })
    expect(client()([], { metrics: Buffer.alloc(1001) })).toBe('TELEMETRY_TOO_LARGE')
    const bomb = compress(CompressionCodec.GZIP, Buffer.alloc(100_000))
    expect(bomb.length).toBeLessThan(1000)
    expect(client()([], { metrics: bomb, compressionType: CompressionCodec.GZIP })).toBe('TELEMETRY_TOO_LARGE')
    expect(ask().telemetryMaxBytes).toBe(1000)
  })

  test('a malformed telemetry push is rejected', () => {
    expect(client()([], { metrics: Buffer.from('rubbish') })).toBe('INVALID_RECORD')
    expect(client()([], { compressionType: 9 })).toBe('UNSUPPORTED_COMPRESSION_TYPE')
    expect(client()([], { clientInstanceId: ZERO_TOPIC_ID })).toBe('INVALID_REQUEST')
  })

  test('metrics.client.series.max: series above the limit are dropped and counted', () => {
    start({ 'metrics.client.series.max': 2 })
    subscribe({ metrics: '*' })
    expect(client()(['a', 'b', 'c', 'd'].map((name) => ({ ...rate, name })))).toBe('NONE')
    expect(Object.keys(metrics.ofClients())).toHaveLength(2)
    metrics.scrape()
    expect(metrics.values.get('gregor_telemetry_dropped_total{}')).toBe(2)
  })

  test('is removed once the client has been gone for a while', () => {
    client()([sent, rate])
    time.advance(59_000)
    metrics.scrape()
    expect(metrics.values.get('gregor_telemetry_clients{}')).toBe(1)
    time.advance(1000)
    metrics.scrape()
    expect(metrics.ofClients()).toEqual({})
    expect(metrics.values.get('gregor_telemetry_series{}')).toBe(0)
  })
})
