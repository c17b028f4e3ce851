import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { admin, clientContext, eventualRows, sorted, type TestRecord, untilJob, write } from './support/continuous.ts'
import { sql, trySql } from './support/sql.ts'

const [root, other] = [{ user: 'admin:secret' }, { user: 'other:secret' }]
let cluster: TestCluster

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: settingsFor([{ name: 'other', permissions: [] }]) })
})
afterAll(() => cluster.dispose())

const run = (statement: string) => sql(cluster, statement, root)
const errorOf = async (statement: string, user = root) => (await trySql(cluster, statement, user)).error?.message
const createTopic = (topic: string, partitions = 1) =>
  admin(cluster, 'POST /topics', { ...root, json: { topic, partitions } })
const allow = (operation: string, name: string) =>
  admin(cluster, 'POST /acls', {
    ...root,
    json: { acls: [{ principal: 'User:other', operation, resource: 'topic', name }] }
  })

async function produce(topic: string, ...records: TestRecord[]): Promise<void> {
  const context = clientContext(cluster, { mechanism: 'PLAIN', user: 'admin', password: 'secret' })
  await write(context, topic, records).finally(() => context.cluster.close())
}

const expectRows = async (select: string, rows: readonly unknown[]): Promise<void> =>
  expect(await eventualRows(cluster, select, rows, root)).toEqual(sorted(rows))

const failureOf = async (name: string) => (await untilJob(cluster, name, ({ state }) => state === 'failed', root)).error

test('a table is declared while its topic is empty, protects its readers, and goes with the topic', async () => {
  const statement =
    "CREATE TABLE orders (price DECIMAL(12,2), paid TIMESTAMP) WITH (key_type = 'BIGINT', event_time = 'paid')"
  expect(await errorOf(statement)).toContain('gregor topics create orders')
  await createTopic('orders')
  await allow('Read', 'orders')
  expect(await errorOf(statement, other)).toContain('AlterConfigs')
  await run(statement)
  expect(await errorOf(statement)).toContain('use CREATE OR REPLACE')
  expect((await run('SHOW CREATE TABLE orders')).rows).toEqual([[statement]])
  expect((await run('DESCRIBE orders')).rows).toEqual(
    expect.arrayContaining([
      ['price', 'DECIMAL(12,2)'],
      ['_key', 'BIGINT']
    ])
  )

  const select =
    'SELECT _key AS id, window_start, sum(price) AS total FROM tumble(orders, _timestamp, INTERVAL 1 DAY) GROUP BY ALL'
  await run(`CREATE MATERIALIZED VIEW daily AS ${select}`)
  const key = Buffer.from('0000000000000141', 'hex')
  await produce('orders', ...[10, 0.25].map((price) => ({ key, value: { price, paid: '2020-01-31T12:00:00Z' } })))
  const rows = [[321, '2020-01-31T00:00:00Z', 10.25]]
  expect((await run(select)).rows).toEqual(rows)
  expect((await run("SELECT count(*) FROM orders WHERE _timestamp < '2021-01-01'")).rows).toEqual([[2]])
  await expectRows('FROM daily', rows)

  const renamed = statement.replace('CREATE', 'CREATE OR REPLACE').replace('price', 'prize')
  expect(await errorOf(renamed)).toContain('the continuous query daily: it has no column price')
  await allow('AlterConfigs', 'orders')
  expect(await errorOf(renamed, other)).toMatch(/^The declaration conflicts with a continuous query of another user\./)
  await admin(cluster, 'POST /jobs/daily/pause', root)
  expect((await run(renamed)).end.warnings).toEqual([
    expect.stringContaining('Did you mean price?'),
    expect.stringContaining('daily')
  ])
  await admin(cluster, 'POST /jobs/daily/resume', root)
  expect(await failureOf('daily')).toContain('The declaration of orders conflicts with the query')

  await run('DROP TABLE orders')
  expect((await run('SELECT sum(price) FROM orders')).rows).toEqual([[10.25]])
  await run(statement)
  expect(await admin(cluster, 'DELETE /topics/orders', root)).toEqual({
    deleted: ['orders'],
    readers: [{ topic: 'orders', job: 'daily', kind: 'sql' }]
  })
  await run('DROP MATERIALIZED VIEW daily')
  await createTopic('orders')
  expect(await errorOf('SHOW CREATE TABLE orders')).toContain('is not declared')
})

test('a view stops before a schema version that lacks its column, and continues when the table declares it', async () => {
  async function send(field: object, value: object): Promise<void> {
    const schema = JSON.stringify({ type: 'record', name: 'Payment', fields: [field] })
    await http(`${urlOf(cluster)}/subjects/payments-value/versions`, { ...root, json: { schema } })
    await http(`${urlOf(cluster)}/v1/topics/payments?schema=latest`, { ...root, json: value })
  }
  const view = 'MATERIALIZED VIEW paid AS SELECT count(*) AS n, sum(cents) AS cents FROM payments'
  await createTopic('payments')
  await send({ name: 'cents', type: 'long' }, { cents: 100 })
  await run(`CREATE ${view}`)
  await expectRows('FROM paid', [[1, 100]])
  await send({ name: 'amount', type: 'long', default: 0 }, { amount: 900 })
  expect(await failureOf('paid')).toContain('at offset 1 of payments-0 has no field cents')
  expect((await run('FROM paid')).rows).toEqual([[1, 100]])
  await run('CREATE TABLE payments (cents BIGINT, amount BIGINT)')
  await run(`CREATE OR REPLACE ${view}`)
  await expectRows('FROM paid', [[2, 100]])
  await run('DROP MATERIALIZED VIEW paid')
})

test("a view follows Kafka Connect's change events through a wider decimal and a truncation, until a column is dropped", async () => {
  function change(id: number, amount?: { scale: number; unscaled: number }): TestRecord {
    const decimal = amount && {
      field: 'amount',
      type: 'bytes',
      name: 'org.apache.kafka.connect.data.Decimal',
      parameters: { scale: `${amount.scale}`, 'connect.decimal.precision': '14' }
    }
    const row = {
      type: 'struct',
      optional: true,
      fields: [{ field: 'id', type: 'int32' }, ...(decimal ? [decimal] : [])]
    }
    const fields = [
      { ...row, field: 'before' },
      { ...row, field: 'after' },
      { field: 'op', type: 'string' },
      { field: 'ts_ms', type: 'int64' }
    ]
    const after = { id, ...(amount && { amount: Buffer.of(amount.unscaled).toString('base64') }) }
    const payload = { before: null, after, op: 'c', ts_ms: id }
    return { key: `${id}`, partition: id % 2, value: { schema: { type: 'struct', optional: false, fields }, payload } }
  }
  const select = 'SELECT sum(amount) AS total FROM latest(invoices)'
  await createTopic('invoices', 2)
  await produce('invoices', change(1, { scale: 2, unscaled: 100 }))
  await run(`CREATE MATERIALIZED VIEW invoiced AS ${select}`)
  await expectRows('FROM invoiced', [[1]])
  await produce('invoices', change(2, { scale: 4, unscaled: 101 }))
  await expectRows('FROM invoiced', [[1.0101]])

  const truncation = { value: { payload: { before: null, after: null, op: 't', ts_ms: 4 } } }
  await produce('invoices', change(5, { scale: 4, unscaled: 7 }), truncation)
  await expectRows('FROM invoiced', [[0.0007]])
  expect(await run(select)).toMatchObject({ rows: [[0.0007]], end: { warnings: [] } })
  await produce('invoices', change(6))
  expect(await failureOf('invoiced')).toContain('has no field amount')
})
