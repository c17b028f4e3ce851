// Uses real sockets to test connections that share a small memory budget.
import { afterEach, expect, test } from '@jest/globals'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { KafkaBroker } from '../../src/broker.ts'
import { CONNECTION_BYTES } from '../../src/memory/connection-budget.ts'
import { REQUEST_OVERHEAD_BYTES } from '../../src/memory/request-admission.ts'
import { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'
import { TestClient } from '../support/test-client.ts'

const mebibyte = 1024 * 1024
/** This limit leaves 16 MiB for requests. */
const config = { 'gregor.memory.max.bytes': String(192 * mebibyte) }

const clients: TestClient[] = []
let broker: KafkaBroker
afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await broker.stop({ graceMs: 0 })
})

async function start() {
  const harness = new Harness({ config })
  broker = harness.listen()
  await broker.start()
  const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
  return { harness, topicId }
}

async function connect(): Promise<TestClient> {
  const client = await TestClient.connect(broker.addresses[0]!.port)
  clients.push(client)
  return client
}

const tenMebibytes = batchOf(['x'.repeat(10 * mebibyte)])
const produceTo = (topicId: string) => ({
  acks: -1,
  timeoutMs: 60_000,
  topicData: [{ topicId, partitionData: [{ index: 0, records: tenMebibytes }] }]
})
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

test('gregor.memory.max.bytes: large requests wait for memory, while small ones are admitted', async () => {
  const { harness, topicId } = await start()
  const held = (harness.replicas.held = [] as (() => void)[])
  const producers = [await connect(), await connect(), await connect()]
  const responses = producers.map((producer) => producer.call(ProduceApi, 13, produceTo(topicId)))
  while (held.length === 0) await turn()
  const other = await connect()
  for (let round = 0; round < 50; round++) await other.call(MetadataApi, 9, { topics: null })
  // One request has fully arrived. For the other two, the broker has read only the first chunk from the socket.
  expect(held).toHaveLength(1)
  held[0]!()
  while (held.length < 2) await turn()
  held[1]!()
  while (held.length < 3) await turn()
  held[2]!()
  for (const response of responses) expect((await response).responses[0]!.partitionResponses[0]!.errorCode).toBe(0)
})

test('a connection is closed if its incomplete request blocks other connections for too long', async () => {
  const { harness, topicId } = await start()
  const stuck = await connect()
  stuck.socket.write(stuck.frame(ProduceApi, 13, produceTo(topicId)).subarray(0, 1000))
  const alone = await connect()
  await alone.call(MetadataApi, 9, { topics: null })
  harness.time.advance(60_000)
  expect(stuck.closed).toBe(false)
  const waiting = await connect()
  const response = waiting.call(ProduceApi, 13, produceTo(topicId))
  while (harness.logger.lines.length === 0) {
    harness.time.advance(5000)
    await turn()
  }
  await stuck.untilClosed()
  expect(harness.logger.lines).toEqual([expect.stringContaining('did not send the rest of a request within')])
  expect((await response).responses[0]!.partitionResponses[0]!.errorCode).toBe(0)
})

const small = (topicId: string, partitions = 1) => ({
  ...produceTo(topicId),
  topicData: [
    { topicId, partitionData: Array.from({ length: partitions }, () => ({ index: 0, records: batchOf(['a']) })) }
  ]
})

test('small pipelined requests count with their overhead, also after their connection is closed', async () => {
  const { harness, topicId } = await start()
  const { requests, connections } = broker.inside().memory
  const held = (harness.replicas.held = [] as (() => void)[])
  const producers = await Promise.all(Array.from({ length: 6 }, connect))
  const frame = producers[0]!.frame(ProduceApi, 13, small(topicId))
  for (const { socket } of producers) socket.write(Buffer.concat(Array<Buffer>(400).fill(frame)))
  while (requests.waiting === 0) await turn()
  const cost = frame.length + REQUEST_OVERHEAD_BYTES
  expect(held).toHaveLength(Math.floor(requests.bytesMax / cost))
  const stopped = broker.stop({ graceMs: 0 })
  harness.time.advance(0)
  await stopped
  expect([connections.usedBytes, requests.usedBytes]).toEqual([0, held.length * cost])
  for (const answer of held) answer()
  await turn()
  expect(requests.usedBytes).toBe(0)
})

test('a Produce request that waits for memory for its partitions is not overtaken', async () => {
  const { harness, topicId } = await start()
  const { batches } = broker.inside().memory
  const held = (harness.replicas.held = [] as (() => void)[])
  batches.take(batches.bytesMax)
  const producer = await connect()
  producer.socket.write(Buffer.concat([50, 1].map((count) => producer.frame(ProduceApi, 13, small(topicId, count)))))
  while (batches.waiting === 0) await turn()
  expect(held).toEqual([])
  harness.replicas.held = undefined
  batches.release(batches.bytesMax)
  expect([(await producer.next())!.readInt32BE(0), (await producer.next())!.readInt32BE(0)]).toEqual([1, 2])
  expect(batches.usedBytes).toBe(0)
})

test('a connection is closed if its waiting fetch keeps the memory for lists from others', async () => {
  const { harness, topicId } = await start()
  const { lists } = broker.inside().memory
  const partitions = Array.from({ length: 30_000 }, () => ({ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }))
  const fetch = { maxWaitMs: 3_600_000, minBytes: 1, topics: [{ topicId, partitions }] }
  const [waiting, next] = [await connect(), await connect()]
  waiting.socket.write(waiting.frame(FetchApi, 13, fetch))
  while (lists.usedBytes === 0) await turn()
  const response = next.call(FetchApi, 13, { ...fetch, maxWaitMs: 0 })
  while (lists.waiting === 0) await turn()
  harness.time.advance(35_000)
  expect((await response).responses[0]!.partitions).toHaveLength(30_000)
  expect(harness.logger.lines).toEqual([expect.stringContaining('had a large request in progress for 35 s')])
})

test('a connection is refused when the memory for connections is used up', async () => {
  const { harness } = await start()
  const { connections } = broker.inside().memory
  connections.tryTake(connections.bytesMax - CONNECTION_BYTES.plaintext)
  await (await connect()).call(MetadataApi, 9, { topics: null })
  await (await connect()).untilClosed()
  expect(harness.logger.lines).toEqual([expect.stringContaining('the memory for connections is used up')])
})
