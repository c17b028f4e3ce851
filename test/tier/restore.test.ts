// Tests `gregor topics undelete` and `gregor restore` with a real S3 server. Requires kcat.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { callOperation } from '../support/clients/admin-api.ts'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { run, runOk, type RunResult } from '../support/run.ts'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { TieredTopic } from './tiered-topics.ts'

let store: TestStore
let lost: TestCluster
let next: TestCluster
let from: string

const start = (): Promise<TestCluster> =>
  startTestCluster({ brokers: 1, settings: { ...store.settings, 'gregor.tier.prefix': 'shop' } })

beforeAll(async () => {
  store = await startTestStore()
  from = `s3://${store.settings['gregor.tier.bucket']}/shop`
  lost = await start()
  const topic = await new TieredTopic(lost, store, 'orders').create([[1], [1]], { 'segment.bytes': 1024 })
  await write(lost, ['a', 'b'], 'commit')
  await write(lost, ['c', 'd'], 'abort')
  // The second transaction's marker is not uploaded, so that transaction still appears to be open in the bucket.
  await until('the last record is uploaded', async () => (await topic.offset('lastTiered')) === 4)
  await gregor(lost, 'topics', 'create', 'plain')
  next = await start()
}, 180_000)
afterAll(async () => {
  await Promise.all([lost?.dispose(), next?.dispose()])
  await store?.dispose()
}, 90_000)

const gregor = (cluster: TestCluster, ...args: string[]): Promise<RunResult> =>
  run(join(repository, 'node_modules/.bin/gregor'), [...args, '-b', cluster.bootstrap])

/** Each record fills a segment. */
async function write(cluster: TestCluster, keys: readonly string[], end: 'commit' | 'abort'): Promise<void> {
  const producer = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'shop', maxInFlightRequests: 1 })
  await producer.connect()
  const transaction = await producer.transaction()
  for (const key of keys)
    await transaction.send({ topic: 'orders', messages: [{ key, value: 'x'.repeat(920), partition: 0 }] })
  await transaction[end]()
  await producer.disconnect()
}

/** Returns the committed records as `offset key`. */
async function committed({ bootstrap }: TestCluster): Promise<string[]> {
  const { stdout } = await runOk('kcat', [
    '-b',
    bootstrap,
    '-C',
    '-t',
    'orders',
    '-p',
    '0',
    '-e',
    '-q',
    '-f',
    '%o %k\n'
  ])
  return stdout.trim().split('\n')
}

test('a deleted topic is restored without its aborted records', async () => {
  expect((await gregor(lost, 'topics', 'delete', 'orders')).stdout).toMatch(
    '`gregor topics undelete orders` can restore'
  )
  expect((await gregor(lost, 'topics', 'undelete')).stdout).toMatch(/^orders +\S{22} +2 /m)
  expect((await gregor(lost, 'topics', 'undelete', 'other')).stderr).toMatch(
    'no deleted topic other that can be restored'
  )
  expect((await gregor(lost, 'topics', 'undelete', 'orders', '--dry-run')).stdout).toMatch('Nothing was changed')
  expect((await callOperation(lost, 'topics deleted')).json).toMatchObject({
    topics: [{ name: 'orders', partitions: 2 }]
  })
  expect((await callOperation(lost, 'topics undelete', { nameOrId: 'other' })).status).toBe(404)
  expect((await callOperation(lost, 'topics undelete', { nameOrId: 'orders', dryRun: true })).json).toMatchObject({
    outcome: 'restored'
  })
  expect((await gregor(lost, 'topics', 'undelete', 'orders')).stdout).toMatch(/^orders +0 +0 +5 /m)
  expect(await committed(lost)).toEqual(['0 a', '1 b'])
})

test('restore fails if the source cluster is still running or the admin server belongs to another cluster', async () => {
  expect(await gregor(next, 'restore', '--from', from)).toMatchObject({
    code: 1,
    stderr: expect.stringMatching('is still running')
  })
  const admin = `127.0.0.1:${lost.layout.brokers[0]!.adminPort}`
  expect((await gregor(next, 'restore', '--from', from, '--admin', admin)).stderr).toMatch('belongs to another cluster')
})

test('a lost cluster is restored, and new transactions are appended after the restored records', async () => {
  await killBroker(lost, 1)
  expect(await gregor(next, 'restore', '--from', from)).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(/^Restored 1 topic of the cluster .*topics that were not tiered, .*: plain\n/s)
  })
  await write(next, ['e'], 'commit')
  await until('the new record is committed', async () => (await committed(next)).length > 2)
  expect(await committed(next)).toEqual(['0 a', '1 b', '5 e'])
  const again = await gregor(next, 'restore', '--from', from, '--json')
  expect(JSON.parse(again.stdout)).toMatchObject({ topics: [{ name: 'orders', outcome: 'exists' }] })
  expect((await callOperation(next, 'restore', { from })).json).toMatchObject({ topics: [{ outcome: 'exists' }] })
  expect((await callOperation(next, 'tier describe', { topic: 'orders' })).json).toMatchObject({
    partitions: [{ partition: 0 }, { partition: 1 }]
  })
})
