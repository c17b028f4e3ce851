// Tests that a query keeps its totals, and goes on writing its format, when the columns of its input get wider.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { ClientContext } from '@gregor/client'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { callOperation } from '../support/clients/admin-api.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { caughtUp, clientContext, eventualRows, sorted, untilJob, write } from './support/continuous.ts'
import { patientQueries } from './support/patience.ts'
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

const run = async (statement: string) => (await sql(cluster, statement)).end
const add = (topic: string, ...rows: readonly [string, number][]) =>
  write(
    context,
    topic,
    rows.map(([k, p]) => ({ value: { k, p } }))
  )
const declare = (topic: string, type: string) => run(`CREATE OR REPLACE TABLE ${topic} (k VARCHAR, p ${type})`)
const trim = (topic: string) => callOperation(cluster, 'topics trim', { topic, before: 'latest' })
const rejectsOne = (name: string) => untilJob(cluster, name, ({ details }) => details['rejectedRecords'] === 1)

async function topicWith(topic: string, ...rows: readonly [string, number][]): Promise<void> {
  await fillTopic(cluster, topic, [])
  await add(topic, ...rows)
}

async function expectRows(select: string, ...rows: readonly unknown[]): Promise<void> {
  expect(await eventualRows(cluster, select, rows)).toEqual(sorted(rows))
}

test.concurrent('a wider declaration keeps the totals and the rejected records of expired input', async () => {
  await topicWith('orders', ['a', 1], ['a', 2.5], ['b', 7])
  await declare('orders', 'BIGINT')
  const view = `CREATE OR REPLACE MATERIALIZED VIEW revenue WITH (format = 'avro')
    AS SELECT k, sum(p) AS total, max(p) AS highest FROM orders GROUP BY k`
  await run(view)
  await rejectsOne('revenue')
  await caughtUp(cluster, 'revenue')
  await trim('orders')
  await declare('orders', 'DECIMAL(12,2)')
  expect((await run('REPLAY revenue')).warnings.join()).toMatch(/still reads orders\.p .* CREATE OR REPLACE/)
  expect((await run(view)).warnings).toEqual([])
  await caughtUp(cluster, 'revenue')
  expect((await run('REPLAY revenue')).message).toBe('Replayed 1 rejected record of revenue. Still rejected: 0.')
  await expectRows('FROM revenue', ['a', 3.5, 2.5], ['b', 7, 7])
})

test.concurrent('totals that do not fit the new type are lost only after the statement has said so', async () => {
  await topicWith('payments', ['a', 5000], ['a', 2.5])
  await declare('payments', 'BIGINT')
  const view = (options = '') =>
    `CREATE OR REPLACE MATERIALIZED VIEW largest ${options} AS SELECT k, max(p) FROM payments GROUP BY k`
  await run(view())
  await rejectsOne('largest')
  await caughtUp(cluster, 'largest')
  await trim('payments')
  await add('payments', ['a', 3])
  await declare('payments', 'DECIMAL(4,2)')
  const accepting = view('WITH (accept_loss = true)')
  // On a busy machine, the statement returns before the build fails.
  await trySql(cluster, accepting)
  const { error } = await untilJob(cluster, 'largest', ({ state }) => state === 'failed')
  expect(error).toMatch(/does not fit the new types.*0 to 1 of payments-0/)
  await expectRows('FROM largest', ['a', 5000])
  expect((await run(accepting)).warnings.join()).toMatch(/has 1 rejected record\. .* cannot be replayed/)
  await expectRows('FROM largest', ['a', 3])
})

test.concurrent.each([
  ['avro', "format = 'avro'"],
  ['json_schema', "format = 'json_schema'"],
  ['refreshed', "format = 'avro', refresh = '1s'"]
])('the first fraction stops neither the %s view nor its reader', async (name, options) => {
  const [topic, view] = [`${name}_prices`, `${name}_highest`]
  await topicWith(topic, ['a', 10], ['b', 7])
  await run(`CREATE MATERIALIZED VIEW ${view} WITH (${options}) AS SELECT k, max(p) AS m FROM ${topic} GROUP BY k`)
  await run(`CREATE MATERIALIZED VIEW ${name}_sum AS SELECT sum(m) FROM ${view}`)
  await expectRows(`FROM ${name}_sum`, [17])
  await add(topic, ['a', 10.5])
  await expectRows(`FROM ${view}`, ['a', 10.5], ['b', 7])
  await expectRows(`FROM ${name}_sum`, [17.5])
  expect((await sql(cluster, `VERIFY ${view}`)).rows).toEqual([])
})

test.concurrent('a compatibility level that was set stops a query until it is changed', async () => {
  const setLevel = (compatibility: string) =>
    Promise.all(
      ['copies', 'peak'].map((name) =>
        http(`${urlOf(cluster)}/config/${name}-value`, { method: 'PUT', json: { compatibility } })
      )
    )
  await topicWith('tips', ['a', 10])
  await setLevel('BACKWARD')
  await run("CREATE STREAM copies WITH (format = 'avro') AS SELECT p FROM tips")
  await run("CREATE MATERIALIZED VIEW peak WITH (format = 'avro', refresh = '1s') AS SELECT max(p) AS p FROM tips")
  await expectRows('FROM copies', [10])
  await add('tips', ['a', 10.5])
  for (const name of ['copies', 'peak']) {
    const { error } = await untilJob(cluster, name, (job) => job.error !== null)
    expect(error).toMatch(/Topic tips needs the type DECIMAL\S+ instead of BIGINT for p\./)
    expect(error).toContain(`gregor schemas compatibility ${name}-value --set none`)
  }
  await setLevel('NONE')
  await expectRows('FROM copies', [10], [10.5])
  await expectRows('FROM peak', [10.5])
})
