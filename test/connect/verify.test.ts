// Runs `gregor connectors verify` on copies in Postgres and MariaDB. The tests run in order.
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { Verification } from '@gregor/admin/connect'
import { until, WAIT_MS } from '../sql/support/patience.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { run } from '../support/run.ts'
import { repository } from '../support/sources.ts'
import { ConnectClient } from './support/connect.ts'
import { automatic, upserts } from './support/database-sink.ts'
import {
  databasePassword,
  startMariaDatabase,
  startMysqlDatabase,
  startPostgresDatabase,
  type TestDatabase
} from './support/databases.ts'

let cluster: TestCluster
let connect: ConnectClient
let postgres: TestDatabase
let mysql: TestDatabase

const gregor = (line: string) =>
  run(join(repository, 'node_modules/.bin/gregor'), ['connectors', ...line.split(' ')], {
    environment: { GREGOR_BOOTSTRAP: cluster.bootstrap },
    timeoutMs: WAIT_MS
  })
const verify = (name: string) => connect.ok<Verification>(`POST /connectors/${name}/verify`)

const createSink = (name: string, { url }: TestDatabase, more?: Record<string, string>) =>
  connect.create(name, {
    'connector.class': 'database-sink',
    'connection.url': url,
    'connection.user': 'sink',
    'connection.password': databasePassword,
    'topics.regex': 'db\\..*',
    'table.name.format': '${source.table}',
    ...automatic,
    ...upserts,
    ...more
  })

beforeAll(async () => {
  ;[cluster, postgres, mysql] = await Promise.all([
    startTestCluster({ brokers: 1 }),
    startPostgresDatabase(),
    process.env['MYSQL_BIN'] ? startMysqlDatabase() : startMariaDatabase()
  ])
  connect = new ConnectClient(cluster)
  await postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'; CREATE SCHEMA src;
    CREATE EXTENSION hstore;
    CREATE TABLE src.orders (shop text, id int, total numeric(8,2), share real, weight float8, paid bool, day date,
      placed timestamptz, opens time, code char(5), image bytea, doc jsonb, tags text[], token uuid, body text,
      span interval, labels hstore, flags varbit, owner oid,
      PRIMARY KEY (shop, id));
    INSERT INTO src.orders SELECT (ARRAY['a', 'A', 'é '])[1 + n % 3], n, n / 4.0, n / 7.0, 1e20 / n, n % 2 = 0,
      '2026-01-31', '2026-03-29 02:30:00.25+02', '09:30', 'ab', '\\x00ff', '{"b": 1.50, "a": ["ü"]}', '{x,"y z"}',
      gen_random_uuid(), CASE WHEN n % 5 > 0 THEN repeat('text ', n % 50) END,
      (ARRAY['1 year 2 mons 3 days 04:05:06.789', '-1 day -00:00:00.5', '100 hours', NULL])[1 + n % 4]::interval,
      'a=>1, "b c"=>NULL', '0010', n FROM generate_series(1, 3000) n;
    CREATE TABLE src.events (kind int, note text); ALTER TABLE src.events REPLICA IDENTITY FULL;
    INSERT INTO src.events SELECT n % 10, 'same' FROM generate_series(1, 100) n`)
  await connect.create('source', {
    'connector.class': 'postgres-source',
    'database.hostname': '127.0.0.1',
    'database.port': /:(\d+)\//.exec(postgres.url)![1]!,
    'database.user': 'reader',
    'database.password': databasePassword,
    'database.dbname': 'shop',
    'topic.prefix': 'db',
    'schema.include.list': 'src'
  })
  await connect.untilRecords('db.src.events', 100)
})

afterAll(() => Promise.all([cluster, postgres, mysql].map((server) => server.dispose())))

test('refuses a source that no sink reads', async () => {
  const message =
    'No database sink of this cluster reads a topic that source has written to, so there is nothing to compare.'
  expect(await gregor('verify source')).toMatchObject({ code: 1, stderr: expect.stringContaining(message) })
})

test('finds equal copies while rows are written, and compares every column and every counter', async () => {
  await Promise.all([createSink('to-postgres', postgres), createSink('to-mysql', mysql)])
  for (const database of [postgres, mysql])
    await until('the rows arrive', () => database.query('SELECT 1 FROM orders LIMIT 1').then(String, () => ''))
  const stop = new AbortController()
  const writing = (async () => {
    for (let n = 1; !stop.signal.aborted; n++, await wait(10))
      await postgres.query(`UPDATE src.orders SET total = total + 1 WHERE id IN (1000, ${1001 + (n % 1000)});
        INSERT INTO src.events VALUES (${100 + n}, 'new'); DELETE FROM src.events WHERE kind = ${90 + n} AND note = 'new'`)
  })()
  // The counters wait for the source, whose backlog would grow without limit on a busy machine.
  const counting = (async () => {
    const session = await postgres.open()
    for (; !stop.signal.aborted; await wait(3))
      await session.query(`UPDATE src.orders SET total = total + 0.01 WHERE shop = 'a' AND id IN (3, 9)
        AND (SELECT pg_current_wal_lsn() - confirmed_flush_lsn < 300000 FROM pg_replication_slots)`)
    await session.close()
  })()
  const { isEqual, tables } = await verify('source').finally(() => stop.abort())
  await Promise.all([writing, counting])
  expect(
    tables.map(({ sink, target, verdict, reason, skippedColumns }) => [sink, target, verdict, reason, skippedColumns])
  ).toEqual([
    ['to-mysql', 'events', 'equal', null, []],
    ['to-mysql', 'orders', 'equal', null, []],
    ['to-postgres', 'events', 'equal', null, []],
    ['to-postgres', 'orders', 'equal', null, []]
  ])
  expect(tables.map(({ busy }) => busy)).toEqual([0, 0, 0, 0])
  expect(isEqual).toBe(true)
})

test('finds and repairs the rows that were corrupted in each copy', async () => {
  // The updates below scan the table, and in MySQL would deadlock with a sink that is still writing.
  const stateOf = (database: TestDatabase, schema = '') =>
    database.query(`SELECT sum(total), (SELECT max(kind) FROM ${schema}events) FROM ${schema}orders`).then(String)
  const written = await stateOf(postgres, 'src.')
  for (const database of [postgres, mysql])
    await until('the last writes arrive', async () => (await stateOf(database)) === written)
  for (const database of [postgres, mysql])
    await database.query(`UPDATE orders SET body = concat(body, '.'), placed = NULL WHERE id = 49;
      UPDATE orders SET body = '' WHERE id = 5; DELETE FROM orders WHERE id = 6;
      INSERT INTO orders (shop, id) VALUES ('b', 7); INSERT INTO events (kind, note) VALUES (3, 'same')`)
  for (const sink of ['to-postgres', 'to-mysql']) {
    const [events, orders] = (await verify(sink)).tables
    expect(events).toMatchObject({
      verdict: 'different',
      examples: [{ kind: 'extra', key: { kind: '3', note: 'same' } }]
    })
    expect(orders).toMatchObject({ verdict: 'different', sourceRows: 3000, missing: 1, extra: 1, changed: 2, busy: 0 })
    expect(orders!.examples).toContainEqual({
      kind: 'changed',
      key: { shop: 'A', id: '49' },
      columns: ['placed', 'body']
    })
  }
  const found = await gregor('verify to-postgres')
  expect(found.code).toBe(1)
  expect(found.stdout).toContain('src.orders in to-postgres: 1 missing row, 1 extra row, 2 changed rows.')
  expect(found.stdout).toContain('missing: shop=a, id=6')
  const repaired = await gregor('verify source --repair')
  expect(repaired.stdout.match(/ repaired$/gm)).toHaveLength(4)
  expect(repaired.code).toBe(0)
  const rows = (table: string) => postgres.query(`SELECT t::text FROM ${table} t ORDER BY 1`)
  expect(await rows('orders')).toEqual(await rows('src.orders'))
  expect(await rows('events')).toEqual(await rows('src.events'))
})

test('says that a copy is behind while its sink is paused', async () => {
  await connect.ok('PUT /connectors/to-postgres/pause')
  await postgres.query('DELETE FROM src.orders WHERE id = 1')
  expect(await verify('to-postgres')).toMatchObject({
    isEqual: false,
    tables: [{ verdict: 'equal' }, { verdict: 'behind', extra: 1, reason: 'Connector to-postgres is paused.' }]
  })
})

test('follows renamed topics and fields, and names the columns that it skips', async () => {
  const transforms = 'org.apache.kafka.connect.transforms'
  await createSink('flat', postgres, {
    'topics.regex': 'db\\.src\\.orders',
    'table.name.format': '${topic}',
    transforms: 'unwrap,route,rename,mask',
    'transforms.unwrap.type': 'io.debezium.transforms.ExtractNewRecordState',
    'transforms.route.type': `${transforms}.RegexRouter`,
    'transforms.route.regex': '.*',
    'transforms.route.replacement': 'flat',
    'transforms.rename.type': `${transforms}.ReplaceField$Value`,
    'transforms.rename.renames': 'total:price',
    'transforms.rename.exclude': 'image',
    'transforms.mask.type': `${transforms}.MaskField$Value`,
    'transforms.mask.fields': 'body'
  })
  await connect.until('flat', 'RUNNING')
  await until('the rows arrive', () => postgres.query('SELECT 1 FROM flat LIMIT 1').then(String, () => ''))
  expect((await verify('flat')).tables).toMatchObject([
    { target: 'flat', verdict: 'equal', skippedColumns: ['image', 'body'] }
  ])
  await postgres.query('UPDATE flat SET price = 0 WHERE id = 2')
  expect((await verify('flat')).tables).toMatchObject([{ changed: 1, examples: [{ columns: ['total'] }] }])
})

const untilRows = (database: TestDatabase, table: string, count: number) =>
  until('the rows arrive', () =>
    database.query(`SELECT 1 FROM ${table}`).then(
      (rows) => rows.length === count,
      () => false
    )
  )

test('does not call a copy equal if a column cannot be compared', async () => {
  await postgres.query(
    "CREATE TABLE src.places (id int PRIMARY KEY, spot point); INSERT INTO src.places VALUES (1, '(1,2)')"
  )
  await connect.ok('DELETE /connectors/to-mysql')
  await createSink('places', mysql, { 'topics.regex': 'db.src.places' })
  await untilRows(mysql, 'places', 1)
  const { code, stdout } = await gregor('verify places')
  expect(stdout).toMatch(/ partial\n.*no common text for spot/)
  expect(code).toBe(1)
})

test('finds a row of a shared copy that none of its tables has', async () => {
  await postgres.query(`CREATE TABLE src.east (id int PRIMARY KEY, v text); INSERT INTO src.east VALUES (1, 'a');
    CREATE TABLE src.west (id int PRIMARY KEY, v text); INSERT INTO src.west VALUES (2, 'b')`)
  await createSink('both', mysql, { 'topics.regex': 'db.src.(east|west)', 'table.name.format': 'regions' })
  await untilRows(mysql, 'regions', 2)
  expect((await verify('both')).tables).toMatchObject([{ verdict: 'equal' }, { verdict: 'equal' }])
  await mysql.query("INSERT INTO regions (id, v) VALUES (3, 'c')")
  const extra = { verdict: 'different', extra: 1, examples: [{ key: { id: '3' } }] }
  expect((await verify('both')).tables).toMatchObject([extra, extra])
})

test('lists a table whose rows a transform drops, and one that is gone', async () => {
  await createSink('picky', mysql, {
    'topics.regex': 'db.src.(east|west)',
    transforms: 'drop',
    'transforms.drop.type': 'org.apache.kafka.connect.transforms.Filter',
    'transforms.drop.predicate': 'east',
    predicates: 'east',
    'predicates.east.type': 'org.apache.kafka.connect.transforms.predicates.TopicNameMatches',
    'predicates.east.pattern': '.*east'
  })
  await postgres.query('DROP TABLE src.west')
  const isListed = async () => (await verify('picky')).tables.length === 2
  await connect.until('source', ({ gregor }) => gregor.tables!.some(({ state }) => state === 'gone'))
  await until('the offsets are stored', isListed)
  expect((await verify('picky')).tables).toMatchObject([
    { table: 'src.east', verdict: 'unknown', reason: expect.stringContaining('A transform of the sink drops') },
    { table: 'src.west', target: 'west', verdict: 'gone', reason: expect.stringContaining('was dropped') }
  ])
})
