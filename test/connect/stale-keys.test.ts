// After a read or a truncate, a table's topic has deletes for the rows that are gone, so that every reader that folds it
// by key agrees with the table.
import { mkdtempSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, jest, test } from '@jest/globals'
import { admin, eventualRows, signalTask, sorted, taskProcesses } from '../sql/support/continuous.ts'
import { eventually, TEST_MS, until } from '../sql/support/patience.ts'
import { sql } from '../sql/support/sql.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ConnectClient } from './support/connect.ts'
import { filesBelow } from './support/file-sink.ts'
import { liveKeys } from './support/live-keys.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

jest.setTimeout(TEST_MS)

const root = realpathSync(mkdtempSync(join(tmpdir(), 'stale-keys-')))
let cluster: TestCluster
let connect: ConnectClient
let server: TestPostgres
let name: string

beforeAll(async () => {
  ;[cluster, server] = await Promise.all([
    startTestCluster({
      brokers: 1,
      settings: { 'num.partitions': '3', 'log.cleaner.backoff.ms': '200', 'connect.file.roots': root }
    }),
    startTestPostgres()
  ])
  connect = new ConnectClient(cluster)
})
afterEach(() => connect.ok(`DELETE /connectors/${name}`))
afterAll(async () => {
  await Promise.all([cluster?.dispose(), server?.dispose()])
  rmSync(root, { recursive: true })
})

const rows = (table: string, count: number): string =>
  `INSERT INTO ${table} SELECT n, 'v' || n FROM generate_series(1, ${count}) n`
const filled = (table: string, count: number): string =>
  `CREATE TABLE ${table} (id int PRIMARY KEY, v text); ${rows(table, count)}`

/** The connector captures the schema with its name. */
async function start(own: string, tables: string, config: Record<string, string> = {}): Promise<void> {
  name = own
  await server.query(`CREATE SCHEMA ${name}; SET LOCAL search_path = ${name}; ${tables}`)
  await connect.create(name, {
    'connector.class': 'postgres-source',
    'database.hostname': '127.0.0.1',
    'database.port': String(server.port),
    'database.user': server.user,
    'database.password': server.password,
    'database.dbname': server.database,
    'topic.prefix': name,
    'schema.include.list': name,
    ...config
  })
}

const query = (text: string) => server.query(`SET LOCAL search_path = ${name}; ${text}`)
const topicOf = (table: string): string => `${name}.${name}.${table}`
const untilKeys = (topic: string, count: number) =>
  eventually(async () => expect(await liveKeys(cluster, topic)).toBe(count))
const details = async () => (await connect.status(name)).gregor.details

/** Copies all tables of the connector to the table with the sink's name. */
async function createSink(sink: string): Promise<void> {
  await connect.create(sink, {
    'connector.class': 'database-sink',
    'connection.url': `jdbc:postgresql://127.0.0.1:${server.port}/${server.database}`,
    'connection.user': server.user,
    'connection.password': server.password,
    'topics.regex': `${name}\\..*`,
    'table.name.format': sink,
    'insert.mode': 'upsert',
    'pk.mode': 'record_key',
    'delete.enabled': 'true',
    'auto.create': 'true'
  })
}

async function loseSlot(statements: string): Promise<void> {
  await connect.ok(`PUT /connectors/${name}/stop`)
  const drop = `SELECT pg_drop_replication_slot('gregor_${name}')`
  await until('the slot is dropped', () => server.query(drop).catch(() => undefined))
  await query(statements)
  await connect.ok(`POST /connectors/${name}/snapshot`, { tables: [] })
  await connect.ok(`PUT /connectors/${name}/resume`)
}

async function expectEqual(table: string, ...relations: string[]): Promise<void> {
  const own = (await server.query(`SELECT id, v FROM ${name}.${table}`)).map(({ id, v }) => [id, v])
  await untilKeys(topicOf(table), own.length)
  for (const relation of [`latest("${topicOf(table)}")`, ...relations])
    expect(await eventualRows(cluster, `SELECT id::VARCHAR, v FROM ${relation}`, own)).toEqual(sorted(own))
}

describe.each(['json', 'avro'])('with %s', (format) => {
  test('latest() and a view follow a lost slot, a detached partition and a retyped key', async () => {
    await start(
      format,
      `${filled('plain', 30)}; CREATE TABLE parts (id int PRIMARY KEY, v text) PARTITION BY RANGE (id);
        CREATE TABLE low PARTITION OF parts FOR VALUES FROM (0) TO (10);
        CREATE TABLE high PARTITION OF parts FOR VALUES FROM (10) TO (99); ${rows('parts', 30)}`,
      format === 'avro' ? { 'key.converter': 'avro', 'value.converter': 'avro' } : {}
    )
    await Promise.all(['plain', 'parts'].map((table) => untilKeys(topicOf(table), 30)))
    const view = `${name}_view`
    await sql(
      cluster,
      `CREATE MATERIALIZED VIEW ${view} AS SELECT id::BIGINT AS id, v FROM latest("${topicOf('plain')}")`
    )
    await expectEqual('plain', view)

    await loseSlot("DELETE FROM plain WHERE id % 3 = 0; UPDATE plain SET v = 'new' WHERE id = 1")
    await expectEqual('plain', view)
    const records = await connect.read(topicOf('plain'))
    expect(records.filter(({ value }) => value === null)).toHaveLength(10)
    expect(records.filter(({ value }) => JSON.stringify(value).includes('"op":"d"'))).toHaveLength(10)
    if (format === 'avro')
      expect((await http(`${urlOf(cluster)}/subjects/${topicOf('plain')}-value/versions`)).json).toEqual([1])
    await connect.untilRecords(topicOf('parts'), 60)
    await eventually(async () => expect((await details())['tablesAwaitingDeletes'] ?? null).toBeNull())
    expect(await connect.read(topicOf('parts'))).toHaveLength(60)

    expect((await details())['staleKeys'] ?? null).toBeNull()

    await query('ALTER TABLE parts DETACH PARTITION low; DROP TABLE low')
    await expectEqual('parts')

    await query("ALTER TABLE plain ALTER id TYPE bigint, ALTER v TYPE text USING v || '!'")
    await expectEqual('plain', view)
    await query('DELETE FROM plain WHERE id < 6')
    await expectEqual('plain', view)
    await eventually(async () => expect((await details())['staleKeys']).toContain('moved rows to other partitions'))
  })
})

test('a consumer that goes by the old columns keeps its rows when the key grows, and is warned when it shrinks', async () => {
  await start('grown', filled('items', 20), { 'topic.creation.default.partitions': '1' })
  await untilKeys(topicOf('items'), 20)
  await query('ALTER TABLE items DROP CONSTRAINT items_pkey, ADD PRIMARY KEY (id, v)')
  const tombstones = async () => (await connect.read(topicOf('items'))).filter(({ value }) => value === null)
  await eventually(async () => expect(await tombstones()).toHaveLength(20))
  const ids = new Set<string>()
  for (const { key, value } of await connect.read(topicOf('items')))
    ids[value === null ? 'delete' : 'add'](/"id":(\d+)/.exec(JSON.stringify(key))![1]!)
  expect(ids.size).toBe(20)
  await expectEqual('items')
  expect((await details())['staleKeys'] ?? null).toBeNull()

  await query('ALTER TABLE items DROP CONSTRAINT items_pkey, ADD PRIMARY KEY (id)')
  await eventually(async () => expect((await details())['staleKeys']).toContain('its key has lost columns'))
  await connect.ok(`POST /connectors/${name}/snapshot`, { tables: [] })
  await connect.untilRecords(topicOf('items'), 140)
  await eventually(async () => expect((await details())['staleKeys'] ?? null).toBeNull())
})

test('a compacted topic is empty after a truncate, and so is a copy', async () => {
  await start('compact', filled('items', 20), { 'topic.creation.default.cleanup.policy': 'compact' })
  await createSink('copied')
  const untilCopied = (count: number) =>
    eventually(async () => expect(await server.query('SELECT FROM copied')).toHaveLength(count))
  await untilCopied(20)
  await query('TRUNCATE items')
  await untilKeys(topicOf('items'), 0)
  await untilCopied(0)
  await query(`${rows('items', 9)}; TRUNCATE items; ${rows('items', 5)}`)
  await untilCopied(5)
  await expectEqual('items')
  await connect.ok('DELETE /connectors/copied')
})

test.each(['own', 'common'])('a sink that is behind compaction removes rows from its %s table', async (kind) => {
  const others =
    kind === 'common' ? "; CREATE TABLE more (id int PRIMARY KEY, v text); INSERT INTO more VALUES (99, 'x')" : ''
  await start(kind, filled('items', 20) + others, {
    'topic.creation.default.cleanup.policy': 'compact',
    'topic.creation.default.segment.ms': '100',
    'topic.creation.default.min.cleanable.dirty.ratio': '0'
  })
  const sink = `${kind}_copy`
  await createSink(sink)
  const copied = async () =>
    (await server.query(`SELECT id FROM ${sink} WHERE id < 99 ORDER BY 1`)).map(({ id }) => Number(id))
  await eventually(async () => expect(await server.query(`SELECT FROM ${sink}`)).toHaveLength(others ? 21 : 20))
  await connect.ok(`PUT /connectors/${sink}/stop`)
  await loseSlot('DELETE FROM items WHERE id > 10')
  await untilKeys(topicOf('items'), 10)
  await until('only the deletes show the read', async () => {
    await query("UPDATE items SET v = v || '.'")
    const records = await connect.read(topicOf('items'))
    return !records.some((record) => /__gregor.read|"op":"r"/.test(JSON.stringify(record)))
  })
  await connect.ok(`PUT /connectors/${sink}/resume`)
  await eventually(async () => expect(await copied()).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]))
  expect(await server.query(`SELECT FROM ${sink} WHERE id = 99`)).toHaveLength(others ? 1 : 0)
  await connect.ok(`DELETE /connectors/${sink}`)
})

test('a file sink that is behind compaction notes the read, and says when deletes may have expired', async () => {
  await start('filed', filled('items', 20), {
    'topic.creation.default.cleanup.policy': 'compact',
    'topic.creation.default.segment.ms': '100',
    'topic.creation.default.min.cleanable.dirty.ratio': '0'
  })
  const topic = topicOf('items')
  await untilKeys(topic, 20)
  await loseSlot('DELETE FROM items WHERE id > 10')
  await untilKeys(topic, 10)
  await until('only the deletes show the read', async () => {
    await query("UPDATE items SET v = v || '.'")
    return !(await connect.read(topic)).some((record) => JSON.stringify(record).includes('__gregor.read'))
  })
  await connect.create('files', {
    'connector.class': 'file-sink',
    topics: topic,
    directory: root,
    'local.shared': 'true',
    format: 'json',
    'file.max.records': '1'
  })
  const reads = () => filesBelow(root).filter((path) => path.endsWith('.read'))
  await eventually(async () => expect(reads()).toHaveLength(1))
  const { starts } = JSON.parse(readFileSync(join(root, reads()[0]!), 'utf8')) as { starts: number[] }
  expect(starts).toHaveLength(3)
  expect(JSON.stringify(await connect.read(topic))).toContain(`:${JSON.stringify(starts)},`)

  const expired = async () => (await connect.status('files')).gregor.details['expiredDeletes']
  await eventually(async () => expect(await expired()).toBeNull())
  await connect.ok('PUT /connectors/files/stop')
  await admin(cluster, `PATCH /topics/${topic}`, { json: { config: { 'delete.retention.ms': '1' } } })
  await connect.ok('PUT /connectors/files/resume')
  await eventually(async () => expect(await expired()).toBe(topic))
  await connect.ok('DELETE /connectors/files')
})

test('a sink says that deletes may have expired while it was away, until the table is read again', async () => {
  await start('expired', filled('items', 5), {
    'topic.creation.default.cleanup.policy': 'compact',
    'topic.creation.default.segment.ms': '100',
    'topic.creation.default.min.cleanable.dirty.ratio': '0'
  })
  const retain = (ms: number) =>
    admin(cluster, `PATCH /topics/${topicOf('items')}`, { json: { config: { 'delete.retention.ms': String(ms) } } })
  const expired = async () => (await connect.status('away')).gregor.details['expiredDeletes'] ?? null
  const untilCopied = (count: number) =>
    eventually(async () => expect(await server.query('SELECT FROM away')).toHaveLength(count))
  await untilKeys(topicOf('items'), 5)
  await createSink('away')
  await untilCopied(5)
  expect(await expired()).toBeNull()
  await connect.ok('PUT /connectors/away/stop')
  await retain(1)
  await query('DELETE FROM items WHERE id = 1')
  await until('the delete has expired', async () => {
    await query(
      "UPDATE items SET v = v || '.'; INSERT INTO items SELECT n FROM generate_series(6, 20) n ON CONFLICT (id) DO UPDATE SET v = 'x'"
    )
    return !(await connect.read(topicOf('items'))).some(({ key }) => /"id":1\b/.test(JSON.stringify(key)))
  })
  await connect.ok('PUT /connectors/away/resume')
  await eventually(async () => expect(await expired()).toBe(topicOf('items')))
  await connect.ok('PUT /connectors/away/stop')
  await retain(86_400_000)
  await connect.ok('PUT /connectors/away/resume')
  await eventually(async () => expect(await expired()).toBe(topicOf('items')))
  await connect.ok(`POST /connectors/${name}/snapshot`, { tables: [] })
  await eventually(async () => expect(await expired()).toBeNull())
  await untilCopied(19)
  expect(await server.query('SELECT FROM away WHERE id = 1')).toEqual([])
  await connect.ok('DELETE /connectors/away')
})

test('a truncate deletes only its own keys from a shared topic, also without tombstones', async () => {
  await start('shared', `${filled('a', 3)}; ${filled('b', 2)}`, {
    'tombstones.on.delete': 'false',
    transforms: 'route',
    'transforms.route.type': 'RegexRouter',
    'transforms.route.regex': '.*',
    'transforms.route.replacement': 'both'
  })
  await untilKeys('both', 5)
  await query('TRUNCATE b')
  const events = (await connect.untilRecords('both', 8)).map(({ value }) => JSON.stringify(value))
  expect(events.map((text) => `${/"table":"(.)"/.exec(text)![1]} ${/"op":"(.)"/.exec(text)![1]}`).sort()).toEqual([
    'a r',
    'a r',
    'a r',
    'b d',
    'b d',
    'b r',
    'b r',
    'b t'
  ])
})

test('a truncate that a transform drops deletes the rows, and leaves keys of unknown origin', async () => {
  await start('flat', filled('items', 4), {
    transforms: 'unwrap,route',
    'transforms.unwrap.type': 'io.debezium.transforms.ExtractNewRecordState',
    'transforms.route.type': 'RegexRouter',
    'transforms.route.regex': '.*',
    'transforms.route.replacement': 'flat'
  })
  await untilKeys('flat', 4)
  await connect.write('flat', '{"id":7}', '{"id":7}')
  await query("INSERT INTO items VALUES (5, 'streamed'); TRUNCATE items")
  await eventually(async () => expect((await details())['staleKeys']).toContain('whether it wrote 1 of the keys'))
  await untilKeys('flat', 1)
})

test('a kill in the middle loses no delete, and keys that come back stay', async () => {
  await start('killed', filled('items', 25_000), { 'key.converter': 'avro', 'value.converter': 'avro' })
  await untilKeys(topicOf('items'), 25_000)
  await query('TRUNCATE items')
  for (let id = 1; id <= 25_000 && (await liveKeys(cluster, topicOf('items'))) >= 25_000; id++)
    await query(`INSERT INTO items VALUES (${id}, 'back')`)
  for (const pid of taskProcesses(cluster, 1, 'connector-process')) signalTask(pid, 'SIGKILL')
  await query("INSERT INTO items SELECT n, 'back' FROM generate_series(1, 25000, 500) n ON CONFLICT DO NOTHING")
  await expectEqual('items')
})
