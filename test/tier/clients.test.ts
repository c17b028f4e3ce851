// Runs Kafka's clients and tools against topics whose old records exist only on a real S3 server. Requires the same
// tools as the interop suite.
import { randomBytes } from 'node:crypto'
import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { bodyOf, listAll } from '@gregor/s3'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { batchesOf, lastOffsetOf } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'
import { rawClient } from '../support/clients/raw-client.ts'
import { runOk } from '../support/run.ts'
import { bucketOf, startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { until } from '../support/until.ts'
import { TieredTopic } from './tiered-topics.ts'

const SEGMENT_BYTES = 256 * 1024
/** This prefix contains characters that must be encoded in URLs and signatures. */
const PREFIX = 'a team/kafka+(é)'
const HOUR_MS = 3_600_000
const firstMs = Date.now() - 100 * HOUR_MS
let store: TestStore
let cluster: TestCluster

beforeAll(async () => {
  store = await startTestStore()
  cluster = await startTestCluster({ settings: { ...store.settings, 'gregor.tier.prefix': PREFIX } })
}, 180_000)
afterAll(async () => {
  await cluster?.dispose()
  await store?.dispose()
}, 90_000)

const kcat = async (topic: string, ...args: string[]): Promise<string[]> =>
  linesOf(await runOk('kcat', ['-b', cluster.bootstrap, '-C', '-t', topic, '-e', '-q', ...args]))
const tool = async (name: string, topic: string, ...args: string[]): Promise<string[]> =>
  linesOf(
    await runKafkaTool(`org.apache.kafka.tools.${name}`, [
      '--bootstrap-server',
      cluster.bootstrap,
      '--topic',
      topic,
      ...args
    ])
  )
const linesOf = ({ stdout }: { readonly stdout: string }): string[] => stdout.trim().split('\n')

/** Returns the batches of a partition whose leader is broker 1, starting at offset 0. */
async function bytesOf(topic: TieredTopic): Promise<Buffer> {
  const end = await topic.offset('end')
  const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const parts: Buffer[] = []
  for (let fetchOffset = 0; fetchOffset < end;) {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 100_000 }]
    const topics = [{ topic: topic.name, topicId: ZERO_TOPIC_ID, partitions }]
    const { responses } = await client.request(FetchApi, 12, { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, topics })
    const { errorCode, records } = responses[0]!.partitions[0]!
    expect(errorCode).toBe(0)
    parts.push(records!)
    for (const { position } of batchesOf(records!)) fetchOffset = lastOffsetOf(records!, position) + 1
  }
  client.close()
  return Buffer.concat(parts)
}

/** Each record fills a segment. The records are 100, 99, … hours old. */
async function filled(
  name: string,
  localBytes = 3000
): Promise<{ readonly topic: TieredTopic; readonly bytesEach: number }> {
  const configs = { 'segment.bytes': 1024, 'local.retention.bytes': localBytes }
  const topic = await new TieredTopic(cluster, store, name).create([[1, 2]], configs)
  const producer = kafkaClient(cluster.bootstrap).producer({ idempotent: true })
  await producer.connect()
  for (let hour = 0; hour < 20; hour++) {
    await producer.send({
      topic: name,
      messages: [{ value: 'x'.repeat(900), timestamp: `${firstMs + hour * HOUR_MS}` }]
    })
  }
  await producer.disconnect()
  await until('all closed segments are uploaded', async () => (await topic.offset('lastTiered')) === 18)
  return { topic, bytesEach: (await topic.objects())[0]!.recordBytes }
}

async function localSegments({ name }: TieredTopic, broker: number): Promise<string[]> {
  const files = await readdir(join(cluster.layout.brokers[broker - 1]!.dataFolder, `${name}-0`))
  return files.filter((file) => file.endsWith('.log'))
}

async function moveTo(topic: TieredTopic, broker: number): Promise<void> {
  const topics = [{ topic: topic.name, partitionAssignment: [{ partition: 0, replicas: [broker] }] }]
  await withAdmin(kafkaClient(cluster.bootstrap), (admin) => admin.alterPartitionReassignments({ topics }))
  await until('it has moved', async () => (await topic.partitions())[0]!.isrNodes.join() === `${broker}`)
}

describe('a topic with 90% of its records in the bucket', () => {
  /** Writes one record per second, in transactions that span segments. Every third transaction is aborted. */
  const transactions = Array.from({ length: 12 }, (_, number) => ({
    isAborted: number % 3 === 1,
    messages: Array.from({ length: 400 }, (_, index) => ({
      value: `${number}-${index}-${randomBytes(600).toString('base64')}`,
      timestamp: String(firstMs + (number * 400 + index) * 1000)
    }))
  }))
  const valuesOf = (some: typeof transactions): string[] =>
    some.flatMap(({ messages }) => messages.map(({ value }) => value))
  const levels: [string, string[]][] = [
    ['read_uncommitted', valuesOf(transactions)],
    ['read_committed', valuesOf(transactions.filter(({ isAborted }) => !isAborted))]
  ]
  let topic: TieredTopic
  let before: Buffer

  beforeAll(async () => {
    topic = await new TieredTopic(cluster, store, 'years').create([[1, 2]], { 'segment.bytes': SEGMENT_BYTES })
    const producer = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'years', maxInFlightRequests: 1 })
    await producer.connect()
    for (const { isAborted, messages } of transactions) {
      const transaction = await producer.transaction()
      for (let at = 0; at < messages.length; at += 40) {
        await transaction.send({ topic: topic.name, messages: messages.slice(at, at + 40) })
      }
      await (isAborted ? transaction.abort() : transaction.commit())
    }
    await producer.disconnect()
    await until('all markers are written', async () => (await topic.offset('end')) === 12 * 401)
    expect(await topic.offset('localStart')).toBe(0)
    before = await bytesOf(topic)
    await topic.set({ 'local.retention.bytes': 1 })
    await until('only the open segment is local', async () => (await localSegments(topic, 1)).length === 1)
    expect(await topic.offset('localStart')).toBeGreaterThan(0.9 * 12 * 401)
  }, 120_000)

  test('remote.log.storage.system.enable: reads return the same bytes as before the upload', async () => {
    expect((await bytesOf(topic)).equals(before)).toBe(true)
  })

  test("gregor.tier.prefix: all objects are stored in the cluster's directory under the prefix", async () => {
    const { clusterId } = await withAdmin(kafkaClient(cluster.bootstrap), (admin) => admin.describeCluster())
    const keys = (await listAll(store.bucket, '')).map(({ key }) => key)
    expect(keys.filter((key) => !key.startsWith(`${PREFIX}/${clusterId}/`))).toEqual([`${PREFIX}/gregor-cluster.json`])
    expect(keys.length).toBeGreaterThan(10)
  })

  test.each(levels)('can be read by kcat with %s', async (level, values) => {
    expect(await kcat(topic.name, '-o', 'beginning', '-X', `isolation.level=${level}`)).toEqual(values)
  })

  test.each(levels)('can be read by the Java consumer with %s', async (level, values) => {
    const options = [
      '--partition',
      '0',
      '--offset',
      'earliest',
      '--isolation-level',
      level,
      '--max-messages',
      `${values.length}`
    ]
    expect(await tool('consumer.ConsoleConsumer', topic.name, ...options)).toEqual(values)
  })

  test.each(levels)('can be read by kafkajs with %s', async (level, values) => {
    const consumer = kafkaClient(cluster.bootstrap).consumer({
      groupId: level,
      readUncommitted: level === 'read_uncommitted',
      maxWaitTimeInMs: 200
    })
    const read: string[] = []
    await consumer.subscribe({ topic: topic.name, fromBeginning: true })
    await consumer.run({ eachMessage: ({ message }) => Promise.resolve(void read.push(message.value!.toString())) })
    try {
      await until('all is read', () => read.at(-1) === values.at(-1), 60_000)
    } finally {
      await consumer.disconnect()
    }
    expect(read).toEqual(values)
  })

  test('a consumer that starts inside an aborted transaction gets the next committed record', async () => {
    expect(await kcat(topic.name, '-o', '500', '-c', '1', '-f', '%o')).toEqual([`${2 * 401}`])
  })

  test('kafka-get-offsets returns the special offsets and finds records by timestamp', async () => {
    const localStart = (await topic.objects()).at(-1)!.endOffset
    const wanted = {
      earliest: 0,
      'earliest-local': localStart,
      'latest-tiered': localStart - 1,
      'earliest-pending-upload': localStart,
      latest: 12 * 401,
      [firstMs]: 0,
      [firstMs + 122_500]: 123
    }
    for (const [time, offset] of Object.entries(wanted)) {
      expect([time, ...(await tool('GetOffsetShell', topic.name, '--time', time))]).toEqual([time, `years:0:${offset}`])
    }
  })

  test('a new replica copies only the records that are not in the bucket, but it serves all records once it becomes the leader', async () => {
    await moveTo(topic, 3)
    expect(await localSegments(topic, 3)).toHaveLength(1)
    expect(await kcat(topic.name, '-o', 'beginning')).toEqual(levels[1]![1])
  })
})

test('a new replica does not copy records that are already in the bucket, even if the leader still has them locally', async () => {
  const { topic } = await filled('all-local', -2)
  expect(await localSegments(topic, 1)).toHaveLength(20)
  await moveTo(topic, 3)
  expect(await localSegments(topic, 3)).toEqual(['00000000000000000019.log'])
  expect(await kcat(topic.name, '-o', 'beginning')).toHaveLength(20)
})

describe('retention across both tiers', () => {
  async function expectStart(topic: TieredTopic, start: number): Promise<void> {
    await until('objects are deleted', async () => (await topic.objects())[0]!.baseOffset >= start)
    const offsets = Array.from({ length: 20 - start }, (_, index) => start + index)
    expect(await kcat(topic.name, '-o', 'beginning', '-f', '%o\\n')).toEqual(offsets.map(String))
    expect((await topic.objects()).map(({ baseOffset }) => baseOffset)).toEqual(offsets.slice(0, -1))
  }

  test('counts a segment only once toward the size limit even if it is in both tiers', async () => {
    const { topic, bytesEach } = await filled('by-size')
    await topic.set({ 'retention.bytes': 12 * bytesEach + 1 })
    await expectStart(topic, 7)
    await topic.set({ 'retention.bytes': 12 * bytesEach })
    await expectStart(topic, 8)
  })

  test('applies the time limit to record timestamps, not to the age of the objects', async () => {
    const { topic } = await filled('by-time')
    expect(await tool('GetOffsetShell', topic.name, '--time', 'max-timestamp')).toEqual(['by-time:0:19'])
    await topic.set({ 'retention.ms': 94.5 * HOUR_MS })
    await expectStart(topic, 6)
  })
})

test('a second cluster with the same prefix is rejected and writes nothing', async () => {
  const settings = { ...store.settings, 'gregor.tier.prefix': PREFIX }
  const other = await startTestCluster({ brokers: 1, settings })
  try {
    const refusal = /belongs to cluster \S+, but this is cluster (\S+)\. Give each/
    const [, id] = await until('it says why', () => refusal.exec(other.output.map(({ line }) => line).join('\n')))
    expect(await listAll(store.bucket, `${PREFIX}/${id}`)).toEqual([])
  } finally {
    await other.dispose()
  }
})

describe('the S3 adapter against a real store', () => {
  test('supports large objects, ranges, conditional writes and checksums as the interface specifies', async () => {
    const { bucket } = store
    const bytes = randomBytes(9 << 20)
    await bucket.put('other/large', bodyOf(bytes), { ifAbsent: true })
    const range = await bucket.get('other/large', { position: 4_000_000, length: 5_000_000 })
    expect(range.equals(bytes.subarray(4_000_000, 9_000_000))).toBe(true)
    await expect(bucket.put('other/large', bodyOf(bytes), { ifAbsent: true })).rejects.toMatchObject({
      reason: 'exists'
    })
    await expect(bucket.put('other/damaged', { ...bodyOf(bytes), crc32c: 1 })).rejects.toThrow('400')
    expect(await listAll(bucket, 'other/')).toEqual([{ key: 'other/large', sizeBytes: bytes.length }])
    expect((await bucket.list('other/', 'other/large')).objects).toEqual([])
    await bucket.delete('other/large')
    await bucket.delete('other/large')
    await expect(bucket.get('other/large')).rejects.toMatchObject({ reason: 'missing' })
  })

  test.each([
    ['gregor.tier.bucket', /^the bucket wrong does not exist/],
    ['gregor.tier.access.key.id', /rejects the credentials \(403 InvalidAccessKeyId/],
    ['gregor.tier.secret.access.key', /rejects the credentials \(403 SignatureDoesNotMatch/]
  ])('reports a wrong %s', async (key, message) => {
    const bucket = bucketOf({ ...store.settings, [key]: 'wrong' })
    await expect(bucket.get('marker')).rejects.toThrow(message)
    await expect(bucket.put('large', bodyOf(Buffer.alloc(8 << 20)))).rejects.toThrow(message)
    bucket.close()
  })
})
