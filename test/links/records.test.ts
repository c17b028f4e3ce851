// Copies records between two clusters while the source loses or deletes records. The tests run in order.
import { setTimeout as pause } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import {
  Cluster,
  dialWith,
  endOffsets,
  fetchAt,
  logPlace,
  offsetsAt,
  parseBootstrap,
  unlessFailed
} from '@gregor/client'
import type { LinkResults } from '@gregor/link'
import kafkajs, { type Message } from 'kafkajs'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { ADMIN_TIMEOUT_MS, kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

const LARGE = 'x'.repeat(3_000_000)
let source: TestCluster
let target: TestCluster

async function call(cluster: TestCluster, operation: string, input: Record<string, unknown> = {}): Promise<unknown> {
  const { status, json, text } = await callOperation(cluster, operation, input)
  if (status >= 300) throw new Error(`${operation}: ${status} ${text}`)
  return json
}

const status = async () => ((await call(target, 'link status')) as LinkResults['status']).links[0]!
const incidents = async (topic: string) =>
  (await status()).incidents.filter((one) => one.topic === topic).map(({ code }) => code)

async function caughtUp(): Promise<void> {
  const sinceMs = performance.now()
  const isCaughtUp = async () => {
    const elapsedMs = performance.now() - sinceMs
    return ((await status()).recoveryPointSeconds ?? Infinity) * 1000 < elapsedMs
  }
  await until('the link has caught up', isCaughtUp, 120_000)
}

/** Writes one compressed batch. */
async function write(topic: string, messages: Message[]): Promise<void> {
  const producer = kafkaClient(source.bootstrap).producer({ createPartitioner: () => () => 0 })
  await producer.connect()
  try {
    await producer.send({ topic, messages, compression: kafkajs.CompressionTypes.GZIP })
  } finally {
    await producer.disconnect()
  }
}

const values = (...texts: string[]): Message[] => texts.map((value) => ({ value }))

/** Returns the records of the first partition, each as its offset, the start of its value and its headers. */
async function read({ bootstrap }: TestCluster, topic: string): Promise<string[]> {
  const cluster = new Cluster({
    bootstrap: parseBootstrap(bootstrap, 'the addresses'),
    dial: dialWith({ timeoutMs: 20_000 })
  })
  const attempt = async () => {
    const place = { topic, partition: 0 }
    const [[start], [end]] = await Promise.all([
      offsetsAt(cluster, [place], logPlace.earliest),
      endOffsets(cluster, [place])
    ])
    const records = []
    for (let { offset } = start!; offset < end!.offset;) {
      const fetched = await fetchAt(cluster, { ...place, offset }, { bytesMax: 10 << 20 })
      records.push(...fetched.records)
      offset = fetched.nextOffset
    }
    return records
  }
  const records = await until(`${topic} is readable`, () => unlessFailed(attempt())).finally(() => cluster.close())
  return Array.from(records, ({ offset, value, headers }) =>
    [offset, String(value).slice(0, 5), ...headers.map((header) => `${header.key}=${String(header.value)}`)].join(' ')
  )
}

const deleteBefore = (topic: string, offset: number) =>
  withAdmin(kafkaClient(source.bootstrap), async (admin) => {
    // KafkaJS looks up the leader before it has loaded the topic's metadata.
    await admin.fetchTopicOffsets(topic)
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: String(offset) }] })
  })

beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 3 }).then((cluster) => (source = cluster)),
    startTestCluster({ brokers: 1 }).then((cluster) => (target = cluster))
  ])
  const create = (topic: string, brokers: number[], configs = {}) =>
    call(source, 'topics create', {
      topic,
      assignments: [{ partition: 0, brokers }],
      config: { 'min.insync.replicas': '1', ...configs }
    })
  await create('trimmed', [3])
  await create('risky', [1, 2], { 'unclean.leader.election.enable': 'true', 'max.message.bytes': '5000000' })
  await write('trimmed', values('a', 'b', 'c'))
  await deleteBefore('trimmed', 1)
  await write('risky', values('a'))
  await call(target, 'link create', { name: 'dr', bootstrap: source.bootstrap.split(',') })
  await until('the mirrors exist', async () => (await status()).mirrors.length === 2)
  await caughtUp()
})
afterAll(() => Promise.all([source?.dispose(), target?.dispose()]), 60_000)

test('follows a log start offset that falls inside a batch, and reports the records that expired while the link was paused', async () => {
  expect(await read(target, 'trimmed')).toEqual(['1 b', '2 c'])
  await deleteBefore('trimmed', 2)
  await until('the log start has followed', async () => (await read(target, 'trimmed')).length === 1)
  expect(await incidents('trimmed')).toEqual([])
  await call(target, 'link pause', { name: 'dr' })
  await write('trimmed', values('d', 'e', 'f'))
  await deleteBefore('trimmed', 5)
  await call(target, 'link resume', { name: 'dr' })
  await caughtUp()
  expect([await read(target, 'trimmed'), await incidents('trimmed')]).toEqual([['5 f'], ['records-expired']])
})

test('recreates a mirror topic that was deleted on the target cluster', async () => {
  await withAdmin(kafkaClient(target.bootstrap), (admin) =>
    admin.deleteTopics({ topics: ['trimmed'], timeout: ADMIN_TIMEOUT_MS })
  )
  await until('the mirror exists again', async () => (await status()).mirrors.length === 2)
  await caughtUp()
  expect(await read(target, 'trimmed')).toEqual(['5 f'])
})

test('saves the records that were lost in an unclean election, including a large one, and keeps copying', async () => {
  await killBroker(source, 2)
  await write('risky', [{ value: 'lost', headers: { own: 'header' } }, { value: LARGE }])
  await caughtUp()
  await killBroker(source, 1)
  await source.start(2)
  await source.ready(60_000)
  await write('risky', values('B'))
  await caughtUp()
  expect([await read(target, 'risky'), await incidents('risky')]).toEqual([['0 a', '1 B'], ['records-diverged']])
  expect(await read(target, 'risky.diverged')).toEqual([
    '0 lost own=header gregor.partition=0 gregor.offset=1',
    '1 xxxxx gregor.partition=0 gregor.offset=2'
  ])
})

test('still reports a recovery point after a restart while the source is down', async () => {
  // The recovery point of a new mirror is stored within three seconds, but the test cannot tell from any response when
  // that has happened. The rest of the pause allows for a stall.
  await pause(12_000)
  await Promise.all([killBroker(source, 2), killBroker(source, 3), killBroker(target, 1)])
  const downMs = performance.now()
  await target.start(1)
  await target.ready(60_000)
  await until('the recovery point is known', async () => (await status()).recoveryPointSeconds !== null)
  const elapsedMs = performance.now() - downMs
  expect((await status()).recoveryPointSeconds! * 1000).toBeGreaterThan(elapsedMs)
  const metrics = await (await fetch(`http://127.0.0.1:${target.layout.brokers[0]!.adminPort}/metrics`)).text()
  expect(metrics).toContain('gregor_link_partitions{link="dr",state="copying"} 2')
})
