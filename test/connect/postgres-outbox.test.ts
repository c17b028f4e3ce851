// An event whose row is deleted at once exists only in the stream, so no read of the table can make up for it.
import { afterAll, afterEach, beforeAll, expect, jest, test } from '@jest/globals'
import { eventually, TEST_MS, until } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { ConnectClient } from './support/connect.ts'
import { loginOf, type Settings } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

jest.setTimeout(TEST_MS)

let cluster: TestCluster
let connect: ConnectClient
let server: TestPostgres
let name: string
let config: Settings

beforeAll(async () => {
  ;[cluster, server] = await Promise.all([startTestCluster({ brokers: 1 }), startTestPostgres()])
  connect = new ConnectClient(cluster)
})
afterEach(() => connect.ok(`DELETE /connectors/${name}`))
afterAll(() => Promise.all([cluster?.dispose(), server?.dispose()]))

const query = (text: string) => server.query(`SET LOCAL search_path = ${name}; ${text}`)
const row = (id: number, route = `'${name}'`) => `INSERT INTO outbox VALUES (${id}, ${route}, 'k', 'e${id}')`
const publish = (id: number, route?: string) => query(`${row(id, route)}; DELETE FROM outbox WHERE id = ${id}`)
const table = 'CREATE TABLE outbox (id int PRIMARY KEY, aggregatetype text, aggregateid text, payload text)'

async function start(own: string, statements: () => string, more: Settings = {}): Promise<void> {
  name = own
  await query(`CREATE SCHEMA ${name}; ${table}; ${statements()}`)
  config = {
    'connector.class': 'postgres-source',
    ...loginOf(server, server.database),
    'topic.prefix': name,
    'table.include.list': `${name}.outbox`,
    'key.converter': 'string',
    'value.converter': 'string',
    transforms: 'outbox',
    'transforms.outbox.type': 'io.debezium.transforms.outbox.EventRouter',
    ...more
  }
  await connect.create(name, config)
}

const untilTable = (state: string, reason = '') =>
  connect.until(name, ({ gregor }) =>
    (gregor.tables ?? []).some((one) => one.state === state && (one.reason ?? '').includes(reason))
  )
const untilFailed = (trace: string) => connect.until(name, (status) => JSON.stringify(status.tasks).includes(trace))
const expectEvents = (...ids: number[]) =>
  eventually(async () => {
    const values = (await connect.read(`outbox.event.${name}`, 'text')).map(({ value }) => value)
    expect(new Set(values)).toEqual(new Set(ids.map((id) => `e${id}`)))
  })
const reconfigure = (more: Settings) => connect.ok(`PUT /connectors/${name}/config`, { ...config, ...more })

test('an event that cannot be written holds the later ones back', async () => {
  await start('bad', () => row(1))
  await untilTable('streaming')
  await publish(2, 'NULL').then(() => publish(3))
  await untilFailed('must be a string')
  await publish(4)
  await reconfigure({ 'errors.tolerance': 'all', 'errors.deadletterqueue.topic.name': 'letters' })
  await expectEvents(1, 3, 4)
  expect(await connect.read('letters')).toHaveLength(1)
})

test('events are written while an old row stops the read', async () => {
  await start('old', () => `${row(1, 'NULL')}; ${row(2)}`)
  await untilTable('stopped')
  await publish(3)
  await query('DELETE FROM outbox WHERE id = 1')
  await untilTable('streaming')
  await expectEvents(2, 3)
})

test('events are written while a table without a key waits for its read', async () => {
  await start('keyless', () => 'ALTER TABLE outbox DROP CONSTRAINT outbox_pkey, REPLICA IDENTITY FULL')
  await untilTable('streaming')
  await connect.ok(`PUT /connectors/${name}/stop`)
  await connect.until(name, 'STOPPED')
  await publish(1).then(() => query(row(2)))
  await connect.ok(`POST /connectors/${name}/snapshot`, { tables: [] })
  await connect.ok(`PUT /connectors/${name}/resume`)
  await expectEvents(1, 2)
})

test('events wait while a hidden column has another name', async () => {
  await start('hidden', () => 'ALTER TABLE outbox ADD secret text', { 'column.exclude.list': '.*secret' })
  await untilTable('streaming')
  await query('ALTER TABLE outbox RENAME secret TO token').then(() => publish(1))
  await untilFailed('only under its old name')
  await reconfigure({ 'column.exclude.list': '.*token' })
  await expectEvents(1)
  await untilTable('streaming')
})

test('a connector without offsets writes the events that its slot has kept', async () => {
  await start('again', () => row(1))
  await expectEvents(1)
  await connect.ok(`PUT /connectors/${name}/stop`)
  const inactive = "SELECT FROM pg_replication_slots WHERE slot_name = 'gregor_again' AND NOT active"
  await until('the slot is free', async () => (await server.query(inactive)).length > 0)
  await connect.ok(`DELETE /connectors/${name}/offsets`)
  await publish(2)
  await connect.ok(`PUT /connectors/${name}/resume`)
  await expectEvents(1, 2)
  await untilTable('streaming')
})

test('events that were in a lost slot are reported with when_needed too', async () => {
  await start('needed', () => '', { 'snapshot.mode': 'when_needed' })
  await untilTable('streaming')
  await connect.ok(`PUT /connectors/${name}/stop`)
  const drop = "SELECT pg_drop_replication_slot('gregor_needed')"
  await until('the slot is dropped', () => server.query(drop).catch(() => undefined))
  await connect.ok(`PUT /connectors/${name}/resume`)
  await untilTable('stopped', 'may have been lost')
})

test.each([
  ['unpublished', 'ALTER PUBLICATION gregor_unpublished DROP TABLE outbox'],
  ['replaced', `DROP TABLE outbox; ${table}`]
])('a table that was %s stays stopped until a snapshot is requested', async (own, statement) => {
  await start(own, () => '')
  await untilTable('streaming')
  await query(`${statement}; ${row(1)}; DELETE FROM outbox; ${row(2)}`)
  await expectEvents(2)
  await connect.ok(`POST /connectors/${name}/restart`)
  await publish(3)
  await expectEvents(2, 3)
  await untilTable('stopped', 'may have been lost')
  await connect.ok(`POST /connectors/${name}/snapshot`, { tables: [`${name}.outbox`] })
  await untilTable('streaming')
})

test('an unlogged time between two checks stops the table, unlike other rewrites', async () => {
  await start('unlogged', () => '', { 'publication.autocreate.mode': 'all_tables' })
  await untilTable('streaming')
  for (const statement of ['VACUUM FULL unlogged.outbox', 'CLUSTER unlogged.outbox USING outbox_pkey'])
    await server.query(statement)
  // The connector checks the catalog before it goes past a TRUNCATE.
  await query('TRUNCATE outbox').then(() => publish(1))
  await expectEvents(1)
  await untilTable('streaming')
  await query(`ALTER TABLE outbox SET UNLOGGED; ${row(2)}; DELETE FROM outbox; ALTER TABLE outbox SET LOGGED`)
  await query('TRUNCATE outbox')
  await untilTable('stopped', 'may have been lost')
  await connect.ok(`POST /connectors/${name}/snapshot`, { tables: [`${name}.outbox`] })
  await untilTable('streaming')
  await query(`DROP TABLE outbox; ${table.replace('TABLE', 'UNLOGGED TABLE')}; ALTER TABLE outbox SET LOGGED`)
  await untilTable('stopped', 'may have been lost')
})
