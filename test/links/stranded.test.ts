// Records and topics that only one of two clusters has. Each test has its own link, and they run in order.
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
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
import { ErrorCode } from '@gregor/protocol'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { kafkaClient, transactionTimeout, withAdmin } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

let source: TestCluster
let target: TestCluster

beforeAll(async () => {
  const settings = {
    'auto.create.topics.enable': 'true',
    'offsets.topic.num.partitions': '1',
    'transaction.state.log.num.partitions': '1'
  }
  await Promise.all([
    startTestCluster({ brokers: 1, settings }).then((cluster) => (source = cluster)),
    startTestCluster({ brokers: 1, settings }).then((cluster) => (target = cluster))
  ])
})
afterAll(() => Promise.all([source?.dispose(), target?.dispose()]), 60_000)

async function call<Result>(cluster: TestCluster, operation: string, input: object = {}): Promise<Result> {
  const { status, json, text } = await callOperation(cluster, operation, { ...input })
  if (status >= 300) throw new Error(`${operation}: ${status} ${text}`)
  return json as Result
}

const statusOf = async (name: string, cluster = target) =>
  (await call<LinkResults['status']>(cluster, 'link status', { name })).links[0]!
const messagesOf = async (name: string) => (await statusOf(name)).problems.map(({ message }) => message)
const statesOf = async (name: string) => (await statusOf(name)).mirrors.map(({ topic, state }) => `${topic} ${state}`)

async function eventually<Value>(read: () => Promise<Value>, expected: Value): Promise<void> {
  const isEqual = async () => JSON.stringify(await unlessFailed(read())) === JSON.stringify(expected)
  await until('the value is as expected', isEqual, 30_000).catch(async () => expect(await read()).toEqual(expected))
}

async function caughtUp(name: string): Promise<void> {
  const sinceMs = performance.now()
  await until('the link has caught up', async () => {
    const elapsedMs = performance.now() - sinceMs
    return ((await statusOf(name)).recoveryPointSeconds ?? Infinity) * 1000 < elapsedMs
  })
}

/** Creates the topics at the source, and a link for all topics whose names start with the link's name. */
async function link(name: string, topics: readonly string[], options: object = {}): Promise<void> {
  for (const topic of topics) await call(source, 'topics create', { topic, partitions: 1 })
  const settings = { name, bootstrap: [source.bootstrap], topics: [`${name}*`], schemas: 'none' }
  await call(target, 'link create', { ...settings, ...options })
  await until('the mirrors exist', async () => (await statusOf(name)).mirrors.length === topics.length)
  await caughtUp(name)
}

async function write({ bootstrap }: TestCluster, topic: string, values: readonly string[], partition = 0) {
  const producer = kafkaClient(bootstrap).producer({ allowAutoTopicCreation: true, retry: { retries: 10 } })
  await producer.connect()
  const messages = values.map((value) => ({ value, partition, timestamp: String(Date.now() - 60_000) }))
  await producer.send({ topic, messages })
  await producer.disconnect()
}

/** Writes a record at the source in a transaction, and returns the function that ends the transaction. */
async function begin(transactionalId: string, topic: string, value: string) {
  const producer = kafkaClient(source.bootstrap).producer({ transactionalId, idempotent: true, transactionTimeout })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic, messages: [{ value }] })
  return async (end: 'commit' | 'abort') => {
    const before = await endOf(topic)
    await transaction[end]()
    await producer.disconnect()
    await until('the marker is written', async () => (await endOf(topic)) > before)
  }
}

function withCluster<Value>({ bootstrap }: TestCluster, work: (cluster: Cluster) => Promise<Value>) {
  const dial = dialWith({ timeoutMs: 20_000 })
  const cluster = new Cluster({ bootstrap: parseBootstrap(bootstrap, 'the addresses'), dial })
  return work(cluster).finally(() => cluster.close())
}

const endOf = (topic: string) =>
  withCluster(source, async (cluster) => (await endOffsets(cluster, [{ topic, partition: 0 }]))[0]!.offset)

const committed = (site: TestCluster, topic: string) =>
  withCluster(site, async (cluster) => {
    const values: string[] = []
    const starts = await unlessFailed(offsetsAt(cluster, [{ topic, partition: 0 }], logPlace.earliest))
    for (let offset = starts?.[0]!.offset, last; offset !== undefined && offset !== last;) {
      const fetched = await fetchAt(
        cluster,
        { topic, partition: 0, offset },
        { bytesMax: 1 << 20, readCommitted: true }
      )
      values.push(...Array.from(fetched.records, ({ value }) => String(value)))
      ;[last, offset] = [offset, fetched.nextOffset]
    }
    return values
  })

const deleteAll = (topic: string) =>
  withAdmin(kafkaClient(source.bootstrap), async (admin) => {
    // KafkaJS looks up the leader before it has loaded the topic's metadata.
    await admin.fetchTopicOffsets(topic)
    const offset = String(await endOf(topic))
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset }] })
  })

async function restart(cluster: TestCluster): Promise<void> {
  await killBroker(cluster, 1)
  await cluster.start(1)
  await cluster.ready(60_000)
}

test('with forwarding, a matching topic is created at the source or not at all', async () => {
  await link('fwd', ['fwd-old'], { forwardsWrites: true })
  const refused = await callOperation(target, 'topics create', {
    topic: 'fwd-placed',
    assignments: [{ partition: 0, brokers: [1] }]
  })
  expect([refused.status >= 400, refused.text]).toEqual([true, expect.stringContaining('matches link fwd')])
  await call(target, 'topics create', { topic: 'fwd-placed', dryRun: true })
  const tooWide = await callOperation(target, 'topics create', { topic: 'fwd-placed', replicationFactor: 2 })
  expect(tooWide.text).toContain('INVALID_REPLICATION_FACTOR')
  expect(await call(target, 'topics create', { topic: 'fwd-explicit', partitions: 2 })).toMatchObject({
    topic: { partitions: 2 }
  })
  expect(await statesOf('fwd')).toEqual(['fwd-explicit copying', 'fwd-old copying'])
  const growth = { topics: [{ name: 'fwd-old', count: 2, assignments: null }], timeoutMs: 5000, validateOnly: false }
  const { results } = await withCluster(target, (cluster) => cluster.request(CreatePartitionsApi, growth))
  expect(results[0]!.errorCode).toBe(ErrorCode.POLICY_VIOLATION)
  await call(target, 'topics create', { topic: 'own' })
  await write(target, 'fwd-new', ['moved'])
  await write(source, 'fwd-new', ['stayed'])
  await call(target, 'link promote', { name: 'fwd' })
  for (const site of [source, target]) expect(await committed(site, 'fwd-new')).toEqual(['moved', 'stayed'])
  await call(target, 'topics create', { topic: 'fwd-placed' })
})

test('a deleted topic leaves the link healthy, and a promotion says what becomes of its mirror', async () => {
  await link('del', ['del-again', 'del-gone', 'del-late', 'del-stays'])
  for (const topic of ['del-again', 'del-gone']) await write(source, topic, ['old'])
  await caughtUp('del')
  for (const topic of ['del-again', 'del-gone']) await call(source, 'topics delete', { topic })
  const states = ['del-again source-deleted', 'del-gone source-deleted', 'del-late copying', 'del-stays copying']
  await eventually(() => statesOf('del'), states)
  await write(source, 'del-again', ['new'])
  const differences = async () =>
    (await statusOf('del')).differences.map(({ code, topics }) => `${code} ${topics.join()}`)
  await eventually(differences, ['source-topic-recreated del-again'])
  await caughtUp('del')
  expect(await statusOf('del')).toMatchObject({ healthy: true, lag: 0 })
  expect((await http(`${urlOf(target)}/metrics`)).text).toContain(
    'gregor_link_partitions{link="del",state="stopped"} 0\n'
  )
  expect((await callOperation(target, 'link promote', { name: 'del' })).text).toContain('source-topic-recreated')

  await call(target, 'topics delete', { topic: 'del-again' })
  await eventually(() => committed(target, 'del-again'), ['new'])
  await call(source, 'topics delete', { topic: 'del-late' })
  expect(await call(target, 'link promote', { name: 'del' })).toMatchObject({
    topics: ['del-again', 'del-gone', 'del-late', 'del-stays'],
    warnings: [{ code: 'source-topic-deleted', message: expect.stringMatching(/: del-gone, del-late$/) }]
  })
  await write(target, 'del-gone', ['here'])
  expect(await committed(target, 'del-gone')).toEqual(['old', 'here'])
  await call(target, 'link delete', { name: 'del' })
})

test.each([
  ['archive', true],
  ['plain', false]
])('a mirror (%s) goes on after the source has deleted a marker, and invents no commit', async (name, keepsRecords) => {
  await link(name, [name], { keepsRecords })
  await write(source, name, ['first'])
  const [endLost, endLong] = [await begin(`${name}-1`, name, 'unknown'), await begin(`${name}-2`, name, 'long')]
  await caughtUp(name)
  await call(target, 'link pause', { name })
  await endLost('abort')
  await deleteAll(name)
  await call(target, 'link resume', { name })
  await caughtUp(name)
  // A new comparison must not mistake the mirror's own marker for a divergence.
  await call(target, 'link pause', { name })
  await call(target, 'link resume', { name })
  await endLong('commit')
  await (
    await begin(`${name}-1`, name, 'next')
  )('commit')
  await eventually(() => committed(target, name), keepsRecords ? ['first', 'long', 'next'] : ['next'])
  expect(await committed(target, `${name}.diverged`)).toEqual(keepsRecords ? ['unknown'] : [])
  const codes = (await statusOf(name)).incidents.map(({ code }) => code).sort()
  expect(codes).toEqual(['records-expired', ...(keepsRecords ? ['transaction-outcome-unknown'] : [])])
  await call(target, 'link promote', { name, accept: ['all'] })
})

test('an archive frees an offset for each marker if the source has deleted fewer offsets than transactions have ended', async () => {
  await link('tight', ['tight'], { keepsRecords: true })
  const ends = [await begin('tight-1', 'tight', 'a'), await begin('tight-2', 'tight', 'b')]
  await caughtUp('tight')
  await call(target, 'link pause', { name: 'tight' })
  await ends[0]!('commit')
  await deleteAll('tight')
  await ends[1]!('abort')
  await write(source, 'tight', ['later'])
  await call(target, 'link resume', { name: 'tight' })
  await eventually(() => committed(target, 'tight'), ['later'])
  expect((await committed(target, 'tight.diverged')).sort()).toEqual(['a', 'b'])
})

test('reports every record that only the old source has, until it is acknowledged or the link is reversed', async () => {
  await link('dr', ['dr-a', 'dr-aborted', 'dr-committed'])
  const [abort, commit] = [await begin('dr-1', 'dr-aborted', 'x'), await begin('dr-2', 'dr-committed', 'y')]
  await caughtUp('dr')
  await call(target, 'link pause', { name: 'dr' })
  await write(source, 'dr-a', ['lost', 'lost'])
  await call(target, 'link failover', { name: 'dr', confirmed: true })
  await abort('abort')
  await (
    await begin('dr-1', 'dr-aborted', 'z')
  )('abort')
  await commit('commit')
  const growth = { topics: [{ name: 'dr-a', count: 2, assignments: null }], timeoutMs: 5000, validateOnly: false }
  await withCluster(source, (cluster) => cluster.request(CreatePartitionsApi, growth))
  await write(source, 'dr-a', ['new partition'], 1)
  await write(source, 'dr-new', ['new topic'])
  await write(source, 'unrelated', ['other topic'])
  const messages = [
    'The old source has 3 records of topic dr-a that this cluster lacks (dr-a-0 from offset 0, dr-a-1 from offset 0).',
    expect.stringContaining('The old source has'),
    'The old source has 1 record of topic dr-new that this cluster lacks (dr-new-0 from offset 0).'
  ]
  await until('three topics are reported', async () => (await messagesOf('dr')).join().match(/3 rec.*dr-comm.*dr-new/))
  expect(await messagesOf('dr')).toEqual(messages)
  expect((await http(`${urlOf(target)}/metrics`)).text).toContain('after_failover{link="dr"} 4\n')

  await killBroker(source, 1)
  await restart(target)
  expect(await messagesOf('dr')).toEqual(messages)
  await call(target, 'link acknowledge', { name: 'dr' })
  expect(await statusOf('dr')).toMatchObject({ healthy: true })
  await source.start(1)
  await source.ready(60_000)
  await write(source, 'dr-a', ['more'])
  const more = 'The old source has 1 record of topic dr-a that this cluster lacks (dr-a-0 from offset 2).'
  await eventually(() => messagesOf('dr'), [more])

  await withCluster(target, (cluster) => cluster.request(CreatePartitionsApi, growth))
  const { warnings } = await call<LinkResults['reverse']>(source, 'link reverse', {
    name: 'dr',
    bootstrap: [target.bootstrap]
  })
  expect(warnings.find(({ code }) => code === 'topics-only-here')?.message).toMatch(/: dr-new$/)
  await write(target, 'dr-a', ['1', '2', '3', '4'])
  await eventually(() => committed(source, 'dr-a'), ['1', '2', '3', '4'])
  await eventually(() => messagesOf('dr'), [])
}, 180_000)

test("has no recovery point for a mirror whose only replica's files were removed", async () => {
  await link('wiped', ['wiped', 'wiped-not'])
  await write(source, 'wiped', ['a'])
  await caughtUp('wiped')
  await killBroker(source, 1)
  const isStale = async () => (await statusOf('wiped')).recoveryPointSeconds! > 8
  await until('the recovery point has been stored', isStale)
  await killBroker(target, 1)
  await rm(join(target.layout.brokers[0]!.dataFolder, 'wiped-0'), { recursive: true })
  await target.start(1)
  await target.ready(60_000)
  const known = async () => (await statusOf('wiped')).mirrors.map(({ recoveryPointSeconds: age }) => age !== null)
  await eventually(known, [false, true])
  const { warnings } = await call<LinkResults['failover']>(target, 'link failover', { name: 'wiped', dryRun: true })
  expect(warnings).toContainEqual(expect.objectContaining({ code: 'recovery-point-unknown' }))
}, 180_000)
