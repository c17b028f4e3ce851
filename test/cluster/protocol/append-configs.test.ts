// Tests every config that affects how a leader appends a batch. The tests set each config on a topic, change it while a
// client is producing, and set it as a broker default. The expected results match Apache Kafka's.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import {
  type BatchHeader,
  batchesOf,
  buildRecordBatch,
  CompressionCodec,
  compressionOf,
  ErrorCode,
  type NewBatch,
  type NewRecord,
  prepareZstd,
  recordsOf
} from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { createCluster, type TestCluster } from '@gregor/testing'
import { logDirOf } from '../../support/brokers/log-dir.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

jest.setTimeout(60_000)

const topicResource = 2
const brokerResource = 4

let cluster: TestCluster
let client: RawClient

beforeAll(async () => {
  await prepareZstd()
  cluster = await createCluster({ disk: 'folder' })
  client = await rawClient(cluster.broker(1).port)
}, 90_000)
afterAll(async () => {
  client?.close()
  await cluster?.stop()
}, 60_000)

let topics = 0

async function createTopic(configs: Readonly<Record<string, string>> = {}): Promise<string> {
  const name = `t${topics++}`
  const request = {
    topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: entries(configs) }],
    timeoutMs: 20_000
  }
  const { topics: created } = await client.request(CreateTopicsApi, 7, request)
  expect(created[0]).toMatchObject({ errorCode: ErrorCode.NONE })
  return name
}

const entries = (configs: Readonly<Record<string, string>>) =>
  Object.entries(configs).map(([name, value]) => ({ name, value }))

async function alter(
  resource: { readonly type: number; readonly name: string },
  configs: Readonly<Record<string, string>>
): Promise<void> {
  const changes = entries(configs).map((config) => ({ ...config, configOperation: 0 }))
  const message = { resources: [{ resourceType: resource.type, resourceName: resource.name, configs: changes }] }
  const { responses } = await client.request(IncrementalAlterConfigsApi, 1, { ...message, validateOnly: false })
  expect(responses[0]).toMatchObject({ errorCode: ErrorCode.NONE })
}

const record = (key: string | null, more: Partial<NewRecord> = {}): NewRecord => ({
  key: key === null ? null : Buffer.from(key),
  value: Buffer.from('some text that is said again, and said again, and said again'),
  timestamp: Date.now(),
  ...more
})

async function produce(topic: string, records: readonly NewRecord[], batch: Partial<NewBatch> = {}) {
  const partitionData = [{ index: 0, records: buildRecordBatch({ records, ...batch }) }]
  const message = { transactionalId: null, acks: -1, timeoutMs: 10_000 }
  const topicData = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData }]
  const { responses } = await client.request(ProduceApi, 11, { ...message, topicData })
  return responses[0]!.partitionResponses[0]!
}

/** Fetches the partition's stored data, starting at `fetchOffset`. */
async function stored(topic: string, fetchOffset: number): Promise<{ header: BatchHeader; records: Buffer }> {
  const { responses } = await client.request(FetchApi, 12, {
    maxWaitMs: 1000,
    minBytes: 1,
    maxBytes: 10_000_000,
    topics: [
      { topic, topicId: ZERO_TOPIC_ID, partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 10_000_000 }] }
    ],
    forgottenTopicsData: []
  })
  const records = responses[0]!.partitions[0]!.records!
  return { header: [...batchesOf(records)][0]!, records }
}

/** Jest is much faster at comparing long strings than at comparing long buffers. */
const textOf = ({ key, value }: Pick<NewRecord, 'key' | 'value'>): string => `${key?.toString()}=${value?.toString()}`

/** Writes a batch and returns its stored codec and size. The batch is uncompressed unless `batch` sets a codec. */
async function keptAs(topic: string, records: readonly NewRecord[], batch: Partial<NewBatch> = {}) {
  const { errorCode, baseOffset } = await produce(topic, records, batch)
  expect(errorCode).toBe(ErrorCode.NONE)
  const { header, records: kept } = await stored(topic, baseOffset)
  const read = [...recordsOf(kept, { decompressedBytesMax: 10_000_000 })]
  expect(read.map(textOf)).toEqual(records.map(textOf))
  return { codec: compressionOf(header.attributes), sizeBytes: header.sizeBytes }
}

describe('records without a key', () => {
  test('cleanup.policy: a compacted topic rejects a batch if any record has no key', async () => {
    for (const policy of ['compact', 'compact,delete']) {
      const topic = await createTopic({ 'cleanup.policy': policy })
      for (const compression of Object.values(CompressionCodec)) {
        const refused = await produce(topic, [record('a'), record(null), record(null)], { compression })
        expect(refused).toMatchObject({
          errorCode: ErrorCode.INVALID_RECORD,
          baseOffset: -1,
          errorMessage: expect.stringContaining('key'),
          recordErrors: [{ batchIndex: 1 }, { batchIndex: 2 }]
        })
      }
      expect(await produce(topic, [record('a'), record('a', { value: null })])).toMatchObject({ baseOffset: 0 })
    }
  })

  test('cleanup.policy: keys are required once the policy changes to compact', async () => {
    const topic = await createTopic()
    expect(await produce(topic, [record(null)])).toMatchObject({ errorCode: ErrorCode.NONE })
    await alter({ type: topicResource, name: topic }, { 'cleanup.policy': 'compact' })
    await until(
      'the change is in force',
      async () => (await produce(topic, [record(null)])).errorCode === ErrorCode.INVALID_RECORD
    )
    await alter({ type: topicResource, name: topic }, { 'cleanup.policy': 'delete' })
    await until(
      'the change is in force',
      async () => (await produce(topic, [record(null)])).errorCode === ErrorCode.NONE
    )
  })

  test('log.cleanup.policy: sets the default for all topics', async () => {
    const topic = await createTopic()
    await alter({ type: brokerResource, name: '' }, { 'log.cleanup.policy': 'compact' })
    await until(
      'the change is in force',
      async () => (await produce(topic, [record(null)])).errorCode === ErrorCode.INVALID_RECORD
    )
    await alter({ type: brokerResource, name: '' }, { 'log.cleanup.policy': 'delete' })
    await until(
      'the change is in force',
      async () => (await produce(topic, [record(null)])).errorCode === ErrorCode.NONE
    )
  })

  test('cleanup.policy: keys are also checked in a large batch', async () => {
    const topic = await createTopic({ 'cleanup.policy': 'compact' })
    const value = Buffer.alloc(2_000_000, 'all the same ')
    const large = [record('a', { value }), record(null, { value })]
    expect(await produce(topic, large, { compression: CompressionCodec.ZSTD })).toMatchObject({
      errorCode: ErrorCode.INVALID_RECORD,
      recordErrors: [{ batchIndex: 1 }]
    })
    expect(await keptAs(topic, large.slice(0, 1), { compression: CompressionCodec.ZSTD })).toMatchObject({
      codec: CompressionCodec.ZSTD
    })
  })
})

describe('compression', () => {
  const types = {
    uncompressed: CompressionCodec.NONE,
    gzip: CompressionCodec.GZIP,
    snappy: CompressionCodec.SNAPPY,
    lz4: CompressionCodec.LZ4,
    zstd: CompressionCodec.ZSTD
  }

  test.each(Object.entries(types))(
    "compression.type: stores batches as %s regardless of the producer's codec",
    async (type, codec) => {
      const topic = await createTopic({ 'compression.type': type })
      for (const compression of Object.values(CompressionCodec)) {
        expect(await keptAs(topic, [record('a'), record(null)], { compression })).toMatchObject({ codec })
      }
    }
  )

  test('compression.type: changing the codec during writes does not break producer sequences', async () => {
    const topic = await createTopic()
    const producer = { producerId: 4711, producerEpoch: 0 }
    let baseSequence = 0
    for (const [type, codec] of Object.entries({ ...types, producer: CompressionCodec.NONE })) {
      await alter({ type: topicResource, name: topic }, { 'compression.type': type })
      await until(
        'the change is in force',
        async () => (await keptAs(topic, [record('a')], { ...producer, baseSequence: baseSequence++ })).codec === codec
      )
    }
    const again = await produce(topic, [record('a')], { ...producer, baseSequence: baseSequence - 1 })
    expect(again).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: baseSequence - 1 })
  })

  test('compression.type: falls back to the broker default', async () => {
    const topic = await createTopic()
    await alter({ type: brokerResource, name: '' }, { 'compression.type': 'lz4' })
    await until(
      'the change is in force',
      async () => (await keptAs(topic, [record('a')])).codec === CompressionCodec.LZ4
    )
    await alter({ type: brokerResource, name: '' }, { 'compression.type': 'producer' })
    await until(
      'the change is in force',
      async () => (await keptAs(topic, [record('a')])).codec === CompressionCodec.NONE
    )
  })

  const lines = Array.from({ length: 3000 }, (_value, index) =>
    record(`user-${(index * 7919) % 997}`, {
      value: Buffer.from(`{"item":${index % 613},"price":${(index * 37) % 1009}}`)
    })
  )

  const checkLevels = async (type: string, low: string, high: string): Promise<void> => {
    const key = `compression.${type}.level`
    const topic = await createTopic({ 'compression.type': type, [key]: low })
    const large = await keptAs(topic, lines)
    await alter({ type: topicResource, name: topic }, { [key]: high })
    await until('the level is in force', async () => (await keptAs(topic, lines)).sizeBytes < large.sizeBytes)
    const defaultTopic = await createTopic({ 'compression.type': type })
    await alter({ type: brokerResource, name: '' }, { [key]: low })
    await until('the default is', async () => (await keptAs(defaultTopic, lines)).sizeBytes === large.sizeBytes)
  }

  test('compression.gzip.level: a higher level produces a smaller batch', () => checkLevels('gzip', '1', '9'))
  test('compression.lz4.level: a higher level produces a smaller batch', () => checkLevels('lz4', '1', '12'))
  test('compression.zstd.level: a higher level produces a smaller batch', () => checkLevels('zstd', '-50', '19'))
})

test('max.message.bytes: applies both before and after recompression', async () => {
  const repeated = [record('a', { value: Buffer.alloc(1000, 'x') })]
  const gzip = { compression: CompressionCodec.GZIP }
  const tooLarge = { errorCode: ErrorCode.MESSAGE_TOO_LARGE, baseOffset: -1 }
  for (const [type, plain, packed] of [
    ['producer', tooLarge, { errorCode: 0 }],
    ['gzip', tooLarge, { errorCode: 0 }],
    ['uncompressed', tooLarge, tooLarge]
  ] as const) {
    const topic = await createTopic({ 'max.message.bytes': '300', 'compression.type': type })
    expect(await produce(topic, repeated)).toMatchObject(plain)
    expect(await produce(topic, repeated, gzip)).toMatchObject(packed)
  }
})

test('max.decompressed.message.bytes: rejects a compressed batch with an oversized record, using the same threshold as Kafka', async () => {
  // The other fields of these records take 7 bytes.
  const sized = (bytes: number) => record('a', { key: null, value: Buffer.alloc(bytes - 7) })
  const gzip = { compression: CompressionCodec.GZIP }
  for (const type of ['producer', 'gzip']) {
    const topic = await createTopic({ 'max.decompressed.message.bytes': '1000', 'compression.type': type })
    expect(await produce(topic, [sized(1000), sized(1001)], gzip)).toMatchObject({
      errorCode: ErrorCode.INVALID_RECORD,
      errorMessage: expect.stringContaining('1001 bytes after decompression'),
      recordErrors: [{ batchIndex: 1 }]
    })
    expect(await produce(topic, [sized(1000), sized(1000)], gzip)).toMatchObject({ errorCode: 0, baseOffset: 0 })
    expect(await produce(topic, [sized(1001)])).toMatchObject({ errorCode: 0 })
  }
})

describe('timestamps', () => {
  const hourMs = 3_600_000

  /**
   * Checks that the broker rejects a record whose timestamp is `distanceMs` away from the current time. The error must
   * identify the record, regardless of its position in the batch.
   */
  const checkBound = async (key: string, distanceMs: number): Promise<void> => {
    for (const more of [{}, { 'cleanup.policy': 'compact' }, { 'compression.type': 'gzip' }]) {
      const topic = await createTopic({ [key]: String(hourMs), ...more })
      const wrong = record('b', { timestamp: Date.now() + distanceMs })
      for (const compression of [CompressionCodec.NONE, CompressionCodec.GZIP]) {
        for (const [batchIndex, records] of [
          [wrong, record('a')],
          [record('a'), wrong]
        ].entries()) {
          expect(await produce(topic, records, { compression })).toMatchObject({
            errorCode: ErrorCode.INVALID_TIMESTAMP,
            errorMessage: expect.stringContaining(key),
            recordErrors: [{ batchIndex }]
          })
        }
        expect(await produce(topic, [record('a', { timestamp: -1 })], { compression })).toMatchObject({ errorCode: 0 })
      }
    }
  }

  test('message.timestamp.before.max.ms: rejects a record that is too old', () =>
    checkBound('message.timestamp.before.max.ms', -2 * hourMs))
  test('message.timestamp.after.max.ms: rejects a record that is too far in the future', () =>
    checkBound('message.timestamp.after.max.ms', 2 * hourMs))

  test.each(['producer', 'gzip', 'uncompressed'])(
    "message.timestamp.type: LogAppendTime uses the broker's clock (compression.type=%s)",
    async (type) => {
      const topic = await createTopic({ 'message.timestamp.type': 'LogAppendTime', 'compression.type': type })
      for (const compression of [CompressionCodec.NONE, CompressionCodec.GZIP]) {
        const startMs = Date.now()
        const response = await produce(topic, [record('a', { timestamp: 5 }), record('b', { timestamp: 6 })], {
          compression
        })
        expect(response).toMatchObject({ errorCode: ErrorCode.NONE })
        // The tolerance allows for clock differences between processes. The producer's timestamps are about 50 years
        // old.
        expect(Math.abs(response.logAppendTimeMs - startMs)).toBeLessThan(60_000)
        const { records } = await stored(topic, response.baseOffset)
        const times = [...recordsOf(records, { decompressedBytesMax: 1e6 })].map(({ timestamp }) => timestamp)
        expect(times).toEqual([response.logAppendTimeMs, response.logAppendTimeMs])
      }
    }
  )
})

describe('segments', () => {
  /** Returns the sizes of the partition's files that have the given suffix, in order. */
  async function sizesOf(topic: string, ending: string): Promise<number[]> {
    const directory = join(await logDirOf(cluster.broker(1)), `${topic}-0`)
    const names = (await readdir(directory)).filter((name) => name.endsWith(ending)).sort()
    return Promise.all(names.map(async (name) => (await stat(join(directory, name))).size))
  }

  const some = { value: Buffer.alloc(1000, 'x') }

  async function produceTimes(topic: string, times: number): Promise<void> {
    for (let left = times; left > 0; left--) {
      expect(await produce(topic, [record('a', some)])).toMatchObject({ errorCode: ErrorCode.NONE })
    }
  }

  const segmentsBecome = (topic: string, count: number): Promise<boolean> =>
    until(`${topic} has ${count} segments`, async () => (await sizesOf(topic, '.log')).length === count)

  test('segment.bytes: a new segment starts when a batch would exceed the updated limit', async () => {
    const topic = await createTopic()
    await produceTimes(topic, 4)
    await segmentsBecome(topic, 1)
    await alter({ type: topicResource, name: topic }, { 'segment.bytes': '3000' })
    await until('the change is in force', async () => {
      await produceTimes(topic, 1)
      return (await sizesOf(topic, '.log')).length > 1
    })
    await produceTimes(topic, 5)
    await until('no later segment is larger', async () => {
      const [, ...later] = await sizesOf(topic, '.log')
      return later.length > 2 && later.every((bytes) => bytes <= 3000)
    })
  })

  test('segment.ms: a new segment starts when a batch arrives after the interval', async () => {
    const topic = await createTopic({ 'segment.ms': '300' })
    const startMs = Date.now()
    expect(await produce(topic, [record('a', { timestamp: startMs })])).toMatchObject({ baseOffset: 0 })
    expect(await produce(topic, [record('a', { timestamp: startMs + 200 })])).toMatchObject({ baseOffset: 1 })
    expect(await produce(topic, [record('a', { timestamp: startMs + 400 })])).toMatchObject({ baseOffset: 2 })
    await segmentsBecome(topic, 2)
  })

  test('index.interval.bytes, segment.index.bytes: with a small interval, every batch is indexed and the segment rolls once the index is full', async () => {
    const sparse = await createTopic({ 'segment.bytes': '5000' })
    const dense = await createTopic({ 'segment.bytes': '5000', 'index.interval.bytes': '0' })
    const small = await createTopic({ 'index.interval.bytes': '0', 'segment.index.bytes': '16' })
    for (const topic of [sparse, dense, small]) await produceTimes(topic, 7)
    const firstIndex = async (topic: string): Promise<number | undefined> => (await sizesOf(topic, '.index'))[0]
    // An index entry is 8 bytes. The first batch of a segment is not indexed.
    await until('the index has no entry', async () => (await firstIndex(sparse)) === 0)
    await until('the index has an entry a batch', async () => (await firstIndex(dense)) === 3 * 8)
    await until('full indexes have ended segments', async () => (await sizesOf(small, '.log')).length > 1)
    expect(await firstIndex(small)).toBeLessThanOrEqual(16)
  })
})
