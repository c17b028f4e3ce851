import { afterEach, describe, expect, test } from '@jest/globals'
import { kinds, type QuotaKey } from '@gregor/metadata'
import { decodeResponse } from '@gregor/protocol'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import type { KafkaBroker } from '../../src/broker.ts'
import { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'
import { TestClient } from '../support/test-client.ts'

let broker: KafkaBroker | undefined
const clients: TestClient[] = []

afterEach(async () => {
  for (const client of clients.splice(0)) client.close()
  await broker?.stop({ graceMs: 0 })
})

/** Starts a broker with a frozen clock and a default quota. */
async function start(type: string, key: QuotaKey, limit: number, config: Readonly<Record<string, string>> = {}) {
  const harness = new Harness({ config })
  const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
  harness.cluster.replay([kinds.quotas.record(new Map([[type, null]]), key, limit)])
  broker = harness.listen()
  await broker.start()
  const { port } = broker.addresses[0]!
  const connect = async (): Promise<TestClient> => {
    const client = await TestClient.connect(port)
    clients.push(client)
    return client
  }
  return { harness, broker, topicId, connect }
}

const anyTopics = { topics: null }

describe('the connection of a client that has exceeded its quota', () => {
  const produceTo = (topicId: string) => ({
    acks: 1,
    timeoutMs: 1000,
    topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf(['a']) }] }]
  })

  test('is not read until the throttle time has passed, but other connections are still served', async () => {
    const { harness, topicId, connect } = await start('user', 'producer_byte_rate', 1)
    const [muted, other] = [await connect(), await connect()]
    const { throttleTimeMs } = await muted.call(ProduceApi, 13, produceTo(topicId))
    expect(throttleTimeMs).toBeGreaterThan(10_000)
    const responded = muted.received.length
    muted.socket.write(
      Buffer.concat([muted.frame(MetadataApi, 13, anyTopics), muted.frame(MetadataApi, 13, anyTopics)])
    )
    const askOther = async (): Promise<void> => {
      for (let request = 0; request < 10; request++) await other.call(MetadataApi, 13, anyTopics)
    }
    await askOther()
    harness.time.advance(throttleTimeMs - 1)
    await askOther()
    expect(muted.received).toHaveLength(responded)
    harness.time.advance(1)
    for (const correlationId of [2, 3]) {
      expect(decodeResponse(MetadataApi, (await muted.next())!, 13).correlationId).toBe(correlationId)
    }
  })

  test('still serves the requests that a producer with acks=0 sent before it closed', async () => {
    const { harness, topicId, connect } = await start('user', 'producer_byte_rate', 1)
    const [client, other] = [await connect(), await connect()]
    const frame = client.frame(ProduceApi, 13, { ...produceTo(topicId), acks: 0 })
    client.socket.write(frame)
    while (harness.replicas.appends.length === 0) await other.call(MetadataApi, 13, anyTopics)
    client.socket.end(Buffer.concat([frame, frame]))
    // These round trips let the broker see the end of the stream while the connection is throttled.
    for (let request = 0; request < 10; request++) await other.call(MetadataApi, 13, anyTopics)
    expect(harness.replicas.appends).toHaveLength(1)
    while (!client.closed) {
      await other.call(MetadataApi, 13, anyTopics)
      harness.time.advance(10_000)
    }
    expect(harness.replicas.appends).toHaveLength(3)
  })

  test('does not count as idle while throttled', async () => {
    const config = { 'connections.max.idle.ms': '2000' }
    const { harness, broker: running, topicId, connect } = await start('user', 'producer_byte_rate', 1, config)
    const client = await connect()
    const { throttleTimeMs } = await client.call(ProduceApi, 13, produceTo(topicId))
    harness.time.advance(throttleTimeMs + 1999)
    expect(running.connectionCount).toBe(1)
    await client.call(MetadataApi, 13, anyTopics)
    harness.time.advance(4001)
    await client.untilClosed()
  })
})

test('a new connection is closed if its address has exceeded connection_creation_rate', async () => {
  const { harness, broker: running, connect } = await start('ip', 'connection_creation_rate', 1)
  const first = await Promise.all(Array.from({ length: 10 }, connect))
  for (const client of first) await client.call(MetadataApi, 13, anyTopics)
  const held = await connect()
  held.socket.write(held.frame(MetadataApi, 13, anyTopics))
  await first[0]!.call(MetadataApi, 13, anyTopics)
  expect(running.connectionCount).toBe(10)
  expect([held.received.length, held.closed]).toEqual([0, false])
  harness.time.advance(1000)
  await held.untilClosed()
  expect(held.received).toHaveLength(0)
  expect(harness.logger.lines).toContain('Refused a connection: its address has exceeded connection_creation_rate')
  harness.time.advance(11_000)
  await (await connect()).call(MetadataApi, 13, anyTopics)
})

test('max.connections, inter.broker.listener.name: operators can still connect to the inter-broker listener when the other listeners have reached the connection limit', async () => {
  const config = { 'max.connections': '1', 'inter.broker.listener.name': 'inside' }
  broker = new Harness({ config }).listen(undefined, ['OUTSIDE', 'INSIDE'])
  await broker.start()
  const connectTo = async (name: string): Promise<TestClient> => {
    const client = await TestClient.connect(broker!.addresses.find((address) => address.name === name)!.port)
    clients.push(client)
    return client
  }
  await (await connectTo('OUTSIDE')).call(MetadataApi, 13, anyTopics)
  await (await connectTo('OUTSIDE')).untilClosed()
  await (await connectTo('INSIDE')).call(MetadataApi, 13, anyTopics)
})
