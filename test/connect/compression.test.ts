import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { batchesOf, CompressionCodec, compressionOf, isControl } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { rawClient } from '../support/clients/raw-client.ts'
import { ConnectClient } from './support/connect.ts'

const directory = mkdtempSync(join(tmpdir(), 'gregor-compression-'))
const lines = ['a', 'b'].map((letter) => letter.repeat(1000))
let cluster: TestCluster

beforeAll(async () => {
  writeFileSync(join(directory, 'lines.txt'), `${lines.join('\n')}\n`)
  cluster = await startTestCluster({ brokers: 1, settings: { 'connect.file.roots': directory } })
})
afterAll(async () => {
  await cluster?.dispose()
  rmSync(directory, { recursive: true })
})

test.each(['GZIP', 'SNAPPY', 'LZ4', 'ZSTD'] as const)('a source writes batches with the codec %s', async (codec) => {
  const connect = new ConnectClient(cluster)
  const topic = codec.toLowerCase()
  const created = await connect.create(topic, {
    'connector.class': 'FileStreamSource',
    file: 'lines.txt',
    topic,
    'value.converter': 'string',
    'producer.override.compression.type': topic
  })
  expect(created.gregor?.warnings).toBeUndefined()
  expect((await connect.untilRecords(topic, 2)).map(({ value }) => value)).toEqual(lines)
  expect((await connect.send(`GET /connectors/${topic}/offsets`)).text).toContain('2002')
  await connect.ok(`DELETE /connectors/${topic}`)

  const client = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const topics = [
    { topic, topicId: ZERO_TOPIC_ID, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }] }
  ]
  const { responses } = await client.request(FetchApi, 12, { maxWaitMs: 0, minBytes: 0, maxBytes: 1 << 20, topics })
  client.close()
  const batches = [...batchesOf(responses[0]!.partitions[0]!.records!)].filter(
    ({ attributes }) => !isControl(attributes)
  )
  expect(new Set(batches.map(({ attributes }) => compressionOf(attributes)))).toEqual(
    new Set([CompressionCodec[codec]])
  )
})
