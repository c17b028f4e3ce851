// Tests that DeleteRecords frees disk space on all brokers, and that the records stay deleted after all brokers are
// killed.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { createCluster, type TestBroker, type TestCluster } from '@gregor/testing'
import { kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { logDirOf } from '../../support/brokers/log-dir.ts'
import { until } from '../../support/until.ts'

const topic = 'processed'
const value = 'x'.repeat(10_000)

let cluster: TestCluster
let brokers: readonly TestBroker[]
let directories: readonly string[]
let kafka: Kafka
beforeAll(async () => {
  const config = { 'log.retention.check.interval.ms': 500, 'log.segment.delete.delay.ms': 0 }
  cluster = await createCluster({ brokers: 3, disk: 'folder', config, topics: { [topic]: {} } })
  brokers = [1, 2, 3].map((id) => cluster.broker(id))
  directories = await Promise.all(brokers.map(logDirOf))
  kafka = kafkaClient(cluster.bootstrapServers)
})
afterAll(() => cluster?.stop())

async function produce(...values: readonly string[]): Promise<void> {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic, messages: values.map((each) => ({ value: each })) })
  await producer.disconnect()
}

/** Returns the size of a file. The file may be deleted at any moment. */
async function sizeOf(path: string): Promise<number> {
  try {
    return (await stat(path)).size
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return 0
    throw error
  }
}

/** Returns how many bytes of record batches each broker stores for the partition. */
function bytesOnDisk(): Promise<number[]> {
  return Promise.all(
    directories.map(async (logDir) => {
      const directory = join(logDir, `${topic}-0`)
      const logs = (await readdir(directory)).filter((name) => name.endsWith('.log'))
      const sizes = await Promise.all(logs.map((name) => sizeOf(join(directory, name))))
      return sizes.reduce((sum, size) => sum + size, 0)
    })
  )
}

test("deleting all of a topic's records frees its disk space on every broker", async () => {
  await produce(...Array.from({ length: 50 }, () => value))
  await until('all have it', async () => (await bytesOnDisk()).every((bytes) => bytes > 50 * value.length))
  await withAdmin(kafka, async (admin) => {
    // kafkajs can delete records only after it has fetched the topic's offsets.
    await admin.fetchTopicOffsets(topic)
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '-1' }] })
  })
  await until('all disks are empty', async () => (await bytesOnDisk()).every((bytes) => bytes === 0))
  await produce('new')

  await Promise.all(brokers.map((broker) => broker.kill()))
  await Promise.all(brokers.map((broker) => broker.restart()))
  const [offsets] = await withAdmin(kafka, (admin) => admin.fetchTopicOffsets(topic))
  expect(offsets).toMatchObject({ low: '50', high: '51' })
}, 120_000)
