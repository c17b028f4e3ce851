// The current version must be able to open the data of every released version. To regenerate a release's archive, run
// `STORE=0.3.0 npm test -- cluster stored-data`. See release-state.test.ts for tests with hundreds of groups and
// default settings.
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, CompressionCodec, ErrorCode, prepareZstd } from '@gregor/protocol'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import type { LocalBrokerLayout } from '@gregor/server'
import { afterEach, beforeAll, expect, test } from '@jest/globals'
import kafkajs, { type Kafka, type Message } from 'kafkajs'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { type Release, releaseCommand, releases } from '../../support/brokers/releases.ts'
import { fetchOffsets, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { rawClient } from '../../support/clients/raw-client.ts'
import { readAll } from '../../support/clients/reader.ts'
import { runOk } from '../../support/run.ts'
import { repository } from '../../support/sources.ts'
import { until } from '../../support/until.ts'
import * as since030 from './stored-data/since-0.3.0.ts'

const archiveOf = (release: Release): string =>
  join(repository, 'test/cluster/upgrade/stored-data', `${release}.tar.gz`)
const hasFormatsOf030 = (release: Release): boolean => releases.indexOf(release) >= releases.indexOf('0.3.0')
const settingsOf = (release: Release) => (broker: LocalBrokerLayout) => ({
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  // The records in the archives are older than the default retention.
  'log.retention.ms': '-1',
  ...(hasFormatsOf030(release) && since030.settings(broker))
})
let cluster: TestCluster | undefined
beforeAll(prepareZstd)
afterEach(async () => {
  await cluster?.dispose()
  cluster = undefined
}, 60_000)

/** Each record gets its own segment, with its own index files. */
const configs = { 'cleanup.policy': 'compact', 'segment.ms': '1', 'max.message.bytes': '123456' }
const group = 'readers'
/** A group that uses the KIP-848 protocol. */
const newGroup = 'members'
const codecs = Object.entries(CompressionCodec)
const numbers = (name: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${name}${index}`)

/** Stores data in every format: records, segments, producers, transactions, groups, offsets, topics and configs. */
async function store(running: TestCluster): Promise<void> {
  const kafka = kafkaClient(running.bootstrap)
  await withAdmin(kafka, async (admin) => {
    const configEntries = Object.entries(configs).map(([name, value]) => ({ name, value }))
    await admin.createTopics({
      topics: [
        { topic: 'plain', numPartitions: 2 },
        { topic: 'codecs', numPartitions: 1 },
        { topic: 'paid', numPartitions: 1 },
        { topic: 'compacted', numPartitions: 1, configEntries }
      ]
    })
  })
  await storeCodecs(running)
  const headers = { trace: 'abc' }
  const plain = numbers('plain', 20).map((value, index) => ({ key: `${index}`, value, headers, partition: index % 2 }))
  await send(kafka, 'plain', plain)
  await send(kafka, 'compacted', [{ key: 'key', value: 'first' }])
  await send(kafka, 'compacted', [{ key: 'other', value: 'second' }])
  await pay(kafka, 'committed')
}

/** Stores more data after a clean restart. */
async function storeMore(running: TestCluster): Promise<void> {
  const kafka = kafkaClient(running.bootstrap)
  await send(kafka, 'compacted', [{ key: 'key', value: 'last' }])
  await pay(kafka, 'aborted')
  await withAdmin(kafka, (admin) =>
    admin.setOffsets({ groupId: group, topic: 'plain', partitions: [{ partition: 1, offset: '5' }] })
  )
  const client = await rawClient(running.layout.brokers[0]!.kafkaPort)
  const member = { memberId: '', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] }
  const request = { groupId: newGroup, ...member, subscribedTopicNames: ['plain'] }
  await until('the group has a member', async () => {
    const { errorCode } = await client.request(ConsumerGroupHeartbeatApi, 0, request)
    return errorCode === ErrorCode.NONE
  })
  client.close()
}

async function send(kafka: Kafka, topic: string, messages: Message[]): Promise<void> {
  const producer = kafka.producer({ idempotent: true, createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  await producer.send({ topic, messages })
  await producer.disconnect()
}

async function storeCodecs({ layout }: TestCluster): Promise<void> {
  const client = await rawClient(layout.brokers[0]!.kafkaPort)
  for (const [name, compression] of codecs) {
    const timestamp = Date.now()
    const records = numbers(name, 5).map((value) => ({ key: null, value: Buffer.from(value), timestamp, headers: [] }))
    const partitionData = [{ index: 0, records: buildRecordBatch({ records, compression }) }]
    const topicData = [{ name: 'codecs', topicId: ZERO_TOPIC_ID, partitionData }]
    const response = await client.request(ProduceApi, 9, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 10_000,
      topicData
    })
    expect(response.responses[0]!.partitionResponses[0]!.errorCode).toBe(ErrorCode.NONE)
  }
  client.close()
}

/** Runs a transaction that writes a record and commits an offset. */
async function pay(kafka: Kafka, outcome: 'committed' | 'aborted'): Promise<void> {
  const producer = kafka.producer({ transactionalId: 'payer', idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'paid', messages: [{ value: outcome }] })
  const offset = outcome === 'committed' ? '3' : '9'
  const topics = [{ topic: 'paid', partitions: [{ partition: 0, offset }] }]
  await transaction.sendOffsets({ consumerGroupId: group, topics })
  await (outcome === 'committed' ? transaction.commit() : transaction.abort())
  await producer.disconnect()
}

/** Returns the records that a read_committed consumer sees. */
async function committedIn(kafka: Kafka, topic: string): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: `checks ${topic}` })
  const values: string[] = []
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({ eachMessage: async ({ message }) => void values.push(message.value!.toString()) })
  await until('the last record is read', () => values.includes('committed again'))
  await consumer.disconnect()
  return values
}

async function check(running: TestCluster): Promise<void> {
  const { layout, bootstrap } = running
  const kafka = kafkaClient(bootstrap)
  const valuesOf = async (topic: string, partitions = 1): Promise<unknown[]> =>
    (await readAll(layout, topic, { partitions })).map(({ value }) => value)
  const even = (value: string): boolean => Number(value.replace('plain', '')) % 2 === 0
  const plain = numbers('plain', 20)
  expect(await valuesOf('plain', 2)).toEqual([...plain.filter(even), ...plain.filter((value) => !even(value))])
  expect(await valuesOf('codecs')).toEqual(codecs.flatMap(([name]) => numbers(name, 5)))
  expect((await valuesOf('compacted')).at(-1)).toBe('last')
  await withAdmin(kafka, async (admin) => {
    const offsets = await fetchOffsets(admin, group, ['plain', 'paid'])
    const committed = offsets.map(({ topic, partitions }) => [topic, partitions.map(({ offset }) => offset)])
    expect(Object.fromEntries(committed)).toEqual({ plain: ['-1', '5'], paid: ['3'] })
    const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'compacted' }]
    const described = (await admin.describeConfigs({ resources, includeSynonyms: false })).resources[0]!.configEntries
    const set = described.filter(({ configName }) => Object.hasOwn(configs, configName))
    expect(Object.fromEntries(set.map(({ configName, configValue }) => [configName, configValue]))).toEqual(configs)
  })
  const client = await rawClient(layout.brokers[0]!.kafkaPort)
  const { groups } = await client.request(ConsumerGroupDescribeApi, 0, {
    groupIds: [newGroup],
    includeAuthorizedOperations: false
  })
  client.close()
  expect(groups).toMatchObject([{ errorCode: 0, groupId: newGroup, members: [{ subscribedTopicNames: ['plain'] }] }])
  // The producer continues with its previous transactional id.
  const producer = kafka.producer({ transactionalId: 'payer', idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'paid', messages: [{ value: 'committed again' }] })
  await transaction.commit()
  await producer.disconnect()
  expect(await committedIn(kafka, 'paid')).toEqual(['committed', 'committed again'])
}

const toStore = process.env['STORE'] as Release | undefined
if (toStore !== undefined) {
  test('regenerates the stored data of a release', async () => {
    const command = await releaseCommand(toStore)
    cluster = await startTestCluster({ brokers: 1, settings: settingsOf(toStore), commandOf: () => command })
    await store(cluster)
    await cluster.stop(30_000)
    await cluster.start(1)
    await cluster.ready(60_000)
    if (hasFormatsOf030(toStore)) await since030.store(cluster, command)
    await storeMore(cluster)
    // After the kill, the most recent records exist only in the journal.
    await killBroker(cluster, 1)
    await mkdir(join(archiveOf(toStore), '..'), { recursive: true })
    await runOk('tar', [
      '-C',
      cluster.layout.brokers[0]!.dataFolder,
      '--exclude=.lock*',
      '-czf',
      archiveOf(toStore),
      '.'
    ])
  }, 180_000)
}

test.each(releases)(
  'opens all data stored by %s',
  async (name) => {
    cluster = await startTestCluster({
      brokers: 1,
      settings: settingsOf(name),
      prepare: async ({ brokers }) => {
        const { dataFolder } = brokers[0]!
        await mkdir(dataFolder, { recursive: true })
        await runOk('tar', ['-C', dataFolder, '-xzf', archiveOf(name)])
        return {}
      }
    })
    await check(cluster)
    if (hasFormatsOf030(name)) await since030.check(cluster)
  },
  120_000
)
