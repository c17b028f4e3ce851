// Tests that rejected records are visible, also while their query is paused, and that a replay counts each of them once.
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { admin, caughtUp, clientContext, eventualRows, sorted, untilJob, write } from './support/continuous.ts'
import { eventually, patientQueries, WAIT_MS } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'
import { fillTopic } from './support/topics.ts'

let cluster: TestCluster
let context: ClientContext

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: { ...patientQueries, 'sql.max.concurrent.queries': '5' } })
  context = clientContext(cluster)
})

afterAll(async () => {
  context.cluster.close()
  await cluster.dispose()
})

const add = (topic: string, ...values: readonly unknown[]) =>
  write(
    context,
    topic,
    values.map((value) => ({ value }))
  )
const messageOf = async (statement: string) => (await sql(cluster, statement)).end?.message
const rejects = (name: string, records: number) =>
  untilJob(cluster, name, ({ details }) => details['rejectedRecords'] === records)

async function topic(name: string, ...values: readonly unknown[]): Promise<void> {
  await fillTopic(cluster, name, [])
  await add(name, ...values)
}

async function expectRows(select: string, ...rows: readonly unknown[]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

function gregor(...args: string[]) {
  const { host, brokers } = cluster.layout
  const environment = { GREGOR_BOOTSTRAP: cluster.bootstrap, GREGOR_ADMIN: `${host}:${brokers[0]!.adminPort}` }
  return run(process.execPath, [join(repository, 'bin/gregor.cjs'), ...args], { environment, timeoutMs: WAIT_MS })
}

test.concurrent('a paused stream shows its rejected records, and replays them once after it is replaced', async () => {
  await topic('texts', { text: '1' }, { text: '2 kg' }, { text: '3' }, { text: 'many' })
  await sql(
    cluster,
    'CREATE STREAM amounts AS SELECT text::INTEGER AS n, _offset AS source, _timestamp AS written FROM texts'
  )
  await rejects('amounts', 2)
  await admin(cluster, 'POST /jobs/amounts/pause')
  await eventually(async () => {
    const { text } = await http(`http://${cluster.layout.host}:${cluster.layout.brokers[0]!.adminPort}/metrics`)
    expect(text).toContain('gregor_query_rejected_records{name="amounts",cause="expression"} 2')
  })
  expect((await gregor('doctor')).stdout).toMatch(/query amounts lacks 2 rejected records[^]*gregor sql replay amounts/)
  expect((await sql(cluster, 'SHOW QUERIES')).text).toMatch(/"amounts","stream","paused".*2 expression/)
  expect((await trySql(cluster, 'REPLAY amounts')).text).toContain('gregor jobs resume amounts')
  await admin(cluster, 'POST /jobs/amounts/resume')

  expect(await messageOf('REPLAY amounts')).toBe('Replayed 0 rejected records of amounts. Still rejected: 2.')
  await expectRows('SELECT count(*) FROM "amounts.rejected"', [2])
  await sql(
    cluster,
    "CREATE OR REPLACE STREAM amounts AS SELECT split_part(text, ' ', 1)::INTEGER AS n, _offset AS source, _timestamp AS written FROM texts"
  )
  const { stdout, stderr } = await gregor('sql', 'replay', 'amounts')
  expect(stdout + stderr).toContain('Replayed 1 rejected record of amounts. Still rejected: 1.')
  expect(await messageOf('REPLAY amounts')).toBe('Replayed 0 rejected records of amounts. Still rejected: 1.')
  await expectRows(
    'SELECT n, source, written = t._timestamp FROM amounts JOIN texts t ON source = t._offset',
    [1, 0, true],
    [2, 1, true],
    [3, 2, true]
  )
  await expectRows('SELECT count(*) FROM texts', [4])

  expect(await messageOf('DISCARD REJECTED amounts')).toContain('Discarded 1 rejected record')
  await rejects('amounts', 0)
  expect((await gregor('doctor')).stdout).not.toContain('query amounts')
})

test.concurrent('a view whose input has expired counts a record once its schema is known', async () => {
  await topic('orders', { cents: 1 }, { cents: 2 })
  await sql(cluster, 'CREATE MATERIALIZED VIEW revenue AS SELECT sum(cents) AS cents FROM orders')
  // This is the Avro encoding of 40, framed with the id that the first registered schema gets.
  await add('orders', Buffer.from([0, 0, 0, 0, 1, 80]), { cents: 4 })
  await rejects('revenue', 1)
  await caughtUp(cluster, 'revenue')
  await callOperation(cluster, 'topics trim', { topic: 'orders', before: 'latest' })
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: 'cents', type: 'long' }] })
  expect((await http(`${urlOf(cluster)}/subjects/order/versions`, { json: { schema } })).text).toContain('"id":1')
  expect(await messageOf('REPLAY revenue')).toBe('Replayed 1 rejected record of revenue. Still rejected: 0.')
  expect(await messageOf('REPLAY revenue')).toBe('Replayed 0 rejected records of revenue. Still rejected: 0.')
  await expectRows('SELECT cents FROM revenue', [47])
})

test.concurrent("records that a view's rebuild has counted are not replayed", async () => {
  await topic('prices', { text: 'free' }, { text: '10 EUR' }, { text: '5' })
  await sql(cluster, 'CREATE MATERIALIZED VIEW total AS SELECT sum(text::INTEGER) AS cents FROM prices')
  await rejects('total', 2)
  await sql(
    cluster,
    "CREATE OR REPLACE MATERIALIZED VIEW total AS SELECT sum(split_part(text, ' ', 1)::INTEGER) AS cents FROM prices"
  )
  await rejects('total', 1)
  await caughtUp(cluster, 'total')
  expect(await messageOf('REPLAY total')).toBe('Replayed 0 rejected records of total. Still rejected: 1.')
  await expectRows('SELECT cents FROM total', [15])
})

test.concurrent("a stream's rebuild leaves out the rejected records, and a replay puts them into their open window", async () => {
  const sale = (minute: number, text: string) => ({ t: new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString(), text })
  const stream = (amount: string) => `STREAM hourly WITH (idle = 'never', lateness = '0s') AS
    SELECT window_start, sum(${amount}::INTEGER) AS cents FROM tumble(sales, t, INTERVAL 1 HOUR) GROUP BY ALL`
  await topic('sales', sale(1, '5'), sale(2, '10 EUR'), sale(3, 'free'))
  await sql(cluster, `CREATE ${stream('text')}`)
  await rejects('hourly', 2)
  await sql(cluster, `CREATE OR REPLACE ${stream("split_part(text, ' ', 1)")}`)
  await caughtUp(cluster, 'hourly')
  const { end } = await sql(cluster, 'REPLAY hourly')
  expect(end).toMatchObject({ message: 'Replayed 1 rejected record of hourly. Still rejected: 1.' })
  await add('sales', ...Array.from({ length: 10 }, (_, index) => sale(61 + index, '1')))
  await expectRows('SELECT cents FROM hourly', [15])
})

test.concurrent("a rejected or discarded record does not pass for written after a stream's rebuild", async () => {
  const stream = (amount: string) => `STREAM seen AS SELECT DISTINCT ${amount}::INTEGER AS n FROM labels`
  await topic('labels', { text: '1' }, { text: '2 EUR' })
  await sql(cluster, `CREATE ${stream('text')}`)
  await rejects('seen', 1)
  await sql(cluster, 'DISCARD REJECTED seen')
  await add('labels', { text: '3 EUR' })
  await rejects('seen', 1)
  await sql(cluster, `CREATE OR REPLACE ${stream("split_part(text, ' ', 1)")}`)
  await caughtUp(cluster, 'seen')
  expect(await messageOf('REPLAY seen')).toBe('Replayed 1 rejected record of seen. Still rejected: 0.')
  await add('labels', { text: '1' }, { text: '3' }, { text: '2' })
  await expectRows('SELECT n FROM seen', [1], [2], [3])
})

test.concurrent('a rejected row of a table stops counting when its key gets a value that is accepted', async () => {
  const set = (...rows: [string, unknown][]) =>
    write(
      context,
      'limits',
      rows.map(([key, m]) => ({ key, value: { m } }))
    )
  await fillTopic(cluster, 'limits', [], { configs: { 'cleanup.policy': 'compact' } })
  await sql(cluster, 'CREATE TABLE limits (m BIGINT)')
  await set(['a', 1], ['b', 10], ['a', 'n/a'], ['b', 'n/a'])
  await sql(cluster, 'CREATE MATERIALIZED VIEW allowed AS SELECT sum(m) AS m FROM limits')
  await rejects('allowed', 2)
  expect((await sql(cluster, 'SHOW QUERIES')).text).toContain(
    'row of limits leaves the earlier value of its key in use'
  )
  // The last copy is taken out first, and each new task must find the one that still counts.
  for (const [row, rejected, sum] of [
    [['b', 20], 1, 21],
    [['a', 2], 0, 22]
  ] as const) {
    await admin(cluster, 'POST /jobs/allowed/pause')
    await untilJob(cluster, 'allowed', ({ state }) => state === 'paused')
    await set([...row])
    await admin(cluster, 'POST /jobs/allowed/resume')
    await expectRows('FROM allowed', [sum])
    await rejects('allowed', rejected)
  }
  await expectRows('SELECT count(*) FROM "allowed.rejected"', [2])

  await set(['c', 'n/a'])
  await rejects('allowed', 1)
  expect(await messageOf('REPLAY allowed')).toBe('Replayed 0 rejected records of allowed. Still rejected: 1.')
  expect(await messageOf('VERIFY allowed')).toContain('without 1 that it rejected')
  await set(['c', 100])
  await rejects('allowed', 0)
  await expectRows('FROM allowed', [122])
  expect(await messageOf('VERIFY allowed')).toBe('The view allowed equals its SELECT: 1 row checked.')
})
