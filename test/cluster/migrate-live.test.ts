// Runs `gregor migrate --live` between two in-process clusters. The test plays the role of MirrorMaker.
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { Kafka, logLevel, Partitioners, type Producer, type ProducerConfig } from 'kafkajs'
import { type LiveOptions, runMigrateLive } from '@gregor/cli/io/migrate-live'
import type { Session } from '@gregor/admin'
import { commitOffsets } from '@gregor/admin/groups'
import { Cluster, dialWith, parseBootstrap, retry } from '@gregor/client'
import { createCluster, type TestCluster } from '@gregor/testing'
import { until } from '../support/until.ts'

jest.setTimeout(90_000)

const positions = 'mm2-offsets.kafka.internal'
let kafka: TestCluster
let gregor: TestCluster
let directory: string
let output: string
const clients: Cluster[] = []
const producers: Producer[] = []

beforeAll(async () => {
  const config = { 'offsets.topic.num.partitions': 1, 'transaction.state.log.num.partitions': 1 }
  kafka = await createCluster({ brokers: 1, config })
  gregor = await createCluster({ brokers: 1, config })
  directory = await mkdtemp(join(tmpdir(), 'gregor-live-'))
  output = join(directory, 'mm2.properties')
  await kafka.createTopic('orders', { partitions: 2, config: { 'max.message.bytes': 3_000_000 } })
}, 90_000)
afterAll(async () => {
  for (const client of clients) client.close()
  await Promise.all(producers.map((producer) => producer.disconnect()))
  await Promise.all([kafka?.stop(), gregor?.stop(), rm(directory, { recursive: true })])
}, 60_000)

function sessionAt({ bootstrapServers }: TestCluster): Session {
  const cluster = new Cluster({ bootstrap: parseBootstrap(bootstrapServers), dial: dialWith({ timeoutMs: 30_000 }) })
  clients.push(cluster)
  const session: Partial<Session> = {
    cluster,
    clock: { wallMs: () => Date.now(), monotonicMs: () => performance.now() },
    pause: (delayMs) => wait(delayMs),
    stopping: new AbortController().signal
  }
  return session as Session
}

const live = (options: Partial<LiveOptions> = {}) =>
  runMigrateLive(sessionAt(gregor), {
    from: kafka.bootstrapServers,
    bootstrap: gregor.bootstrapServers,
    timeout: 30,
    output,
    ...options
  })

async function producerAt({ brokers }: TestCluster, config: ProducerConfig = {}): Promise<Producer> {
  const client = new Kafka({ brokers, logLevel: logLevel.NOTHING, connectionTimeout: 30_000 })
  const producer = client.producer({ createPartitioner: Partitioners.DefaultPartitioner, ...config })
  producers.push(producer)
  await producer.connect()
  return producer
}

const orders = (length: number) => ({
  topic: 'orders',
  messages: Array.from({ length }, () => ({ partition: 0, value: 'v' }))
})

async function commit(cluster: TestCluster, offset: number): Promise<void> {
  const session = sessionAt(cluster)
  await retry(session, async () =>
    commitOffsets(await session.cluster.coordinator('billing', session.pause), 'billing', [
      { topic: 'orders', partition: 0, offset }
    ])
  )
}

test('refuses to mirror a cluster to itself', async () => {
  await expect(live({ from: gregor.bootstrapServers })).rejects.toThrow('address with --bootstrap')
})

test('writes a MirrorMaker config for the two clusters but never overwrites an existing file', async () => {
  await live({ dryRun: true })
  await expect(stat(output)).rejects.toThrow('ENOENT')
  expect((await live()).json).toMatchObject({ file: 'written', started: false })
  const text = await readFile(output, 'utf8')
  expect(text.split('\n')).toEqual(
    expect.arrayContaining(['replication.factor=1', 'gregor.producer.max.request.size=3000000'])
  )
  expect((await stat(output)).mode & 0o777).toBe(0o600)
  await writeFile(output, `${text}tasks.max=4\n`)
  expect((await live()).json).toMatchObject({ file: 'kept' })
  expect(await readFile(output, 'utf8')).toBe(`${text}tasks.max=4\n`)
})

test('the mirror counts as caught up only when all records are copied and no transaction is open', async () => {
  const [source, target] = [await producerAt(kafka, { transactionalId: 't' }), await producerAt(gregor)]
  const key = JSON.stringify(['MirrorSourceConnector', { cluster: 'kafka', partition: 0, topic: 'orders' }])
  const copiedUpTo = (offset: number) =>
    target.send({ topic: positions, messages: [{ key, value: JSON.stringify({ offset }) }] })
  const committed = await source.transaction()
  await committed.send(orders(5))
  await committed.commit()
  await commit(kafka, 4)
  await gregor.createTopic(positions)
  expect((await live()).json).toMatchObject({ caughtUp: false, topics: [{ missingPartitions: 2 }] })

  await gregor.createTopic('orders', { partitions: 2 })
  await target.send(orders(5))
  await copiedUpTo(4)
  await until('the marker is written', async () => (await live()).text.includes('Move the groups before the producers'))
  expect((await live()).text).toContain('no offset in Gregor for 1 partition')
  // A group that is still at the first record needs no committed offset. MirrorMaker might never translate such an
  // offset.
  await commit(kafka, 0)
  expect((await live()).json).toMatchObject({ caughtUp: true, groups: [{ missingOffsets: 0, lagInGregor: 5 }] })
  await commit(kafka, 4)
  await commit(gregor, 1)
  expect((await live()).json).toMatchObject({ caughtUp: true, groups: [{ lagInKafka: 2, lagInGregor: 4 }] })

  const open = await source.transaction()
  await open.send(orders(3))
  expect((await live()).json).toMatchObject({ caughtUp: false, topics: [{ behind: 4 }] })
  await open.abort()
  await until('aborted records do not count', async () => (await live()).text.includes('has caught up'))
  await copiedUpTo(3)
  expect((await live()).json).toMatchObject({ caughtUp: false })
})
