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
