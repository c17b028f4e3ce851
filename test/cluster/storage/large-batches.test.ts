// Replicates batches of many sizes and shapes across three brokers that have little memory.
import { createHash } from 'node:crypto'
import { readFile, readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'
import { buildRecordBatch, CompressionCodec, ErrorCode, errorInfo, recordsOf } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

const mebibyte = 1024 * 1024
const brokers = [1, 2, 3]

let cluster: TestCluster
const open: RawClient[] = []
beforeAll(async () => {
  cluster = await startTestCluster({ settings: { 'gregor.memory.max.bytes': String(384 * mebibyte) } })
}, 90_000)
afterEach(() => {
  for (const client of open.splice(0)) client.close()
})
afterAll(() => cluster?.dispose(), 60_000)

async function dial(id: number): Promise<RawClient> {
  const client = await rawClient(cluster.layout.brokers[id - 1]!.kafkaPort)
  open.push(client)
  return client
}

/** Creates a topic in which each partition has a different initial leader. */
async function createTopic(name: string, partitions: number): Promise<void> {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: brokers.map((_, index) => brokers[(partitionIndex + index) % brokers.length]!)
  }))
  const configs = [{ name: 'max.message.bytes', value: String(100 * mebibyte) }]
  const client = await dial(1)
  const created = await client.request(CreateTopicsApi, 5, {
    topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }],
    timeoutMs: 10_000,
    validateOnly: false
  })
  expect(created.topics[0]?.errorCode).toBe(ErrorCode.NONE)
}

async function describe(topic: string, partition: number): Promise<{ leaderId: number; isrNodes: readonly number[] }> {
  const running = brokers.find((id) => cluster.process(id).running)!
  const client = await dial(running)
  const { topics } = await client.request(MetadataApi, 12, {
    topics: [{ topicId: ZERO_TOPIC_ID, name: topic }],
    allowAutoTopicCreation: false
  })
  return topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)!
}

interface Batch {
  readonly topic: string
  readonly partition: number
  readonly records: Buffer
}

/** Sends a batch and retries until the leader accepts it. Returns the batch's offset, or -1 if acks=0. */
async function produce({ topic, partition, records }: Batch, acks: -1 | 0 | 1): Promise<number> {
  let offset = -1
  await until('a batch is taken', async () => {
    const { leaderId } = await describe(topic, partition)
    if (leaderId < 0) return false
    const client = await dial(leaderId)
    const partitionData = [{ index: partition, records }]
    const request = {
      transactionalId: null,
      acks,
      timeoutMs: 30_000,
      topicData: [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData }]
    }
    if (acks === 0) {
      void client.request(ProduceApi, 11, request).catch(() => {})
      return true
    }
    const response = await client.request(ProduceApi, 11, request)
    const { errorCode, baseOffset } = response.responses[0]!.partitionResponses[0]!
    if (errorCode !== ErrorCode.NONE && !errorInfo(errorCode).retriable) throw new Error(errorInfo(errorCode).name)
    offset = baseOffset
    return errorCode === ErrorCode.NONE
  })
  return offset
}

/** Returns the partition's files on a broker, in order. */
async function filesOf(id: number, topic: string, partition: number): Promise<string[]> {
  const directory = join(cluster.layout.brokers[id - 1]!.dataFolder, `${topic}-${partition}`)
  const names = (await readdir(directory)).filter((name) => name.endsWith('.log'))
  return names.sort().map((name) => join(directory, name))
}

async function bytesOf(files: readonly string[]): Promise<number> {
  const sizes = await Promise.all(files.map(async (file) => (await stat(file)).size))
  return sizes.reduce((sum, size) => sum + size, 0)
}

async function hashOf(files: readonly string[]): Promise<string> {
  const hash = createHash('sha256')
  for (const file of files) hash.update(await readFile(file))
  return hash.digest('hex')
}

/** Waits until all replicas are in sync and their files are identical. Returns the number of bytes. */
async function equalLogs(topic: string, partition: number): Promise<number> {
  return until(`${topic}-${partition} is the same everywhere`, async () => {
    const { isrNodes } = await describe(topic, partition)
    const files = await Promise.all(brokers.map((id) => filesOf(id, topic, partition)))
    const [bytes, ...others] = await Promise.all(files.map(bytesOf))
    if (isrNodes.length < brokers.length || others.some((other) => other !== bytes)) return undefined
    return new Set(await Promise.all(files.map(hashOf))).size === 1 ? bytes : undefined
  })
}

test('max.message.bytes, socket.request.max.bytes: a 70 MiB batch is replicated and stays readable after its leader is lost', async () => {
  await createTopic('large', 1)
  const value = Buffer.alloc(70 * mebibyte, 'gregor')
  const records = buildRecordBatch({ records: [{ key: null, value, timestamp: 1_700_000_000_000 }] })
  const offsets = await Promise.all([0, 1, 2].map(() => produce({ topic: 'large', partition: 0, records }, -1)))
  expect(new Set(offsets)).toEqual(new Set([0, 1, 2]))

  const { leaderId } = await describe('large', 0)
  await killBroker(cluster, leaderId)
  const next = await until('another broker leads', async () => {
    const now = await describe('large', 0)
    return now.leaderId > 0 && now.leaderId !== leaderId ? now.leaderId : undefined
  })
  const client = await dial(next)
  // A consumer gets one complete batch even if the batch exceeds its fetch limit.
  const wish = { partition: 0, fetchOffset: 1, partitionMaxBytes: 1000 }
  const topics = [{ topic: 'large', topicId: ZERO_TOPIC_ID, partitions: [wish] }]
  const response = await client.request(FetchApi, 12, { maxWaitMs: 500, minBytes: 1, maxBytes: 1000, topics })
  const fetched = response.responses[0]!.partitions[0]!.records!
  const [record] = recordsOf(fetched, { decompressedBytesMax: 100 * mebibyte })
  expect(record!.value!.equals(value)).toBe(true)

  // One broker is down during this write, so it will have to catch up from the leader's files.
  await produce({ topic: 'large', partition: 0, records }, -1)
  await cluster.start(leaderId)
  await cluster.ready(60_000)
  expect(Math.floor((await equalLogs('large', 0)) / 10_000_000)).toBe(29)
  for (const id of brokers) expect(cluster.process(id).running).toBe(true)
}, 180_000)

test('all replicas have identical logs for any mix of batch sizes and shapes', async () => {
  const partitions = 4
  await createTopic('shapes', partitions)
  const sizes = [0, 1, 1000, 20_000, mebibyte - 100, mebibyte, 3 * mebibyte, 9 * mebibyte]
  const sent: Promise<number>[] = []
  for (const [index, valueBytes] of [...sizes, ...sizes, ...sizes].entries()) {
    if (index === sizes.length) await killBroker(cluster, 3)
    if (index === 2 * sizes.length) {
      await cluster.start(3)
      await cluster.ready(60_000)
    }
    const compression = index % 2 === 0 ? CompressionCodec.NONE : CompressionCodec.GZIP
    const value = Buffer.alloc(valueBytes, `value ${index}`)
    const count = 1 + (index % 3)
    const records = buildRecordBatch({
      compression,
      records: Array.from({ length: count }, () => ({ key: null, value, timestamp: 1_700_000_000_000 }))
    })
    const acks = ([-1, 1, 0] as const)[index % 3]!
    for (let partition = 0; partition < partitions; partition++) {
      sent.push(produce({ topic: 'shapes', partition, records: Buffer.from(records) }, acks))
    }
    if (index % 4 === 3) await Promise.all(sent.splice(0))
  }
  await Promise.all(sent)
  for (let partition = 0; partition < partitions; partition++) await equalLogs('shapes', partition)
  for (const id of brokers) expect(cluster.process(id).running).toBe(true)
}, 180_000)
