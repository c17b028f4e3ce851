// What happens to a running Postgres source when its config or its topics are changed.
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals'
import { eventually, TEST_MS } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ConnectClient } from './support/connect.ts'
import { liveKeys } from './support/live-keys.ts'
import { loginOf } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

jest.setTimeout(TEST_MS)

let cluster: TestCluster
let connect: ConnectClient
let server: TestPostgres

beforeAll(async () => {
  ;[cluster, server] = await Promise.all([
    startTestCluster({ brokers: 1, settings: { 'num.partitions': '3' } }),
    startTestPostgres()
  ])
  connect = new ConnectClient(cluster)
  for (const table of ['busy', 'quiet', 'old'])
    await server.query(
      `CREATE TABLE ${table} (id serial PRIMARY KEY); INSERT INTO ${table} SELECT FROM generate_series(1, 20)`
    )
})
afterEach(() => connect.ok('DELETE /connectors/source?cleanup=true'))
afterAll(() => Promise.all([cluster?.dispose(), server?.dispose()]))

const start = (config: Record<string, string>) =>
  connect.create('source', { 'connector.class': 'postgres-source', ...loginOf(server, server.database), ...config })
const untilKeys = (topic: string, count: number) =>
  eventually(async () => expect(await liveKeys(cluster, topic)).toBe(count))

test('a config that would abandon the slot is refused', async () => {
  await start({ 'topic.prefix': 'shop' })
  await untilKeys('shop.public.quiet', 20)
  const patch = (config: object) => connect.send('PATCH /connectors/source/config', config)
  for (const config of [{ 'topic.prefix': 'store' }, { 'slot.name': 'other' }, { 'snapshot.mode': 'initial_only' }])
    expect(await patch(config)).toMatchObject({
      status: 400,
      text: expect.stringContaining('would abandon the replication slot gregor_shop')
    })
  const sink = { 'connector.class': 'webhook-sink', topics: 'shop.public.quiet', 'webhook.url': 'http://127.0.0.1:1/' }
  expect((await connect.send('PUT /connectors/source/config', sink)).text).toContain(
    'leave behind its replication slot'
  )

  const kept = { 'topic.prefix': 'store', 'slot.name': 'gregor_shop', 'publication.name': 'gregor_shop' }
  expect((await patch(kept)).status).toBe(200)
  await untilKeys('store.public.quiet', 20)
  expect(await server.query('SELECT slot_name FROM pg_replication_slots')).toEqual([{ slot_name: 'gregor_shop' }])
})

test('a move to another server names the slot that stays behind', async () => {
  await start({ 'topic.prefix': 'moved' })
  const other = await startTestPostgres()
  try {
    await connect.ok('PUT /connectors/source/stop')
    const { text } = await connect.send('PATCH /connectors/source/config', loginOf(other, other.database))
    expect(text).toContain(`no longer uses the replication slot gregor_moved on 127.0.0.1:${server.port}`)
    await connect.ok('PATCH /connectors/source/config', loginOf(server, server.database))
  } finally {
    await other.dispose()
  }
})

test('a table is read again if its topic is deleted, and the source does not fail', async () => {
  const route = {
    'transforms.r.type': 'RegexRouter',
    'transforms.r.regex': '.*\\.(.*)',
    'transforms.r.replacement': '$1'
  }
  await start({ 'topic.prefix': 'lost', transforms: 'r', ...route })
  const topic = (name: string, method = 'GET') => http(`${urlOf(cluster)}/admin/v1/topics/${name}`, { method })
  const remove = async (name: string) => expect((await topic(name, 'DELETE')).status).toBeLessThan(300)
  for (const name of ['busy', 'quiet', 'old']) await untilKeys(name, 20)
  await server.query('DROP TABLE old')
  await connect.until('source', ({ gregor }) => gregor.tables!.some(({ state }) => state === 'gone'))

  for (const name of ['old', 'quiet', 'busy']) await remove(name)
  await server.query('INSERT INTO busy SELECT FROM generate_series(1, 2000)')
  await untilKeys('busy', 2020)
  await untilKeys('quiet', 20)
  expect((await connect.status('source')).gregor).toMatchObject({ state: 'running', restarts: 0 })

  await connect.ok('PUT /connectors/source/stop')
  await remove('quiet')
  await connect.createTopic('quiet')
  await connect.ok('PUT /connectors/source/resume')
  await untilKeys('quiet', 20)
  expect((await topic('old')).status).toBe(404)
})
