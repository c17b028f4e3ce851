import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { Cluster, dialWith, parseBootstrap } from '@gregor/client'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { setTimeout as pause } from 'node:timers/promises'
import type { Admin, Producer } from 'kafkajs'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ADMIN_TIMEOUT_MS as timeout, kafkaClient, transactionTimeout } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

/** The tests of this file run in order, and share the clusters. */

interface Status {
  readonly mirrors: readonly { readonly topic: string; readonly recoveryPointSeconds: number | null }[]
  readonly problems: readonly { readonly code: string; readonly message: string }[]
  readonly differences: Status['problems']
}

let source: TestCluster
let standby: TestCluster
let admins: Admin[] = []
const producers = new Map<string, Producer>()

async function link(path: string, json: object): Promise<void> {
  expect((await http(`${urlOf(standby)}/admin/v1/links${path}`, { json })).json).toMatchObject({ link: 'dr' })
}

const status = async () => ((await http(`${urlOf(standby)}/admin/v1/links`)).json as { links: Status[] }).links[0]!

const recoveryPointOf = async (topic: string) =>
  (await status()).mirrors.find((mirror) => mirror.topic === topic)?.recoveryPointSeconds ?? Infinity

const offsetOf = async (groupId: string) =>
  Number((await admins[1]!.fetchOffsets({ groupId, topics: ['in'] }))[0]!.partitions[0]!.offset)

/** Writes one record to each topic, and commits the offset of the group with the same name as the producer. */
async function transact(name: string, topics: readonly string[], offset?: number): Promise<void> {
  const transaction = await producers.get(name)!.transaction()
  for (const topic of topics) await transaction.send({ topic, messages: [{ value: name }] })
  const partitions = [{ partition: 0, offset: String(offset) }]
  if (offset !== undefined)
    await transaction.sendOffsets({ consumerGroupId: name, topics: [{ topic: 'in', partitions }] })
  await transaction.commit()
}

beforeAll(async () => {
  const settings = { 'offsets.topic.num.partitions': '2', 'transaction.state.log.num.partitions': '2' }
  ;[source, standby] = await Promise.all([
    startTestCluster({ brokers: 2, settings }),
    startTestCluster({ brokers: 1, settings })
  ])
  admins = [source, standby].map(({ bootstrap }) => kafkaClient(bootstrap).admin())
  await Promise.all(admins.map((admin) => admin.connect()))
  await admins[0]!.createTopics({
    topics: ['in', 'debits', 'credits', 'other'].map((topic) => ({ topic, numPartitions: 1 })),
    timeout
  })
  const kafka = kafkaClient(source.bootstrap)
  for (const name of ['bank', 'unrelated'])
    producers.set(name, kafka.producer({ transactionalId: name, maxInFlightRequests: 1, transactionTimeout }))
  producers.set('plain', kafka.producer())
  for (const producer of producers.values()) await producer.connect()
  await producers.get('plain')!.send({ topic: 'in', messages: Array.from({ length: 10 }, () => ({ value: 'x' })) })
  // KafkaJS deletes records only in a topic whose metadata it has.
  await admins[0]!.fetchTopicOffsets('in')
  await admins[0]!.deleteTopicRecords({ topic: 'in', partitions: [{ partition: 0, offset: '2' }] })
  await link('', { name: 'dr', bootstrap: [source.bootstrap] })
})

afterAll(async () => {
  await Promise.all([...admins, ...producers.values()].map((client) => client.disconnect()))
  await Promise.all([source?.dispose(), standby?.dispose()])
})

test("copies a job's offsets together with its transactions", async () => {
  await transact('bank', ['debits'], 3)
  await until('the offset is copied', async () => (await offsetOf('bank')) === 3)
  expect(await status()).toMatchObject({ problems: [], differences: [] })
})

test('a paused topic holds back the cut of the topics that share its transactions, and no group skips', async () => {
  await link('/dr/pause', { topics: ['credits'] })
  await transact('bank', ['debits', 'credits'], 4)
  await transact('unrelated', ['other'], 9)
  await until('the delay is reported', async () => (await status()).problems.some(({ code }) => code === 'cut-delayed'))
  const { problems, differences } = await status()
  expect(problems.find(({ code }) => code === 'cut-delayed')?.message).toMatch(
    /records of debits .*credits-0 is paused/
  )
  expect(await recoveryPointOf('debits')).toBeGreaterThan(9)
  expect(await recoveryPointOf('other')).toBeLessThan(5)
  // The second group may have written to any topic, so it gets the start of the log instead of its offset.
  expect([await offsetOf('bank'), await offsetOf('unrelated')]).toEqual([3, 2])
  expect(differences.find(({ code }) => code === 'offsets-behind')?.message).toMatch(
    /: unrelated\..*credits-0 is paused/
  )
})

test('everything catches up when the topic is resumed', async () => {
  await link('/dr/resume', { topics: ['credits'] })
  await until(
    'the offsets are copied',
    async () => (await offsetOf('bank')) === 4 && (await offsetOf('unrelated')) === 9
  )
  await until('the recovery point is recent', async () => (await recoveryPointOf('debits')) < 3)
  await until('nothing is reported', async () => {
    const { problems, differences } = await status()
    return problems.length + differences.length === 0
  })
})

interface Cut {
  readonly topics: readonly [string, { readonly ends: readonly number[] }][]
  readonly groups: readonly { readonly group: string; readonly offsets: readonly { readonly offset: number }[] }[]
}

test('a cut of a busy cluster has each transaction, with its offsets, in all partitions or in none', async () => {
  const topics = ['t0', 't1', 't2', 't3']
  await admins[0]!.createTopics({ topics: topics.map((topic) => ({ topic, replicationFactor: 1 })), timeout })
  await transact('bank', topics, 1)
  const client = new Cluster({
    bootstrap: parseBootstrap(source.bootstrap, 'the source'),
    dial: dialWith({ timeoutMs: 20_000 })
  })
  const request = {
    includeClusterAuthorizedOperations: false,
    callName: 'source.cut',
    callInput: Buffer.from('{"skipped":[]}')
  }
  const cuts: Cut[] = []
  const take = async (): Promise<boolean> => {
    await pause(50)
    const { callReply } = await client.request(DescribeClusterApi, request)
    const { result: cut } = JSON.parse(String(callReply)) as { result: Cut | null }
    return cut !== null && cuts.push(cut) === 30
  }
  const stop = new AbortController()
  const writing = (async () => {
    for (let count = 2; !stop.signal.aborted; count++) await transact('bank', topics, count)
  })()
  await link('/dr/pause', {})
  await until('there are 30 cuts', take, 120_000).finally(() => stop.abort())
  await writing.finally(() => client.close())
  for (const cut of cuts) {
    // Each transaction has one record and one marker in each topic.
    const commits = cut.topics.flatMap(([name, { ends }]) => (topics.includes(name) ? Math.floor(ends[0]! / 2) : []))
    const { offset } = cut.groups.find(({ group }) => group === 'bank')!.offsets[0]!
    expect(commits).toEqual(topics.map(() => offset))
  }
})
