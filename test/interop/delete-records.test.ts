// Tests Apache Kafka's kafka-delete-records tool.
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { type TestCluster, startTestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, sendByPartition, withAdmin } from '../support/clients/kafka.ts'
import { runKafkaTool } from '../support/java/kafka-tools.ts'

let cluster: TestCluster
let directory: string
beforeAll(async () => {
  cluster = await startTestCluster()
  directory = await mkdtemp(join(tmpdir(), 'gregor-delete-records-'))
}, 90_000)
afterAll(async () => {
  await cluster?.dispose()
  if (directory !== undefined) await rm(directory, { recursive: true, force: true })
})

test('deletes records and reports the reason for each partition that fails', async () => {
  const kafka = kafkaClient(cluster.bootstrap)
  await withAdmin(kafka, (admin) =>
    admin.createTopics({ topics: [{ topic: 'orders', numPartitions: 3 }], waitForLeaders: true })
  )
  const producer = kafka.producer()
  await producer.connect()
  const messages = Array.from({ length: 30 }, (_, index) => ({ value: `${index}`, partition: index % 3 }))
  await sendByPartition(producer, { topic: 'orders', messages })
  await producer.disconnect()

  const partitions = [4, -1, 11].map((offset, partition) => ({ topic: 'orders', partition, offset }))
  const file = join(directory, 'offsets.json')
  await writeFile(file, JSON.stringify({ partitions, version: 1 }))
  const where = ['--bootstrap-server', cluster.bootstrap, '--offset-json-file', file]
  const { stdout } = await runKafkaTool('org.apache.kafka.tools.DeleteRecordsCommand', where)
  expect(stdout).toMatch(/orders-0\s+low_watermark: 4/)
  expect(stdout).toMatch(/orders-1\s+low_watermark: 10/)
  expect(stdout).toMatch(/orders-2\s+error: .*OffsetOutOfRangeException/)
  const offsets = await withAdmin(kafka, (admin) => admin.fetchTopicOffsets('orders'))
  expect(new Map(offsets.map(({ partition, low }) => [partition, low]))).toEqual(
    new Map([
      [0, '4'],
      [1, '10'],
      [2, '0']
    ])
  )
}, 120_000)
