import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { admin, eventualRows, sorted, untilJob } from './support/continuous.ts'
import { sql, trySql } from './support/sql.ts'

const [root, alice, bob] = [{ user: 'admin:secret' }, { user: 'alice:secret' }, { user: 'bob:secret' }]
let cluster: TestCluster

beforeAll(async () => {
  const users = ['alice', 'bob'].map((name) => ({ name, permissions: [] }))
  cluster = await startTestCluster({ brokers: 1, settings: settingsFor(users) })
})
afterAll(() => cluster.dispose())

async function setAcl(change: 'grant' | 'withdraw', operation: string, name: string, user = 'alice'): Promise<void> {
  const acls = [{ principal: `User:${user}`, operation, resource: 'topic', name, prefixed: true }]
  await admin(cluster, change === 'grant' ? 'POST /acls' : 'POST /acls/remove', { ...root, json: { acls } })
}

async function pay(amount: number): Promise<void> {
  expect((await http(`${urlOf(cluster)}/v1/topics/payments`, { ...root, json: { amount } })).status).toBeLessThan(300)
}

test("a query needs its owner's permissions, and loses nothing while they are revoked", async () => {
  await admin(cluster, 'POST /topics', { ...root, json: { topic: 'payments', partitions: 1 } })
  await pay(1)
  const create = 'CREATE MATERIALIZED VIEW total AS SELECT sum(amount) AS amount FROM payments'
  const needed = [
    ['Read', 'payments'],
    ['Write', 'total'],
    ['Read', 'total'],
    ['Create', 'total']
  ] as const
  for (const [operation, name] of needed) {
    expect((await trySql(cluster, create, alice)).status).toBe(403)
    await setAcl('grant', operation, name)
  }
  await sql(cluster, create, alice)
  expect(await eventualRows(cluster, 'FROM total', [[1]], alice)).toEqual(sorted([[1]]))
  expect((await sql(cluster, 'SHOW QUERIES', bob)).rows).toEqual([])
  for (const statement of ['SHOW CREATE total', 'DROP MATERIALIZED VIEW total'])
    expect((await trySql(cluster, statement, bob)).error).toBeDefined()

  let total = 1
  for (const [operation, name] of needed.slice(0, 2)) {
    await setAcl('withdraw', operation, name)
    await pay(10)
    await untilJob(
      cluster,
      'total',
      ({ state, error }) => state === 'failed' && /authoriz|permission/i.test(error ?? ''),
      root
    )
    // A fetch that was already waiting may have delivered the first payment, but it cannot deliver this one.
    await pay(10)
    await setAcl('grant', operation, name)
    total += 20
    expect(await eventualRows(cluster, 'FROM total', [[total]], alice)).toEqual(sorted([[total]]))
    await untilJob(cluster, 'total', ({ state }) => state === 'running', root)
  }
})

test('verifying a view needs Read on it and on its input, and a repair needs the right to change it', async () => {
  await admin(cluster, 'POST /topics', { ...root, json: { topic: 'visits', partitions: 1 } })
  await sql(cluster, 'CREATE MATERIALIZED VIEW counted AS SELECT count(*) AS n FROM visits', root)
  expect(await eventualRows(cluster, 'FROM counted', [[0]], root)).toEqual(sorted([[0]]))
  for (const topic of ['counted', 'visits']) {
    expect((await trySql(cluster, 'VERIFY counted', bob)).status).toBe(403)
    await setAcl('grant', 'Read', topic, 'bob')
  }
  expect((await sql(cluster, 'VERIFY counted', bob)).end.verdict).toBe('equal')
  expect((await trySql(cluster, 'VERIFY counted REPAIR', bob)).status).toBe(403)
})

test('a query below a paused one says so, and names it only to those who may see it', async () => {
  await admin(cluster, 'POST /topics', { ...root, json: { topic: 'source', partitions: 1 } })
  await sql(cluster, 'CREATE MATERIALIZED VIEW secret AS SELECT count(*) AS n FROM source', root)
  await sql(cluster, 'CREATE MATERIALIZED VIEW middle AS SELECT sum(n) AS n FROM secret', root)
  for (const operation of ['Read', 'Write', 'Create']) await setAcl('grant', operation, 'below')
  await setAcl('grant', 'Read', 'middle')
  await sql(cluster, 'CREATE MATERIALIZED VIEW below AS SELECT sum(n) AS n FROM middle', alice)
  expect(await eventualRows(cluster, 'FROM below', [[0]], alice)).toEqual(sorted([[0]]))
  const warningFor = async (user: typeof root) =>
    (await sql(cluster, 'SHOW QUERIES', user)).rows.find(([name]) => name === 'below')!.at(-1)
  expect(await warningFor(root)).toBeNull()

  await admin(cluster, 'POST /jobs/secret/pause', root)
  await untilJob(cluster, 'secret', ({ state }) => state === 'paused', root)
  for (const [user, subject] of [
    [root, 'query secret'],
    [alice, 'a query of another user']
  ] as const) {
    const note = `below may be out of date, because it depends on ${subject}, which is paused`
    expect(await warningFor(user)).toBe(note)
    expect((await sql(cluster, 'VERIFY below', user)).end.warnings).toEqual([`The view ${note}.`])
    expect((await sql(cluster, 'FROM below', user)).end.warnings).toEqual([`${note}. See SHOW QUERIES.`])
  }
  expect((await sql(cluster, 'SHOW QUERIES', alice)).rows.flat().join()).not.toMatch(/secret|middle/)
})
