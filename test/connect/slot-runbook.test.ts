import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ConnectClient } from './support/connect.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'
import { loginOf } from './support/postgres-source.ts'

const RETAINED_BYTES = 8_000_000

let cluster: TestCluster
let postgres: TestPostgres
let source: Record<string, string>

beforeAll(async () => {
  ;[cluster, postgres] = await Promise.all([startTestCluster({ brokers: 1 }), startTestPostgres()])
  source = { 'connector.class': 'postgres-source', ...loginOf(postgres, 'postgres'), 'topic.prefix': 'shop' }
})
afterAll(() => Promise.all([cluster.dispose(), postgres.dispose()]))

const untilMetricExceeds = (name: string, limit: number) =>
  until(`the metric shows the ${name}`, async () => {
    const { text } = await http(`${urlOf(cluster)}/metrics`)
    return Number(new RegExp(`^gregor_connector_slot_${name}\\{.*\\} (\\S+)$`, 'm').exec(text)?.[1]) > limit
  })

test('slot-grows.md: the WAL that a slot retains is shown, also while paused, and deleting the slot frees the WAL', async () => {
  const api = new ConnectClient(cluster)
  await postgres.query('CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (0)')
  await api.create('shop', source)
  await api.until('shop', ({ gregor }) => gregor.details['phase'] === 'streaming')
  const long = await postgres.connect('postgres')
  await long.query('BEGIN; INSERT INTO items SELECT generate_series(1, 100000)')
  await api.until('shop', ({ gregor }) => Number(gregor.details['slotRetainedBytes']) > RETAINED_BYTES)
  await untilMetricExceeds('retained_bytes', RETAINED_BYTES)
  await api.ok('PUT /connectors/shop/pause')
  await long.query('INSERT INTO items SELECT generate_series(100001, 200000)')
  await long.end()
  await api.until('shop', ({ gregor }) => Number(gregor.details['slotRetainedBytes']) > 3 * RETAINED_BYTES)
  await untilMetricExceeds('lag_bytes', RETAINED_BYTES)
  await untilMetricExceeds('lag_seconds', 0)
  await postgres.stop()
  await api.until('shop', ({ gregor: { details } }) => 'slotError' in details && details['slotLagBytes'] === null)
  await postgres.start()
  await api.ok('DELETE /connectors/shop?cleanup=true')
  expect(await postgres.query('SELECT slot_name FROM pg_replication_slots')).toEqual([])
})
