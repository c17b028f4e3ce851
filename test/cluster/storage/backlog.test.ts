// A consumer that reads a backlog is served from the segment files, with sendfile (ADR 0025) or direct I/O (ADR 0033)
// where they are available. These tests combine those paths with authentication, aborted transactions and quotas.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import kafkajs, { type Kafka } from 'kafkajs'
import { hasFfiAndFileSystem } from '../../support/brokers/broker-node.ts'
import { bytesFromDisk } from '../../support/disk/bytes-from-disk.ts'
import { startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { evictFromPageCache } from '../../support/disk/evict-from-page-cache.ts'
import { ServerWithUsers, settingsFor } from '../../support/brokers/server-with-users.ts'
import { until } from '../../support/until.ts'

const topic = 'backlog'
const SEGMENT_BYTES = 8 * 1024 * 1024
const valueOf = (key: string): Buffer => Buffer.alloc(20_000, `${key};`)

let cluster: TestCluster
let server: ServerWithUsers
let topicId: string
let kafka: Kafka
const written: { readonly key: string; readonly isCommitted: boolean }[] = []

beforeAll(async () => {
  // The scrubber is off, because it would load the segments into the page cache.
  const settings = { ...settingsFor([]), 'log.segment.bytes': String(SEGMENT_BYTES), 'log.scrub.bytes.per.second': '0' }
  cluster = await startTestCluster({ brokers: 1, settings })
  const port = cluster.layout.brokers[0]!.kafkaPort
  ;({ server, topicId } = await ServerWithUsers.open(port, { topic, users: [] }))
  const sasl = { mechanism: 'plain', username: 'admin', password: 'secret' } as const
  kafka = new kafkajs.Kafka({ brokers: [`127.0.0.1:${port}`], sasl, logLevel: kafkajs.logLevel.NOTHING })
  const producer = kafka.producer({
    transactionalId: 'writer',
    createPartitioner: kafkajs.Partitioners.DefaultPartitioner
  })
  await producer.connect()
  for (let round = 0; round < 13; round++) {
    const [transaction, isCommitted] = [await producer.transaction(), round % 3 !== 1]
    for (let batch = 0; batch < 8; batch++) {
      const keys = Array.from({ length: 5 }, (_, index) => String(written.length + index))
      await transaction.send({ topic, messages: keys.map((key) => ({ key, value: valueOf(key) })) })
      written.push(...keys.map((key) => ({ key, isCommitted })))
    }
    await (isCommitted ? transaction.commit() : transaction.abort())
  }
  await producer.disconnect()
}, 90_000)
afterAll(async () => {
  await server?.close()
  await cluster?.dispose()
}, 60_000)

/** Returns the keys of the records whose values are intact. */
async function readAll(readUncommitted: boolean, groupId = `reader-${readUncommitted}`): Promise<string[]> {
  const consumer = kafka.consumer({ groupId, readUncommitted, maxWaitTimeInMs: 100 })
  const keys: string[] = []
  await consumer.subscribe({ topic, fromBeginning: true })
  await consumer.run({
    eachMessage: async ({ message: { key, value } }) => {
      if (value!.equals(valueOf(String(key)))) keys.push(String(key))
    }
  })
  try {
    await until('the last record is read', () => keys.at(-1) === written.at(-1)!.key)
  } finally {
    await consumer.disconnect()
  }
  return keys
}

const onLinux = process.platform === 'linux' ? test : test.skip

onLinux(
  'an uncached segment is read intact, and stays uncached after one pass if direct I/O is available',
  async () => {
    const path = join(cluster.layout.brokers[0]!.dataFolder, `${topic}-0`, '00000000000000000000.log')
    evictFromPageCache(path)
    const committed = written.filter(({ isCommitted }) => isCommitted).map(({ key }) => key)
    expect(await readAll(false, 'first')).toEqual(committed)
    if (!(await hasFfiAndFileSystem(cluster.layout.folder, ['ext4', 'xfs']))) return
    const before = await bytesFromDisk(cluster.process(1).pid)
    expect(await readAll(false, 'second')).toEqual(committed)
    expect((await bytesFromDisk(cluster.process(1).pid)) - before).toBeGreaterThanOrEqual(SEGMENT_BYTES / 2)
  },
  60_000
)

test('an authenticated consumer receives aborted records only if it reads uncommitted data', async () => {
  const [all, committed] = await Promise.all([readAll(true), readAll(false)])
  expect(all).toEqual(written.map(({ key }) => key))
  expect(committed).toEqual(written.filter(({ isCommitted }) => isCommitted).map(({ key }) => key))
}, 60_000)

test("fetches of a backlog count towards the consumer's quota", async () => {
  const entity = [{ entityType: 'user', entityName: 'admin' }]
  const entries = [{ entity, ops: [{ key: 'consumer_byte_rate', value: 200_000, remove: false }] }]
  const altered = await server.ask(AlterClientQuotasApi, { version: 1, message: { entries, validateOnly: false } })
  expect(altered.entries[0]!.errorCode).toBe(ErrorCode.NONE)
  const topics = [{ topic, topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }]
  const message = { maxWaitMs: 0, minBytes: 1, maxBytes: 1 << 20, topics }
  await until(
    'a fetch is throttled',
    async () => (await server.ask(FetchApi, { version: 12, message })).throttleTimeMs > 0
  )
}, 60_000)
