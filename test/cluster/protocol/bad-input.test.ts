// Sends malformed input to a real broker. The broker must return the protocol's error or close the connection, log one
// line, and keep running.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { ErrorCode, buildRecordBatch } from '@gregor/protocol'
import { ApiVersionsApi } from '@gregor/protocol/messages/api-versions'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { createCluster, type TestCluster } from '@gregor/testing'
import { layoutOf, readAll } from '../../support/clients/reader.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

let cluster: TestCluster
const open: RawClient[] = []
beforeAll(async () => {
  cluster = await createCluster()
}, 90_000)
afterAll(() => cluster?.stop(), 60_000)
afterEach(async () => {
  for (const client of open.splice(0)) client.close()
  expect(cluster.broker(1).state).toBe('running')
  const { errorCode } = await (
    await dial()
  ).request(ApiVersionsApi, 0, { clientSoftwareName: '', clientSoftwareVersion: '' })
  expect(errorCode).toBe(0)
})

async function dial(): Promise<RawClient> {
  const client = await rawClient(cluster.broker(1).port)
  open.push(client)
  return client
}

/** Builds a frame with a v1 request header. By default, the body is all zeros. */
function frame(apiKey: number, version: number, body = Buffer.alloc(8)): Buffer {
  const header = Buffer.alloc(14)
  header.writeInt32BE(10 + body.length, 0)
  header.writeInt16BE(apiKey, 4)
  header.writeInt16BE(version, 6)
  header.writeInt32BE(77, 8)
  header.writeInt16BE(-1, 12)
  return Buffer.concat([header, body])
}

const logged = (pattern: RegExp) => until(`the log has ${pattern}`, () => pattern.test(cluster.logs))

const recordBatch = () =>
  buildRecordBatch({ records: [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: 1_700_000_000_000 }] })

async function produceOne(topic: string, records: Buffer) {
  const client = await dial()
  const response = await client.request(ProduceApi, 11, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 5000,
    topicData: [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }]
  })
  return response.responses[0]!.partitionResponses[0]!
}

describe('bad input', () => {
  test('the connection is closed if the client sends garbage', async () => {
    const client = await dial()
    client.write(Buffer.from('no such protocol, but many bytes of something else entirely'))
    await client.closed
  })

  test('an HTTP request gets a human-readable response', async () => {
    const response = await fetch(`http://127.0.0.1:${cluster.broker(1).port}/`).catch((error: Error) => error)
    expect(response).toBeInstanceOf(Response)
    expect(await (response as Response).text()).toMatch(/Kafka/)
  })

  test.each([
    ['negative', -1],
    ['over the limit', 0x7f_ff_ff_ff]
  ])('the connection is closed if the frame size is %s', async (_, size) => {
    const client = await dial()
    const bytes = Buffer.alloc(4)
    bytes.writeInt32BE(size)
    client.write(bytes)
    await client.closed
    await logged(/Closed a connection: the client .*(?:-1|2147483647)/)
  })

  test('an unknown API key closes the connection', async () => {
    const client = await dial()
    client.write(frame(999, 0))
    await client.closed
    await logged(/999/)
  })

  test('an unknown version of a known API closes the connection', async () => {
    const client = await dial()
    client.write(frame(MetadataApi.key, 99))
    await client.closed
    await logged(/99/)
  })

  test('an ApiVersions request with an unknown version gets UNSUPPORTED_VERSION in a version 0 response', async () => {
    const client = await dial()
    client.write(frame(ApiVersionsApi.key, 99))
    const answer = await client.frame()
    expect(answer.readInt32BE(0)).toBe(77)
    expect(answer.readInt16BE(4)).toBe(ErrorCode.UNSUPPORTED_VERSION)
  })

  test('the connection is closed if a body is shorter than its declared length', async () => {
    const client = await dial()
    const body = Buffer.alloc(4)
    body.writeInt32BE(0x7f_ff_ff_f0)
    client.write(frame(MetadataApi.key, 1, body))
    await client.closed
  })

  test.each(['', '.', '..', '../x', 'a/b', 'nul\0', 'x'.repeat(250), 'ümlaut'])(
    'the topic name %j is rejected',
    async (name) => {
      const client = await dial()
      const { topics } = await client.request(CreateTopicsApi, 7, {
        topics: [{ name, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
        timeoutMs: 5000
      })
      expect(topics[0]).toMatchObject({ name, errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION })
      expect(topics[0]!.errorMessage).toBeTruthy()
    }
  )

  test('a corrupt batch is rejected, and none of its records are stored', async () => {
    const client = await dial()
    await client.request(CreateTopicsApi, 7, {
      topics: [{ name: 'corrupt', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
      timeoutMs: 10_000
    })
    expect((await produceOne('corrupt', recordBatch())).errorCode).toBe(0)
    const bad = recordBatch()
    bad[bad.length - 1]! ^= 0xff
    expect((await produceOne('corrupt', bad)).errorCode).toBe(ErrorCode.CORRUPT_MESSAGE)
    expect(await readAll(layoutOf(cluster), 'corrupt', { partitions: 1 })).toHaveLength(1)
  })
})
