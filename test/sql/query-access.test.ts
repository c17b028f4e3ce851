import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { settingsFor } from '../support/brokers/server-with-users.ts'
import { queryProcesses } from './support/query-processes.ts'
import { sql, trySql } from './support/sql.ts'

const [admin, alice] = [{ user: 'admin:secret' }, { user: 'alice:secret' }]
let cluster: TestCluster

async function post(path: string, json: unknown): Promise<void> {
  const { status, text } = await http(`${urlOf(cluster)}${path}`, { ...admin, json })
  if (status >= 300) throw new Error(`${path}: ${text}`)
}
const acl = (name: string, deny = false) => ({
  acls: [{ principal: 'User:alice', operation: 'Read', resource: 'topic', name, deny }]
})

beforeAll(async () => {
  cluster = await startTestCluster({ brokers: 1, settings: settingsFor([{ name: 'alice', permissions: [] }]) })
  for (const topic of ['orders', 'salaries']) {
    await post('/admin/v1/topics', { topic, partitions: 1 })
    await post(`/v1/topics/${topic}`, { amount: 1 })
  }
  await post('/admin/v1/acls', acl('orders'))
})
afterAll(() => cluster.dispose())

test('a query requires authentication and Read permission on its topics', async () => {
  expect((await http(`${urlOf(cluster)}/v1/sql`, { body: 'SELECT 1' })).status).toBe(401)
  expect((await sql(cluster, 'FROM salaries', admin)).rows).toEqual([[1]])
  expect((await sql(cluster, 'FROM orders', alice)).rows).toEqual([[1]])
  for (const statement of [
    'FROM salaries',
    'DESCRIBE salaries',
    'SELECT (FROM latest(salaries)) FROM orders',
    'FROM __consumer_offsets'
  ])
    expect(await trySql(cluster, statement, alice)).toMatchObject({ status: 403, error: { kind: 'forbidden' } })
})

test('lists and suggestions do not reveal other topics', async () => {
  const message = async (topic: string) => (await trySql(cluster, `FROM ${topic}`, alice)).error!.message
  expect((await sql(cluster, 'SHOW TABLES', alice)).rows).toEqual([['orders', 1, false]])
  expect(await message('salariez')).toBe((await message('salaries')).replace('salaries', 'salariez'))
  expect(await message('orderz')).toContain('Did you mean orders?')
})

test('each caller gets a separate process', async () => {
  await sql(cluster, 'SELECT 1', admin)
  await sql(cluster, 'SELECT 1', alice)
  const before = await queryProcesses(cluster, 1)
  await sql(cluster, 'SELECT 1', admin)
  expect(before).toHaveLength(2)
  expect(await queryProcesses(cluster, 1)).toEqual(before)
})

test('a reused query process enforces the current ACLs', async () => {
  await sql(cluster, 'FROM orders', alice)
  await post('/admin/v1/acls', acl('orders', true))
  expect((await trySql(cluster, 'FROM orders', alice)).status).toBe(403)
})
