// Tests Producer and Consumer against three broker processes. The tests run twice: once over a socket, and once inside
// a fourth broker that runs in the test process.
import { randomBytes } from 'node:crypto'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals'
import {
  checked,
  type ClientContext,
  Cluster,
  Consumer,
  dialWith,
  endOffsets,
  fetchCommitted,
  parseBootstrap,
  Producer,
  retry
} from '@gregor/client'
import type { Caller } from '@gregor/http'
import { ErrorCode } from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { type Broker, startBroker } from '../../../packages/apps/server/src/embed/start-broker.ts'
import { Callers } from '../../../packages/services/http/src/acting/callers.ts'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'

jest.setTimeout(120_000)

const settings = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 }
let cluster: TestCluster
let embedded: Broker
const contexts = new Map<string, ClientContext>()

beforeAll(async () => {
  cluster = await startTestCluster({
    brokers: 4,
    later: [4],
    settings: Object.fromEntries(Object.entries(settings).map(([key, value]) => [key, String(value)]))
  })
  const socket: ClientContext = {
    cluster: new Cluster({ bootstrap: parseBootstrap(cluster.bootstrap), dial: dialWith({ timeoutMs: 30_000 }) }),
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    pause: (delayMs, signal) => wait(delayMs, undefined, { signal }).catch(() => {}),
    newId: () => randomBytes(16).toString('base64url'),
    stopping: new AbortController().signal,
    remark: () => {},
    retryTimeoutMs: 60_000
  }
  contexts.set('socket', socket)
  // Create the internal topics before broker 4 starts, so that every coordinator is a broker that can be killed.
  await retry(socket, () => socket.cluster.transactionCoordinator('any'))
  await retry(socket, () => socket.cluster.coordinator('any', socket.pause))
  contexts.set('in-broker', { ...(await startEmbedded()).openSession({ timeoutMs: 30_000 }), retryTimeoutMs: 60_000 })
})

afterAll(async () => {
  for (const context of contexts.values()) context.cluster.close()
  await embedded?.stop()
  await cluster?.dispose()
})

/** Starts broker 4 and returns the `Caller` of its HTTP services. That caller uses the broker's own identity. */
async function startEmbedded(): Promise<Caller> {
  const { kafkaPort, rpcPort, adminPort, dataFolder } = cluster.layout.brokers[3]!
  const callers = jest.spyOn(Callers.prototype, 'of')
  embedded = await startBroker({
    'node.id': 4,
    'process.roles': ['broker'],
    listeners: [`PLAINTEXT://127.0.0.1:${kafkaPort}`, `CONTROLLER://127.0.0.1:${rpcPort}`],
    'controller.listener.names': ['CONTROLLER'],
    'controller.quorum.bootstrap.servers': cluster.layout.brokers
      .slice(0, 3)
      .map((voter) => `127.0.0.1:${voter.rpcPort}`),
    'log.dirs': [dataFolder],
    'admin.port': adminPort,
    ...settings
  })
  // The first request loads the HTTP services.
  await (await fetch(`http://127.0.0.1:${adminPort}/v3/clusters`)).text()
  return callers.mock.results[0]!.value as Caller
}

describe.each(['socket', 'in-broker'])('the client over the %s transport', (transport) => {
  let topics = 0

  /** Creates a topic in which each broker, including broker 4, leads one partition. */
  async function setUp() {
    const context = contexts.get(transport)!
    const topic = `${transport}-${topics++}`
    const replicas = [4, 1, 2, 3, 4, 1]
    const partitions = [0, 1, 2, 3].map((partition) => ({ topic, partition }))
    const assignments = partitions.map(({ partition: at }) => ({
      partitionIndex: at,
      brokerIds: replicas.slice(at, at + 3)
    }))
    const created = await (
      await context.cluster.any()
    ).request(CreateTopicsApi, {
      topics: [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
      timeoutMs: 30_000
    })
    checked(created.topics[0]!.errorCode, topic)
    const start = partitions.map((place) => ({ ...place, offset: 0 }))
    const recordOf = (value: string) => ({ key: null, value: Buffer.from(value), timestamp: Date.now() })
    /** Sends the value to every partition. */
    const send = (producer: Producer, value: string) =>
      producer.send(partitions.map((place) => ({ ...place, ...recordOf(value) })))
    const transactional = async (timeoutMs = 60_000) => {
      const producer = new Producer(context, { transaction: { transactionalId: topic, timeoutMs } })
      await producer.initTransactions()
      producer.beginTransaction()
      return producer
    }
    /**
     * Reads to the current end of the topic. If `isSettled` is true, it waits for the markers of all finished
     * transactions before reading.
     */
    const read = async ({ readCommitted = true, isSettled = true } = {}) => {
      const ends = await retry(context, async () => {
        const all = await endOffsets(context.cluster, partitions)
        const stable = await endOffsets(context.cluster, partitions, { readCommitted })
        if (isSettled && stable.some(({ offset }, at) => offset < all[at]!.offset))
          checked(ErrorCode.OFFSET_NOT_AVAILABLE, topic)
        return stable
      })
      const consumer = new Consumer(context, { readCommitted, endOf: ({ partition }) => ends[partition]!.offset })
      const values = partitions.map((): string[] => [])
      for await (const { place, records } of consumer.readToEnd(start))
        values[place.partition]!.push(...Array.from(records, ({ value }) => String(value)))
      return values
    }
    const committed = () =>
      retry(context, async () => {
        const coordinator = await context.cluster.coordinator(topic, context.pause)
        const { errorCode, offsets } = await fetchCommitted(coordinator, topic, { partitions })
        checked(errorCode, topic)
        return offsets.map(({ offset }) => offset)
      })
    const everywhere = (...values: string[]) => partitions.map(() => values)
    return { context, topic, start, recordOf, send, transactional, read, committed, everywhere }
  }

  test('reads back pipelined batches in order', async () => {
    const { context, topic, recordOf, read, everywhere } = await setUp()
    const producer = new Producer(context, { batchBytesMax: 500 })
    const values = Array.from({ length: 1000 }, (_, index) => `record ${index}`)
    for (const value of values) for (const partition of [0, 1, 2, 3]) producer.append(topic, partition, recordOf(value))
    await producer.flush()
    expect(await read()).toEqual(everywhere(...values))
  })

  test('resumes a subscription at the committed offsets', async () => {
    const { context, topic, start, send } = await setUp()
    const producer = new Producer(context)
    for (const value of ['first', 'second']) {
      await send(producer, value)
      const consumer = new Consumer(context)
      const subscription = await consumer.subscribe({
        group: topic,
        subscription: { subscribedTopicNames: [topic] },
        startOf: (places) => places.map((place) => ({ ...place, offset: 0 }))
      })
      const values: string[] = []
      while (values.length < start.length) {
        await subscription.sync()
        for (const { records } of await consumer.poll()) values.push(...Array.from(records, (one) => String(one.value)))
      }
      expect(values).toEqual(start.map(() => value))
      expect(await subscription.commit(consumer.positions)).toBe(true)
      await consumer.close()
    }
  })

  test('exposes records and offsets to read_committed consumers only after a commit', async () => {
    const { topic, recordOf, send, transactional, read, committed, everywhere } = await setUp()
    const producer = await transactional()
    await send(producer, 'a')
    await producer.sendOffsets(topic, [{ topic, partition: 0, offset: 7 }])
    expect(await read({ isSettled: false })).toEqual(everywhere())
    await producer.commitTransaction()
    producer.beginTransaction()
    await send(producer, 'aborted')
    await producer.sendOffsets(topic, [{ topic, partition: 0, offset: 8 }])
    await producer.abortTransaction()
    producer.beginTransaction()
    await producer.commitTransaction()
    producer.beginTransaction()
    await send(producer, 'b')
    for (const partition of [0, 1, 2, 3]) producer.append(topic, partition, recordOf('c'))
    await producer.commitTransaction()
    expect(await read()).toEqual(everywhere('a', 'b', 'c'))
    expect(await read({ readCommitted: false })).toEqual(everywhere('a', 'aborted', 'b', 'c'))
    expect(await committed()).toEqual([7])
  })

  test('must abort the transaction after a record is rejected, and can then start a new one', async () => {
    const { send, transactional, read, everywhere } = await setUp()
    const producer = await transactional()
    await send(producer, 'aborted')
    expect((await send(producer, 'x'.repeat(1_100_000)))[0]).toMatchObject({
      error: { code: ErrorCode.MESSAGE_TOO_LARGE }
    })
    await expect(producer.commitTransaction()).rejects.toThrow('the transaction must be aborted')
    await producer.abortTransaction()
    producer.beginTransaction()
    await send(producer, 'a')
    await producer.commitTransaction()
    expect(await read()).toEqual(everywhere('a'))
  })

  test('fences the previous producer with the same transactional id', async () => {
    const { send, transactional, read, everywhere } = await setUp()
    const zombie = await transactional()
    await send(zombie, 'zombie')
    const successor = await transactional()
    const fenced = { code: ErrorCode.PRODUCER_FENCED, retriable: false }
    await expect(zombie.commitTransaction()).rejects.toMatchObject(fenced)
    await expect(send(zombie, 'late')).rejects.toMatchObject(fenced)
    await send(successor, 'a')
    await successor.commitTransaction()
    expect(await read()).toEqual(everywhere('a'))
  })

  test('commits a transaction whose coordinator was killed', async () => {
    const { context, topic, send, transactional, read, committed, everywhere } = await setUp()
    const producer = await transactional(120_000)
    await send(producer, 'a')
    const { port } = (await context.cluster.transactionCoordinator(topic)).address
    const { id } = cluster.layout.brokers.find(({ kafkaPort }) => kafkaPort === port)!
    await killBroker(cluster, id)
    try {
      await Promise.all([send(producer, 'b'), producer.sendOffsets(topic, [{ topic, partition: 0, offset: 2 }])])
      await producer.commitTransaction()
      expect(await read()).toEqual(everywhere('a', 'b'))
      expect(await committed()).toEqual([2])
    } finally {
      await cluster.start(id)
      await cluster.ready(60_000)
    }
  })
})
