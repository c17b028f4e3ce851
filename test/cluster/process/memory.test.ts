// Puts a broker under memory pressure, using full-speed producers, consumers that never read, and a frozen follower.
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { type Socket, connect } from 'node:net'
import { setTimeout as pause } from 'node:timers/promises'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterAll, afterEach, beforeAll, expect, test } from '@jest/globals'
import {
  ErrorCode,
  baseOffsetOf,
  batchesOf,
  buildRecordBatch,
  encodeRequest,
  errorInfo,
  recordsOf
} from '@gregor/protocol'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { FetchApi, type FetchRequestInput } from '@gregor/protocol/messages/fetch'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { type TestCluster, activeController, startTestCluster } from '../../support/brokers/cluster.ts'
import { type RawClient, rawClient } from '../../support/clients/raw-client.ts'
import { until } from '../../support/until.ts'

const mebibyte = 1024 * 1024
/**
 * With this limit, requests and responses each get 32 MiB. Without a limit, the broker could use twice as much memory
 * in this test.
 */
const memoryBytesMax = 256 * mebibyte

const topic = 'flood'
const partitions = 4
const producers = 64
const requestsAhead = 4
const requestsEach = 16
const recordBytes = 256 * 1024
const slowConsumers = 1000

let cluster: TestCluster
const open: RawClient[] = []
const sockets: Socket[] = []
beforeAll(async () => {
  const settings = {
    'gregor.memory.max.bytes': String(memoryBytesMax),
    // Otherwise the watchdog would kill the follower that the test freezes.
    'stopped.process.kill.ms': '0',
    // All consumers connect at once. If the listen backlog were small, the kernel would reset connections while the
    // broker is busy.
    'socket.listen.backlog.size': String(2 * slowConsumers)
  }
  cluster = await startTestCluster({ settings })
}, 90_000)
afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy()
  for (const client of open.splice(0)) client.close()
})
afterAll(() => cluster?.dispose(), 60_000)

const portOf = (id: number): number => cluster.layout.brokers[id - 1]!.kafkaPort

async function dial(id: number): Promise<RawClient> {
  const client = await rawClient(portOf(id))
  open.push(client)
  return client
}

/** Creates a topic in which the first broker in `replicas` is the leader of every partition. */
async function createTopic(replicas: readonly number[]): Promise<void> {
  const assignments = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    brokerIds: replicas
  }))
  const client = await dial(1)
  const created = await client.request(CreateTopicsApi, 5, {
    topics: [{ name: topic, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
    timeoutMs: 10_000,
    validateOnly: false
  })
  expect(created.topics[0]?.errorCode).toBe(ErrorCode.NONE)
}

interface Acknowledged {
  readonly key: string
  readonly partition: number
  readonly offset: number
}

interface Producer {
  readonly client: RawClient
  readonly partition: number
  readonly batches: readonly { readonly key: string; readonly records: Buffer }[]
}

/** Builds all batches in advance. On a busy machine, the test would otherwise send more slowly than the broker reads. */
async function prepareProducer(leader: number, number: number): Promise<Producer> {
  const value = Buffer.alloc(recordBytes, number)
  const batches = Array.from({ length: requestsEach }, (_, round) => {
    const key = `${number}-${round}`
    const record = { key: Buffer.from(key), value, timestamp: 1_700_000_000_000 }
    return { key, records: buildRecordBatch({ records: [record] }) }
  })
  return { client: await dial(leader), partition: number % partitions, batches }
}

const prepareProducers = (leader: number, first: number, count: number): Promise<Producer[]> =>
  Promise.all(Array.from({ length: count }, (_, index) => prepareProducer(leader, first + index)))

/** Sends pipelined requests until the broker has acknowledged all of them. Returns the acknowledgements. */
async function produce({ client, partition, batches }: Producer): Promise<Acknowledged[]> {
  const trySend = async (records: Buffer) => {
    const response = await client.request(ProduceApi, 11, {
      transactionalId: null,
      acks: -1,
      timeoutMs: 20_000,
      topicData: [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: partition, records }] }]
    })
    return response.responses[0]!.partitionResponses[0]!
  }
  const send = async (round: number): Promise<Acknowledged> => {
    const { key, records } = batches[round]!
    for (;;) {
      const { errorCode, baseOffset } = await trySend(records)
      if (errorCode === ErrorCode.NONE) return { key, partition, offset: baseOffset }
      if (!errorInfo(errorCode).retriable) throw new Error(`a producer was answered ${errorInfo(errorCode).name}`)
      await pause(100)
    }
  }
  const ahead: Promise<Acknowledged>[] = []
  const acknowledged: Acknowledged[] = []
  for (let round = 0; round < requestsEach; round++) {
    if (ahead.length === requestsAhead) acknowledged.push(await ahead.shift()!)
    ahead.push(send(round))
  }
  return [...acknowledged, ...(await Promise.all(ahead))]
}

function fetchOf(partition: number, fetchOffset: number): FetchRequestInput {
  const wish = { partition, fetchOffset, partitionMaxBytes: 50 * mebibyte }
  const topics = [{ topic, topicId: ZERO_TOPIC_ID, partitions: [wish] }]
  return { maxWaitMs: 500, minBytes: 1, maxBytes: 50 * mebibyte, topics }
}

/** Starts a consumer that requests 50 MiB and never reads the response. */
async function neverRead(leader: number, partition: number): Promise<void> {
  const socket = connect(portOf(leader), '127.0.0.1')
  sockets.push(socket)
  socket.on('error', () => {})
  socket.pause()
  await once(socket, 'connect')
  const request = { correlationId: 1, clientId: 'slow', version: 12, message: fetchOf(partition, 0) }
  for (const chunk of encodeRequest(FetchApi, request)) socket.write(chunk)
}

/** Consumes a partition and returns the key of each batch, by offset. */
async function readKeys(leader: number, partition: number, end: number): Promise<Map<number, string>> {
  const client = await dial(leader)
  const keys = new Map<number, string>()
  for (let offset = 0; offset < end;) {
    const response = await client.request(FetchApi, 12, fetchOf(partition, offset))
    const { errorCode, records } = response.responses[0]!.partitions[0]!
    expect(errorCode).toBe(ErrorCode.NONE)
    for (const { position } of batchesOf(records ?? Buffer.alloc(0))) {
      const [record] = recordsOf(records!, { at: position, decompressedBytesMax: mebibyte })
      offset = baseOffsetOf(records!, position) + 1
      keys.set(offset - 1, String(record!.key))
    }
  }
  return keys
}

/** Sends Metadata requests continuously on a separate connection. */
class Beats {
  answered = 0
  longestMs = 0
  #running = true
  readonly #ended: Promise<void>

  constructor(client: RawClient) {
    this.#ended = this.#beat(client)
  }

  async stop(): Promise<void> {
    this.#running = false
    await this.#ended
  }

  async #beat(client: RawClient): Promise<void> {
    while (this.#running) {
      const askedMs = performance.now()
      await client.request(MetadataApi, 12, { topics: [], allowAutoTopicCreation: false })
      this.answered++
      this.longestMs = Math.max(this.longestMs, performance.now() - askedMs)
      await pause(20)
    }
  }
}

/** Returns the peak memory of a broker's process. */
async function memoryPeak(id: number): Promise<number> {
  const status = await readFile(`/proc/${cluster.process(id).pid}/status`, 'utf8')
  return Number(/^VmHWM:\s+(\d+) kB$/m.exec(status)![1]) * 1024
}

/** Returns how many times a broker's connections had to wait for the given memory pool. */
async function waitsFor(share: string, id: number): Promise<number> {
  const url = `http://127.0.0.1:${cluster.layout.brokers[id - 1]!.adminPort}/metrics`
  const text = await (await fetch(url)).text()
  return Number(new RegExp(`^gregor_memory_share_waits_total{share="${share}"} (\\d+)$`, 'm').exec(text)![1])
}

test('memory stays bounded, small requests are served, and no acknowledged record is lost', async () => {
  const stopped = (await activeController(cluster.layout)) === 3 ? 2 : 3
  const leader = 1
  await createTopic([leader, 2, 3])
  const early = await Promise.all((await prepareProducers(leader, 0, 8)).map(produce))
  const flood = await prepareProducers(leader, 100, producers)
  await Promise.all(Array.from({ length: slowConsumers }, (_, number) => neverRead(leader, number % partitions)))
  await until('consumers wait for memory', async () => (await waitsFor('answers', leader)) > 0)

  // Node accepts one connection per turn of its event loop. A response on this connection proves that the broker has
  // accepted all earlier connections. The flood therefore starts only after they have left the listen backlog.
  const probe = await dial(leader)
  await probe.request(MetadataApi, 12, { topics: [], allowAutoTopicCreation: false })
  const beats = new Beats(probe)
  cluster.process(stopped).signal('SIGSTOP')
  const late = await Promise.all(flood.map(produce))
  expect(await waitsFor('requests', leader)).toBeGreaterThan(0)

  const acknowledged = [...early, ...late].flat()
  expect(acknowledged).toHaveLength((8 + producers) * requestsEach)
  for (let partition = 0; partition < partitions; partition++) {
    const mine = acknowledged.filter((each) => each.partition === partition)
    const keys = await readKeys(leader, partition, Math.max(...mine.map(({ offset }) => offset)) + 1)
    expect(mine.filter(({ key, offset }) => keys.get(offset) !== key)).toEqual([])
  }
  cluster.process(stopped).signal('SIGCONT')

  await beats.stop()
  expect(beats.answered).toBeGreaterThan(20)
  // The delay must stay below the 10 s session timeout, or a consumer would be removed from its group. Most of the
  // delay comes from the test's own work.
  expect(beats.longestMs).toBeLessThan(10_000)
  // The allocator retains some freed memory.
  for (const id of [1, 2, 3]) expect(await memoryPeak(id)).toBeLessThan(memoryBytesMax * 1.2)
}, 120_000)
