// Follows the steps of `gregor migrate --live` while producers write through the new cluster. The source is a
// Gregor cluster here, so that its leaders can be killed cheaply. The tests run in order.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient, transactionTimeout, withAdmin } from '../support/clients/kafka.ts'
import { type Load, startLoad } from '../support/clients/load.ts'
import { readAll } from '../support/clients/reader.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'

const WAIT_MS = 120_000

let source: TestCluster
let target: TestCluster
let load: Load | undefined
beforeAll(async () => {
  const settings = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
  await Promise.all([
    startTestCluster({ settings }).then((cluster) => (source = cluster)),
    startTestCluster({ settings }).then((cluster) => (target = cluster))
  ])
  await callOperation(source, 'topics create', { topic: 'orders', partitions: 6 })
  await callOperation(source, 'topics create', { topic: 'payments', partitions: 1 })
})
afterAll(async () => {
  await load?.stop()
  await Promise.all([source?.dispose(), target?.dispose()])
}, 90_000)

const gregor = (...args: string[]) =>
  run(join(repository, 'node_modules/.bin/gregor'), [...args, '-b', target.bootstrap], { timeoutMs: 180_000 })
const migrate = (...args: string[]) => gregor('migrate', '--live', '--from', source.bootstrap, ...args)

test('creates a link, and prints the next steps once records and group offsets have caught up', async () => {
  const producer = kafkaClient(source.bootstrap).producer({
    transactionalId: 'slow',
    maxInFlightRequests: 1,
    transactionTimeout
  })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'payments', messages: [{ value: 'open' }] })
  await withAdmin(kafkaClient(source.bootstrap), (admin) =>
    admin.setOffsets({ groupId: 'billing', topic: 'payments', partitions: [{ partition: 0, offset: '0' }] })
  )
  expect((await migrate('--dry-run')).stdout).toContain('Link kafka would copy 2 topics (orders, payments)')
  expect(JSON.parse((await migrate('--json')).stdout)).toMatchObject({
    link: 'kafka',
    stage: 'created',
    caughtUp: false
  })
  const says = (text: string) => async () => (await migrate()).stdout.includes(text)
  await until('the offsets are awaited', says('wait until the group offsets'), WAIT_MS)
  await transaction.commit()
  await producer.disconnect()
  await until('the link has caught up', says('Point the producers at Gregor'), WAIT_MS)
  expect(await migrate('--from', target.bootstrap)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('choose another name with --link NAME')
  })
})

test('refuses a transactional producer', async () => {
  const producer = kafkaClient(target.bootstrap).producer({ transactionalId: 'payer', maxInFlightRequests: 1 })
  await producer.connect()
  try {
    const transaction = await producer.transaction()
    await expect(transaction.send({ topic: 'orders', messages: [{ value: 'refused' }] })).rejects.toMatchObject({
      type: 'POLICY_VIOLATION'
    })
  } finally {
    await producer.disconnect()
  }
})

test('no record is lost, duplicated or reordered during leader changes in both clusters or during the promotion', async () => {
  const { acknowledged, sent, failures } = (load = startLoad(kafkaClient(target.bootstrap), target.layout, 'orders'))
  const progress = () => {
    const before = acknowledged.size
    return until('every partition is written', () => acknowledged.size > before + 500, WAIT_MS)
  }
  await progress()
  await Promise.all([killBroker(source, 2), killBroker(target, 3)])
  await progress()
  const forwarded = [...acknowledged.keys()]
  expect(await gregor('link', 'promote', 'kafka', '--wait', '2m')).toMatchObject({ code: 0, stderr: '' })
  await progress()
  await load.stop()

  const records = await readAll(target.layout, 'orders', { partitions: 6 })
  expect(failures).toEqual([])
  // The values are `writer-round-index`, and each key belongs to one writer and one partition.
  const rounds = new Map<string | undefined, number>()
  const reordered = records.filter(({ key, value }) => {
    const [last, round] = [rounds.get(key) ?? -1, Number(value!.split('-')[1])]
    rounds.set(key, round)
    return round <= last
  })
  expect(reordered).toEqual([])
  expect(records.map(({ value }) => value!).toSorted()).toEqual(sent.toSorted())
  const atSource = await readAll(source.layout, 'orders', { partitions: 6 })
  const stored = new Set(atSource.map(({ value }) => value))
  expect(forwarded.filter((value) => !stored.has(value))).toEqual([])
  expect(records.filter(({ value }) => stored.has(value))).toEqual(atSource)
  expect(atSource.length).toBeLessThan(records.length)
  expect(JSON.parse((await migrate('--json')).stdout)).toMatchObject({ stage: 'promoted', caughtUp: true })
})
