// Brokers reuse record buffers. In tests, they overwrite each buffer when it is released. Records would therefore
// arrive corrupted if a buffer were released while a slow consumer or follower still needed it.
import { once } from 'node:events'
import { execFileSync } from 'node:child_process'
import { readFile, stat } from 'node:fs/promises'
import { connect } from 'node:net'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import {
  buildRecordBatch,
  decodeResponse,
  encodeRequest,
  ErrorCode,
  FrameSplitter,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { fileSystemType } from '../../../packages/broker/log/src/io/file-system-type.ts'
import { brokerNode, hasFfiAndFileSystem } from '../../support/brokers/broker-node.ts'
import { bytesFromDisk } from '../../support/disk/bytes-from-disk.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

const topic = 'reused'
const batchSizes = [900_000, 100, 16_000, 262_000, 5000, 70_000]

let cluster: TestCluster
let producer: RawClient
/** The batches in the order of their offsets, as the brokers should store them. */
const written: Buffer[] = []

beforeAll(async () => {
  // The scrubber is off, because it would load the segments into the page cache.
  cluster = await startTestCluster({ settings: { 'log.scrub.bytes.per.second': '0' } })
  producer = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const assignments = [{ partitionIndex: 0, brokerIds: [1, 2, 3] }]
  await producer.request(CreateTopicsApi, 5, {
    topics: [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false
  })
  await until('the leader accepts records', async () => (await tryProduce(100)) === ErrorCode.NONE)
}, 90_000)
afterAll(async () => {
  producer?.close()
  await cluster?.dispose()
}, 60_000)

/** Uses acks=1, so that the leader reuses buffers without waiting for its followers. */
async function tryProduce(bytes: number): Promise<number> {
  const value = Buffer.alloc(bytes, `batch ${written.length}; `)
  const records = buildRecordBatch({ records: [{ key: null, value, timestamp: Date.now() }] })
  const topicData = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
  const response = await producer.request(ProduceApi, 11, {
    transactionalId: null,
    acks: 1,
    timeoutMs: 20_000,
    topicData
  })
  const { errorCode, baseOffset } = response.responses[0]!.partitionResponses[0]!
  if (errorCode !== ErrorCode.NONE) return errorCode
  setBaseOffset(records, 0, baseOffset)
  setLeaderEpoch(records, 0, 0)
  written.push(records)
  return errorCode
}

async function produceRounds(rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    for (const bytes of batchSizes) expect(await tryProduce(bytes)).toBe(ErrorCode.NONE)
  }
}

/**
 * Sends so many fetches that the sockets cannot buffer the responses. Returns a function that starts reading the
 * responses.
 */
async function fetchWithoutReading(fetchOffset: number, count: number): Promise<() => Promise<Buffer[]>> {
  const socket = connect(cluster.layout.brokers[0]!.kafkaPort, '127.0.0.1').pause()
  await once(socket, 'connect')
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
  const topics = [{ topic, topicId: ZERO_TOPIC_ID, partitions }]
  const message = { maxWaitMs: 30_000, minBytes: 1, maxBytes: 1 << 20, topics }
  const request = Buffer.concat(encodeRequest(FetchApi, { correlationId: 1, clientId: 'slow', version: 12, message }))
  socket.write(Buffer.concat(Array.from({ length: count }, () => request)))
  return async () => {
    const [splitter, found] = [new FrameSplitter(), [] as Buffer[]]
    for await (const chunk of socket) {
      for (const frame of splitter.push(chunk as Buffer)) {
        found.push(decodeResponse(FetchApi, frame, 12).message.responses[0]!.partitions[0]!.records!)
      }
      if (found.length === count) break
    }
    return found
  }
}

test('slow consumers receive intact records while the leader reuses its buffers', async () => {
  const readers: { readonly offset: number; readonly read: () => Promise<Buffer[]> }[] = []
  for (let round = 0; round < 3; round++) {
    // The first reader is served from the cache, and the second one from the file.
    for (const offset of [written.length, 0]) readers.push({ offset, read: await fetchWithoutReading(offset, 16) })
    await produceRounds(10)
  }
  for (const { offset, read } of readers) {
    const expected = Buffer.concat(written.slice(offset, offset + 2 * batchSizes.length))
    const intact = (await read()).filter(
      (records) => records.length > 0 && records.equals(expected.subarray(0, records.length))
    )
    expect(intact).toHaveLength(16)
  }
})

test('all replicas store exactly the batches that were sent', async () => {
  await produceRounds(5)
  const expected = Buffer.concat(written)
  for (const { id, dataFolder } of cluster.layout.brokers) {
    const stored = (): Promise<Buffer> => readFile(join(dataFolder, `${topic}-0`, '00000000000000000000.log'))
    await until(`broker ${id} has written all batches`, async () => (await stored()).length >= expected.length)
    expect((await stored()).equals(expected)).toBe(true)
  }
})

const onLinux = process.platform === 'linux' ? test : test.skip

onLinux('sendfile sends only cached pages, and only if Node has FFI and the file system is ext4', async () => {
  const script = fileURLToPath(new URL('../../support/disk/send-file.mjs', import.meta.url))
  const output = execFileSync(brokerNode, [script, join(cluster.layout.folder, 'sent')], { encoding: 'utf8' })
  const sends = await hasFfiAndFileSystem(cluster.layout.folder, ['ext4'])
  expect(JSON.parse(output)).toEqual({
    wasSendable: sends,
    cached: sends ? 12 : 0,
    evicted: 0,
    far: sends ? 3 : 0,
    closed: 0,
    received: sends ? '567890123456far' : '',
    peeked: '567',
    mappings: sends ? 1 : 0,
    readAfterClose: 0,
    mappingsAfterClose: 0
  })
})

onLinux('large batches do not enter the page cache of followers if the file system is ext4 or XFS', async () => {
  for (let count = 0; count < 10; count++) expect(await tryProduce(900_000)).toBe(ErrorCode.NONE)
  const expected = Buffer.concat(written)
  const uncachedBytesMin = (await fileSystemType(cluster.layout.folder)) === undefined ? 0 : 8_000_000
  for (const { id, dataFolder } of cluster.layout.brokers.slice(1)) {
    const path = join(dataFolder, `${topic}-0`, '00000000000000000000.log')
    await until(`broker ${id} has written all batches`, async () => (await stat(path)).size >= expected.length)
    const before = await bytesFromDisk(process.pid)
    expect((await readFile(path)).equals(expected)).toBe(true)
    expect((await bytesFromDisk(process.pid)) - before).toBeGreaterThanOrEqual(uncachedBytesMin)
  }
  expect(cluster.output.filter(({ line }) => line.includes('ExperimentalWarning'))).toEqual([])
})
