import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { admin, clientContext, eventualRows, sorted, type TestRecord, untilJob, write } from './support/continuous.ts'
import { until } from './support/patience.ts'
import { sql, trySql } from './support/sql.ts'

const [root, reader] = [{ user: 'admin:secret' }, { user: 'reader:secret' }]
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: settingsFor([{ name: 'reader', permissions: [] }]) })
})
afterAll(() => cluster.dispose())

const contextOf = (user: string) => clientContext(cluster, { mechanism: 'PLAIN', user, password: 'secret' })

async function produce(topic: string, records: readonly TestRecord[]): Promise<void> {
  const context = contextOf('admin')
  await write(context, topic, records).finally(() => context.cluster.close())
}

async function fill(topic: string, values: readonly unknown[], config: Record<string, string> = {}): Promise<void> {
  await admin(cluster, 'POST /topics', { ...root, json: { topic, partitions: 1, config } })
  await produce(
    topic,
    values.map((value) => ({ value }))
  )
}

const expectRows = async (select: string, rows: readonly unknown[], user = root): Promise<void> =>
  expect(await eventualRows(cluster, select, rows, user)).toEqual(sorted(rows))

test('only those who may read the input can read the rejected records, also if the query is paused', async () => {
  const allowRead = (name: string) =>
    admin(cluster, 'POST /acls', {
      ...root,
      json: { acls: [{ principal: 'User:reader', operation: 'Read', resource: 'topic', name, prefixed: true }] }
    })
  const statuses = async (): Promise<number[]> => [
    (await trySql(cluster, 'FROM "ages.rejected"', reader)).status,
    (await http(`${urlOf(cluster)}/v1/topics/ages.rejected?from=earliest`, reader)).status
  ]
  await fill('patients', [
    { age: '41', diagnosis: 'a' },
    { age: 'unknown', diagnosis: 'b' }
  ])
  await allowRead('ages')
  await sql(cluster, 'CREATE STREAM ages AS SELECT age::INTEGER AS age FROM patients', root)
  await expectRows('FROM ages', [[41]], reader)
  expect(await statuses()).toEqual([403, 403])

  // A query of release 0.3.0 has no such config.
  const alter = { deleteConfig: ['gregor.read.requires'] }
  await admin(cluster, 'PATCH /topics/ages.rejected', { ...root, json: alter })
  await admin(cluster, 'POST /jobs/ages/pause', root)
  await until('the topic is guarded again', async () => (await statuses()).every((status) => status === 403))
  const check = 'GET /acls/check?principal=User:reader&operation=Read&resource=topic&name=ages.rejected'
  expect(await admin(cluster, check, root)).toMatchObject({ allowed: false, requiredTopic: 'patients' })

  await allowRead('patients')
  await expectRows('SELECT diagnosis FROM "ages.rejected"', [['b']], reader)
})

test("a query's topics inherit the settings of its input", async () => {
  const configsOf = async (topic: string) => {
    const { configs } = await admin<{ configs: { name: string; value: string }[] }>(
      cluster,
      `GET /configs/topic/${topic}`,
      root
    )
    return Object.fromEntries(configs.map(({ name, value }) => [name, value]))
  }
  await fill('ledger', [{ id: 1 }], { 'retention.ms': '-1', 'min.insync.replicas': '2' })
  await sql(cluster, 'CREATE STREAM ids AS SELECT DISTINCT id FROM ledger', root)
  const { stateTopic } = await untilJob(cluster, 'ids', ({ state }) => state === 'running', root)
  for (const topic of ['ids', 'ids.rejected'])
    expect(await configsOf(topic)).toMatchObject({ 'retention.ms': '-1', 'min.insync.replicas': '2' })
  expect(await configsOf(stateTopic)).toMatchObject({ 'min.insync.replicas': '2' })

  await fill('brief', [], { 'retention.ms': '60000', 'min.insync.replicas': '2' })
  const { end } = await sql(cluster, 'CREATE STREAM brief AS FROM ledger', root)
  expect(end.warnings).toEqual([expect.stringContaining('it has retention.ms=60000 instead of -1.')])
})

test('an Avro view with a chosen key can be looked up, verified and read by another query', async () => {
  const at = '2026-01-02T03:04:05.678901Z'
  await fill('sales', [
    { shop: 'a', price: '1234567890123456.78', sold: at },
    { shop: 'b', price: '0.10', sold: at }
  ])
  const select =
    'SELECT upper(shop) AS code, sum(price::DECIMAL(18, 2)) AS total, last(sold::TIMESTAMP) FROM sales GROUP BY shop'
  const { end } = await sql(
    cluster,
    `CREATE MATERIALIZED VIEW totals WITH (format = 'avro', key = 'code') AS ${select}`,
    root
  )
  expect(end.warnings).toEqual([expect.stringContaining('because Avro does not allow its name')])
  await sql(cluster, 'CREATE MATERIALIZED VIEW overall AS SELECT sum(total)::VARCHAR AS total FROM totals', root)
  await expectRows('FROM overall', [['1234567890123456.88']])
  const { text } = await http(`${urlOf(cluster)}/v1/tables/totals/A`, root)
  expect(text).toContain('"total":1234567890123456.78')
  expect(text).toContain(at)
  expect((await sql(cluster, 'VERIFY totals', root)).rows).toEqual([])
})

test('rows that fail are counted in a view, and rejected in a stream', async () => {
  const at = (second: number): string => `2026-01-01T00:00:0${second}Z`
  await fill('hits', [
    { ad: 'x', n: 0, t: at(0) },
    { ad: 'y', n: 4, t: at(0) },
    { ad: 'y', n: 2, t: at(9) }
  ])
  await sql(cluster, 'CREATE MATERIALIZED VIEW rates AS SELECT ad, 12 // sum(n) AS r FROM hits GROUP BY ad', root)
  const windows =
    "WITH (idle = 'never') AS SELECT ad, 12 // sum(n) AS r FROM tumble(hits, t, INTERVAL 1 SECOND) GROUP BY ad, window_end"
  await sql(cluster, `CREATE STREAM by_second ${windows}`, root)
  await expectRows('FROM by_second', [['y', 3]])
  await expectRows('SELECT _key FROM "by_second.rejected"', [[`["x","${at(1)}"]`]])

  await expectRows('FROM rates', [['y', 2]])
  for (const action of ['pause', 'resume']) await admin(cluster, `POST /jobs/rates/${action}`, root)
  const { details } = await untilJob(
    cluster,
    'rates',
    (job) => job.state === 'running' && job.details['failedRows'] === 1,
    root
  )
  expect(details).toMatchObject({ rejectedRecords: 0, failedRowError: 'Invalid Input Error in (12 // sum(n))' })
  await produce('hits', [{ value: { ad: 'x', n: 1, t: at(9) } }])
  await expectRows('FROM rates', [
    ['x', 12],
    ['y', 2]
  ])
  await untilJob(cluster, 'rates', (job) => job.details['failedRows'] === 0, root)
})
