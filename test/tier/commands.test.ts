// Tests `gregor why`, `doctor`, `topics describe` and `export` on a topic that has most of its records in the bucket.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { parquetReadObjects } from 'hyparquet'
import type { Producer } from 'kafkajs'
import { authorizer } from '../../packages/broker/kafka-api/test/support/acls.ts'
import { blocksOf } from '../docs/blocks.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { kafkaClient } from '../support/clients/kafka.ts'
import { run, type RunResult } from '../support/run.ts'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { repository } from '../support/sources.ts'
import { until } from '../support/until.ts'
import { FaultyProxy, pass, refuse } from './faulty-proxy.ts'
import { TieredTopic } from './tiered-topics.ts'

jest.setTimeout(120_000)

/** The time of the third transaction. */
let thirdMs: number
let store: TestStore
let proxy: FaultyProxy
let cluster: TestCluster
let producer: Producer
let topic: TieredTopic

beforeAll(async () => {
  store = await startTestStore()
  proxy = new FaultyProxy(store.port)
  await proxy.listenFor(1)
  cluster = await startTestCluster({
    brokers: 1,
    settings: {
      ...store.settings,
      'gregor.tier.endpoint': proxy.endpointOf(1),
      'transaction.state.log.num.partitions': '1',
      'transaction.state.log.replication.factor': '1',
      'transaction.state.log.min.isr': '1',
      'authorizer.class.name': authorizer,
      'allow.everyone.if.no.acl.found': 'true'
    }
  })
  topic = await new TieredTopic(cluster, store, 'orders').create([[1], [1]], { 'local.retention.ms': 1 })
  producer = kafkaClient(cluster.bootstrap).producer({ transactionalId: 'shop', idempotent: true })
  await producer.connect()
  await write(['a', 'b'], 'commit')
  await write(['aborted'], 'abort')
  thirdMs = Date.now() + 1
  await write(['c'], 'commit', thirdMs)
  await until('only the bucket has the records', async () => (await topic.offset('localStart')) === 7)
}, 180_000)
afterAll(async () => {
  await producer?.disconnect()
  await cluster?.dispose()
  proxy?.close()
  await store?.dispose()
}, 90_000)

async function write(values: readonly string[], end: 'commit' | 'abort', atMs = Date.now()): Promise<void> {
  const transaction = await producer.transaction()
  const timestamp = String(atMs)
  await transaction.send({ topic: 'orders', messages: values.map((value) => ({ value, timestamp, partition: 0 })) })
  await transaction[end]()
}

const gregor = (...args: readonly string[]): Promise<RunResult> =>
  run(
    join(repository, 'node_modules/.bin/gregor'),
    [...args, '--bootstrap', cluster.layout.brokers.map(({ kafkaPort }) => `127.0.0.1:${kafkaPort}`).join(',')],
    {
      cwd: cluster.layout.folder
    }
  )

/** Returns each exported record as `offset value`. */
async function exported(name: string, ...args: readonly string[]): Promise<string[]> {
  expect(await gregor('export', 'orders', '--parquet', '--out', name, ...args)).toMatchObject({ code: 0, stderr: '' })
  const directory = join(cluster.layout.folder, name)
  const files = readdirSync(directory).map((file) => new Uint8Array(readFileSync(join(directory, file))).buffer)
  const rows = await Promise.all(files.map((file) => parquetReadObjects({ file })))
  return rows.flat().map(({ offset, value }) => `${offset} ${value}`)
}

test('export writes either all committed records or a given range, but never overwrites a file', async () => {
  expect(await exported('all')).toEqual(['0 a', '1 b', '5 c'])
  expect(await exported('range', '--uncommitted', '--from', '1', '--to', String(thirdMs))).toEqual(['1 b', '3 aborted'])
  const again = await gregor('export', 'orders', '--parquet', '--out', 'all')
  expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining('from an earlier export') })
})

test("the commands show where a healthy topic's records are stored", async () => {
  expect(await gregor('why', 'orders-0')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('The bucket has offsets 0 to 6')
  })
  expect((await gregor('topics', 'describe', 'orders')).stdout).toMatch(
    /^tiered: 0 B on the leaders, [1-9].* in the bucket, 0 B to upload$/m
  )
  expect((await gregor('doctor')).stdout).toMatch(/^ok +bucket: .* in 2 tiered partitions/m)
})

test("the console's preview of a lower retention.bytes includes tiered data", async () => {
  const { json } = await http(`${urlOf(cluster)}/console/api/configs/topic/orders/preview`, {
    headers: { 'x-gregor-console': '1' },
    json: { key: 'retention.bytes', to: '1' }
  })
  expect(json).toMatchObject({
    effects: [{ text: expect.stringContaining('deletes up to 7 records'), isHarmful: true }]
  })
})

test('`why` and `doctor` report a full bucket, and the partition is healthy again once uploads resume', async () => {
  proxy.treat = (passage) => (passage.method === 'PUT' ? refuse(403, 'QuotaExceeded') : pass)(passage)
  await write(['d'], 'commit')
  const why = await until(
    'uploads fail',
    async () => [await gregor('why', 'orders-0')].find(({ code }) => code === 1),
    60_000
  )
  expect(why.stdout).toMatch(
    /^orders-0: uploads fail\n.*waiting for upload.*the bucket cold is full.*- raise its quota/s
  )
  expect((await gregor('doctor')).stdout).toMatch(
    /^PROBLEM +bucket: uploads fail in 1 tiered partition \(orders-0\).*is full/m
  )
  proxy.treat = pass
  await until('they work again', async () => (await gregor('why', 'orders-0')).code === 0, 60_000)
})

test('the documented procedure for disabling tiered storage empties the bucket but keeps new records', async () => {
  const page = readFileSync(join(repository, 'docs/operate/tiered-storage.md'), 'utf8')
  const [stopUploads, turnOff] = blocksOf(page.slice(page.indexOf('## Disable tiered storage'))).map(({ text }) =>
    text.split(' ').slice(1)
  )
  await until('only the bucket has the records', async () => (await topic.offset('localStart')) === 9)
  expect(await gregor(...stopUploads!)).toMatchObject({ code: 0 })
  await write(['e'], 'commit')
  expect(await exported('both')).toEqual(['0 a', '1 b', '5 c', '7 d', '9 e'])
  expect(await gregor(...turnOff!)).toMatchObject({ code: 0 })
  await until('the bucket is empty', async () => (await topic.keys()).length === 0, 60_000)
  expect(await exported('local')).toEqual(['9 e'])
})

/** Creates an ACL for the user bob. Once a resource has an ACL, all other users are denied access to it. */
async function giveToBob(...resource: readonly string[]): Promise<void> {
  expect(await gregor('acls', 'add', 'bob', 'describe', ...resource)).toMatchObject({ code: 0 })
}

const ask = (path: string, body?: object): Promise<Response> =>
  fetch(
    `http://127.0.0.1:${cluster.layout.brokers[0]!.adminPort}/admin/v1${path}`,
    body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  )

test('the reports require the Describe permission on both the topic and the cluster', async () => {
  await giveToBob('--topic', 'orders')
  await until('the topic is closed', async () => (await ask('/tier?topic=orders')).status === 403)
  expect(await (await ask('/tier')).json()).toEqual({ partitions: [], withoutBucket: [], missing: [] })
  await giveToBob('--cluster')
  await until('the cluster is closed', async () => (await ask('/tier')).status === 403)
})

test('restore requires permission on the cluster, whereas permission on the topic is enough for undelete', async () => {
  const responses = await Promise.all([
    ask('/tier/restore', { from: 's3://cold/other' }),
    ask('/deleted-topics/orders/undelete', {}),
    ask('/deleted-topics/open-to-all/undelete', {})
  ])
  expect(responses.map(({ status }) => status)).toEqual([403, 403, 404])
})
