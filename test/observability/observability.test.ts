// Runs a real Prometheus server against three brokers, using the config files in deploy/.
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { join } from 'node:path'
import type { Kafka } from 'kafkajs'
import { sql } from '../sql/support/sql.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { activeController, killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { type ForbiddenBucket, startForbiddenBucket } from '../support/servers/forbidden-bucket.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { startLoad, type Load } from '../support/clients/load.ts'
import { type RawClient, rawClient } from '../support/clients/raw-client.ts'
import { runOk } from '../support/run.ts'
import { until } from '../support/until.ts'
import { panelQueries } from './dashboards.ts'
import { type ActiveAlert, deployed, program, startPrometheus, type TestPrometheus } from './prometheus.ts'

const topic = 'watched'
/** These series exist only in clusters with quotas or authentication (see test/cluster/security/tls.test.ts). */
const onlySecured = /gregor_certificate_days_left|failed_authentication|quota_throttle_time/
/** See shared-job.test.ts. */
const onlyOnSharedHosts = /^gregor_host_broker_up$/
/** These series need a connector. slot-runbook.test.ts and table-states.test.ts in test/connect check them. */
const onlyWithPostgres = /gregor_connector_(?:slot_\w+|stopped_tables)/

let bucket: ForbiddenBucket
let cluster: TestCluster
let source: TestCluster
let prometheus: TestPrometheus
let load: Load
let clients: readonly RawClient[] = []
beforeAll(async () => {
  bucket = await startForbiddenBucket()
  cluster = await startTestCluster({
    settings: {
      ...bucket.settings,
      'default.replication.factor': '3',
      'min.insync.replicas': '2',
      'offsets.topic.replication.factor': '3',
      'offsets.topic.num.partitions': '3',
      'transaction.state.log.replication.factor': '3',
      'transaction.state.log.num.partitions': '3',
      'share.coordinator.state.topic.num.partitions': '3',
      'log.dir.reserved.bytes': '1'
    }
  })
  const kafka = kafkaClient(cluster.bootstrap)
  await withAdmin(kafka, async (admin) => {
    await admin.createTopics({ topics: [{ topic, numPartitions: 6, replicationFactor: 3 }] })
    const configEntries = [{ name: 'remote.storage.enable', value: 'true' }]
    await admin.createTopics({ topics: [{ topic: 'tiered', numPartitions: 1, configEntries }] })
  })
  prometheus = await startPrometheus([
    { targets: cluster.layout.brokers.map(({ adminPort }) => `127.0.0.1:${adminPort}`) }
  ])
  load = startLoad(kafka, cluster.layout, topic)
  await oneTransaction(kafka)
  await hangingTransaction(kafka)
  await oneGroup(kafka)
  clients = await Promise.all(cluster.layout.brokers.map(({ kafkaPort }) => rawClient(kafkaPort)))
  await oneQueue()
  await oneLink()
  await sql(cluster, 'CREATE STREAM offsets_seen AS SELECT _offset AS seen FROM tiered')
}, 120_000)
afterAll(async () => {
  for (const client of clients) client.close()
  await load?.stop()
  await prometheus?.dispose()
  await cluster?.dispose()
  await source?.dispose()
  bucket?.close()
}, 60_000)

async function oneTransaction(kafka: Kafka): Promise<void> {
  const producer = kafka.producer({ transactionalId: 'watched', idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic, messages: [{ value: 'all or nothing', partition: 0 }] })
  await transaction.commit()
  await producer.disconnect()
}

/** Leaves a transaction open in the topic `ledger`. */
async function hangingTransaction(kafka: Kafka): Promise<void> {
  await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic: 'ledger', numPartitions: 1 }] }))
  const options = { transactionalId: 'hanging', transactionTimeout: 900_000, maxInFlightRequests: 1 }
  const producer = kafka.producer({ ...options, idempotent: true })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'ledger', messages: [{ value: 'never committed' }] })
  await producer.disconnect()
}

/** Runs a consumer group whose member reads, commits and leaves. */
async function oneGroup(kafka: Kafka): Promise<void> {
  const consumer = kafka.consumer({ groupId: 'watched' })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await new Promise<void>((resolve, reject) => {
    consumer.run({ eachBatch: () => Promise.resolve(resolve()) }).catch(reject)
  })
  await until('a commit', async () => {
    await consumer.commitOffsets([{ topic, partition: 0, offset: '1' }])
    return true
  })
  await consumer.disconnect()
}

/** Creates a share group that starts at offset 0 of a topic's first partition. Resolves with the topic id. */
async function shareGroup(groupId: string, topicName: string): Promise<string> {
  const request = { groupId, topics: [{ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] }] }
  let topicId: string | undefined
  await until('the coordinator makes the group', async () => {
    const answers = await Promise.all(clients.map((client) => client.request(AlterShareGroupOffsetsApi, 0, request)))
    topicId = answers
      .flatMap(({ responses }) => responses)
      .find(({ partitions }) => partitions[0]?.errorCode === 0)?.topicId
    return topicId !== undefined
  })
  return topicId!
}

/** Runs a share group whose member acquires a record and keeps its session open. */
async function oneQueue(): Promise<void> {
  const topicId = await shareGroup('workers', topic)
  const topics = [{ topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: [] }] }]
  const sizes = { maxWaitMs: 100, minBytes: 1, maxRecords: 1, batchSize: 1 }
  const request = {
    groupId: 'workers',
    memberId: 'worker',
    shareSessionEpoch: 0,
    ...sizes,
    topics,
    forgottenTopicsData: []
  }
  await until('the leader delivers a record', async () => {
    const answers = await Promise.all(clients.map((client) => client.request(ShareFetchApi, 2, request)))
    return answers.some(({ responses }) => responses[0]?.partitions[0]?.acquiredRecords.length)
  })
}

/** Mirrors a topic of a second cluster. */
async function oneLink(): Promise<void> {
  source = await startTestCluster({ brokers: 1 })
  await withAdmin(kafkaClient(source.bootstrap), (admin) => admin.createTopics({ topics: [{ topic: 'mirrored' }] }))
  expect((await callOperation(cluster, 'link create', { name: 'dr', bootstrap: [source.bootstrap] })).status).toBe(200)
}

describe('promtool', () => {
  const promtool = (...args: readonly string[]) => runOk(program('promtool'), args)

  test('accepts the configuration and the alert rules', async () => {
    const { stdout } = await promtool('check', 'config', join(deployed, 'prometheus.yml'))
    expect(stdout).toMatch(/is valid prometheus config/)
  })

  test('passes the unit tests of the alerts', async () => {
    const { stdout } = await promtool('test', 'rules', join(deployed, 'alerts.test.yml'))
    expect(stdout).toContain('SUCCESS')
  })
})

describe('a healthy cluster', () => {
  // The later tests only wait for alerts, which do not depend on the amount of traffic.
  afterAll(() => load.slowDown())

  test('every query in every dashboard returns data', async () => {
    const all = await panelQueries(prometheus)
    const queries = all.filter(({ expression }) => !onlySecured.test(expression))
    expect(queries.length).toBeGreaterThan(100)
    const empty: string[] = []
    for (const { panel, expression } of queries) {
      await until(`${panel}: ${expression}`, async () => (await prometheus.query(expression)).length > 0, 15_000).catch(
        (error: unknown) => empty.push((error as Error).message)
      )
    }
    expect(empty).toEqual([])
  })

  test('the expression of every alert returns data', async () => {
    const rules = await prometheus.rules()
    expect(rules.length).toBeGreaterThan(20)
    const empty: string[] = []
    for (const { name, query } of rules.filter((rule) => !onlySecured.test(rule.query))) {
      // The rule for ISR flapping ignores a cluster that has just started, so only its inputs can be checked.
      const whole = name === 'GregorIsrFlapping' ? [] : [/^([\s\S]*) (?:==|>|<) [\d.]+$/.exec(query)![1]!]
      for (const expression of [...whole, ...(query.match(/\b(?:kafka|gregor|process)_\w+/g) ?? [])]) {
        if (onlyOnSharedHosts.test(expression) || onlyWithPostgres.test(expression)) continue
        await until(
          `${name}: ${expression}`,
          async () => (await prometheus.query(expression)).length > 0,
          15_000
        ).catch((error: unknown) => empty.push((error as Error).message))
      }
    }
    expect(empty).toEqual([])
  })

  test('a scrape contains no duplicate series', async () => {
    for (const { adminPort } of cluster.layout.brokers) {
      const text = await (await fetch(`http://127.0.0.1:${adminPort}/metrics`)).text()
      const series = text.split('\n').flatMap((line) => /^([a-z][^ ]*(?:\{.*\})?) \S+$/.exec(line)?.[1] ?? [])
      expect(series.length).toBeGreaterThan(500)
      expect(series.filter((one, index) => series.indexOf(one) !== index)).toEqual([])
    }
  })

  test('the traffic metrics match what was produced and consumed', async () => {
    const [total] = await prometheus.query('sum(kafka_server_brokertopicmetrics_messagesin_total{topic=""})')
    const [byTopic] = await prometheus.query('sum(kafka_server_brokertopicmetrics_messagesin_total{topic!=""})')
    expect(Number(total!.value[1])).toBeGreaterThan(0)
    expect(Number(byTopic!.value[1])).toBeLessThanOrEqual(load.sent.length + 1000)
    const [controllers] = await prometheus.query('sum(kafka_controller_kafkacontroller_activecontrollercount)')
    expect(controllers!.value[1]).toBe('1')
    const [stages] = await prometheus.query(
      'sum({__name__=~"kafka_network_requestmetrics_(requestqueue|local|remote|responsequeue|responsesend)timems_sum",request="Produce"}) / sum(kafka_network_requestmetrics_totaltimems_sum{request="Produce"})'
    )
    expect(Number(stages!.value[1])).toBeCloseTo(1, 2)
  })
})

test('a queue without workers triggers an alert as its records age, even after the oldest records are deleted', async () => {
  const kafka = kafkaClient(cluster.bootstrap)
  const configEntries = [{ name: 'retention.ms', value: '36000000' }]
  await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic: 'old', numPartitions: 1, configEntries }] }))
  const producer = kafka.producer()
  await producer.connect()
  const timestamp = String(Date.now() - 9 * 3_600_000)
  await producer.send({ topic: 'old', messages: ['deleted', 'waits'].map((value) => ({ value, timestamp })) })
  await producer.disconnect()
  await withAdmin(kafka, async (admin) => {
    // KafkaJS can find the leader of a topic only after it has fetched the topic's metadata.
    await admin.fetchTopicMetadata({ topics: ['old'] })
    await admin.deleteTopicRecords({ topic: 'old', partitions: [{ partition: 0, offset: '1' }] })
  })
  await shareGroup('idle', 'old')
  const raised = async () =>
    (await prometheus.alerts()).flatMap(({ name, labels }) => (name === 'GregorQueueExpires' ? labels['group'] : []))
  await until('the alert is raised', async () => (await raised()).length > 0)
  expect(await raised()).toEqual(['idle'])
})

test('a hanging transaction raises an alert that names the partition', async () => {
  const raised = async () =>
    (await prometheus.alerts()).filter(({ name, state }) => name === 'GregorTransactionHangs' && state === 'firing')
  await until('the alert fires', async () => (await raised()).length > 0)
  expect(await raised()).toMatchObject([{ labels: { topic: 'ledger', partition: '0' } }])
})

test('a failing bucket raises an alert that names the cause', async () => {
  const producer = kafkaClient(cluster.bootstrap).producer()
  await producer.connect()
  await producer.send({ topic: 'tiered', messages: [{ value: 'to keep' }] })
  await producer.disconnect()
  const raised = async () =>
    (await prometheus.alerts()).flatMap(({ name, labels }) => (name === 'GregorBucketFails' ? labels['cause'] : []))
  await until('the alert is raised', async () => (await raised()).length > 0)
  expect(await raised()).toEqual(['forbidden'])
})

describe('when a broker is killed', () => {
  const firing = async (): Promise<readonly ActiveAlert[]> =>
    (await prometheus.alerts()).filter(({ state }) => state === 'firing')
  const expected = ['GregorBrokerDown', 'GregorBrokerFenced', 'GregorUnderReplicated', 'GregorPreferredLeaders']
  /** The two remaining brokers still form a quorum and satisfy min.insync.replicas. */
  const unexpected = [
    'GregorNoActiveController',
    'GregorOfflinePartitions',
    'GregorUnderMinIsr',
    'GregorUncleanElection'
  ]

  test('the expected alerts fire and then resolve once the broker returns', async () => {
    const controller = await activeController(cluster.layout)
    const { id, adminPort } = cluster.layout.brokers.find((broker) => broker.id !== controller)!
    await until('nothing of this fires', async () => (await firing()).every(({ name }) => !expected.includes(name)))
    await killBroker(cluster, id)
    const instance = `127.0.0.1:${adminPort}`
    await until('the alerts fire, and only for the broker that was killed', async () => {
      const alerts = await firing()
      const down = alerts.flatMap(({ name, labels }) => (name === 'GregorBrokerDown' ? [labels['instance']] : []))
      return down.join(' ') === instance && expected.every((one) => alerts.some(({ name }) => name === one))
    })
    expect((await firing()).filter(({ name }) => unexpected.includes(name))).toEqual([])
    await cluster.start(id)
    await until(
      'the alerts are over',
      async () => (await firing()).every(({ name }) => !expected.includes(name)),
      60_000
    )
  })
})
