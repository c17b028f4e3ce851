// Direct reads (ADR 0033) fill pooled buffers, which TLS encrypts later. In tests, brokers overwrite each buffer when
// it is released, so an early release would corrupt the records that a consumer or a follower receives.
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { batchBytesOf, hasWholeBatch, lastOffsetOf } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import kafkajs from 'kafkajs'
import { hasFfiAndFileSystem } from '../../support/brokers/broker-node.ts'
import { bytesFromDisk } from '../../support/disk/bytes-from-disk.ts'
import { startTestCluster, stopBroker, type TestCluster } from '../../support/brokers/cluster.ts'
import { evictFromPageCache } from '../../support/disk/evict-from-page-cache.ts'
import { ADMIN_TIMEOUT_MS, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

const onLinux = process.platform === 'linux' ? test : test.skip

let cluster: TestCluster
/** The content of each topic's only segment. */
const segments = new Map<string, Buffer>()

const segmentPath = (broker: number, topic: string): string =>
  join(cluster.layout.brokers[broker - 1]!.dataFolder, `${topic}-0`, '00000000000000000000.log')

beforeAll(async () => {
  // The scrubber is off, because it would load the segments into the page cache.
  cluster = await startTestCluster({ secured: true, settings: { 'log.scrub.bytes.per.second': '0' } })
  const kafka = kafkaClient(`127.0.0.1:${cluster.layout.brokers[0]!.kafkaPort}`)
  // A partition below its minimum ISR is copied without a throttle. Throttled reads start too small for direct I/O.
  const configEntries = [{ name: 'min.insync.replicas', value: '2' }]
  const topics = [
    { topic: 'consumed', replicaAssignment: [{ partition: 0, replicas: [1] }] },
    { topic: 'copied', replicaAssignment: [{ partition: 0, replicas: [1, 2] }], configEntries }
  ]
  await withAdmin(kafka, (admin) => admin.createTopics({ timeout: ADMIN_TIMEOUT_MS, topics }))
  await stopBroker(cluster, 2)
  const producer = kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await producer.connect()
  for (const { topic } of topics) {
    for (let batch = 0; batch < 60; batch++)
      await producer.send({ topic, acks: 1, messages: [{ value: Buffer.alloc(200_003, `${topic} ${batch};`) }] })
  }
  await producer.disconnect()
  // The restart empties the broker's cache of recent batches.
  await stopBroker(cluster, 1)
  for (const { topic } of topics) segments.set(topic, await readFile(segmentPath(1, topic)))
  for (const { length } of segments.values()) expect(length).toBeGreaterThan(12_000_000)
  await cluster.start(1)
  await cluster.ready(60_000)
}, 150_000)
afterAll(() => cluster?.dispose(), 60_000)

async function expectUncachedAfterDirectReads(topic: string): Promise<void> {
  if (!(await hasFfiAndFileSystem(cluster.layout.folder, ['ext4', 'xfs']))) return
  const before = await bytesFromDisk(process.pid)
  const { length } = await readFile(segmentPath(1, topic))
  expect((await bytesFromDisk(process.pid)) - before).toBeGreaterThanOrEqual(length / 2)
}

async function fetchBatches(topic: string, bytes: number): Promise<Buffer> {
  const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const batches: Buffer[] = []
  let [fetchOffset, received] = [0, 0]
  await until('all batches are fetched', async () => {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }]
    const topics = [{ topic, topicId: ZERO_TOPIC_ID, partitions }]
    const { responses } = await client.request(FetchApi, 12, { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, topics })
    const records = responses[0]!.partitions[0]!.records ?? Buffer.alloc(0)
    for (let at = 0; hasWholeBatch(records, at); at += batchBytesOf(records, at)) {
      batches.push(records.subarray(at, at + batchBytesOf(records, at)))
      fetchOffset = lastOffsetOf(records, at) + 1
      received += batchBytesOf(records, at)
    }
    return received >= bytes
  }).finally(() => client.close())
  return Buffer.concat(batches)
}

onLinux('a consumer receives an uncached backlog intact over TLS', async () => {
  const expected = segments.get('consumed')!
  evictFromPageCache(segmentPath(1, 'consumed'))
  expect((await fetchBatches('consumed', expected.length)).equals(expected)).toBe(true)
  await expectUncachedAfterDirectReads('consumed')
})

onLinux('a follower receives an uncached backlog intact over TLS', async () => {
  const expected = segments.get('copied')!
  evictFromPageCache(segmentPath(1, 'copied'))
  await cluster.start(2)
  const stored = (): Promise<Buffer> => readFile(segmentPath(2, 'copied')).catch(() => Buffer.alloc(0))
  await until('the follower has written all batches', async () => (await stored()).length >= expected.length)
  expect((await stored()).equals(expected)).toBe(true)
  await expectUncachedAfterDirectReads('copied')
})
