import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { sql } from '../sql/support/sql.ts'
import { produce } from '../sql/support/topics.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { startTestStore, type TestStore } from '../support/servers/seaweed.ts'
import { until } from '../support/until.ts'
import { TieredTopic } from './tiered-topics.ts'

let store: TestStore
let cluster: TestCluster

beforeAll(async () => {
  store = await startTestStore()
  cluster = await startTestCluster({ brokers: 1, settings: store.settings })
}, 180_000)
afterAll(async () => {
  await cluster?.dispose()
  await store?.dispose()
}, 90_000)

test('a query reads from both the bucket and the local disk, and can seek to a timestamp in the bucket', async () => {
  const configs = { 'segment.bytes': 1 << 20, 'local.retention.bytes': 1 }
  const topic = await new TieredTopic(cluster, store, 'cold').create([[1]], configs)
  const messages = Array.from({ length: 10_000 }, (_, n) => ({
    timestamp: String(1000 + n),
    value: JSON.stringify({ n, text: 'x'.repeat(400) })
  }))
  await produce(cluster, 'cold', messages, 500)
  await until('half of the records are only in the bucket', async () => (await topic.offset('localStart')) > 5000)
  expect((await sql(cluster, 'SELECT count(*), count(DISTINCT n) FROM cold')).rows).toEqual([[10_000, 10_000]])
  expect(await sql(cluster, 'SELECT min(n) FROM cold WHERE _timestamp >= epoch_ms(4000)')).toMatchObject({
    rows: [[3000]],
    end: { recordsRead: 7000 }
  })
})
