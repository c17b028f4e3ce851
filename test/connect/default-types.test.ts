// Tests that a table keeps its column types when it is copied with every connector at its default settings.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '../sql/support/patience.ts'
import { sql } from '../sql/support/sql.ts'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { ConnectClient } from './support/connect.ts'
import { automatic, upserts } from './support/database-sink.ts'
import { databasePassword, startPostgresDatabase, type TestDatabase } from './support/databases.ts'
import { filesBelow, readInPython } from './support/file-sink.ts'

const root = mkdtempSync(join(tmpdir(), 'gregor-types-'))
const topics = 'db.src.orders'
let cluster: TestCluster
let postgres: TestDatabase
let connect: ConnectClient

beforeAll(async () => {
  await Promise.all([
    startTestCluster({ brokers: 1, settings: { 'connect.file.roots': root } }).then((started) => (cluster = started)),
    startPostgresDatabase().then((started) => (postgres = started))
  ])
  connect = new ConnectClient(cluster)
  await postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'; CREATE SCHEMA src;
    CREATE TABLE src.orders (id int PRIMARY KEY, price numeric(10,2), cash money, ratio numeric, prices numeric(6,1)[],
      documents jsonb[], placed timestamptz, last_day date, expires timestamp, wait interval DEFAULT '-100:00:00.5');
    INSERT INTO src.orders (id, price, cash, ratio, prices, documents, placed, last_day, expires) VALUES
      (1, -0.01, 12.5, 0.333, '{1.5,NULL}', ARRAY['{"a": 1}'::jsonb], '2024-03-10 02:30:00.000001Z', 'infinity', '-infinity')`)
  await connect.create('source', {
    'connector.class': 'postgres-source',
    'database.hostname': '127.0.0.1',
    'database.port': /:(\d+)\//.exec(postgres.url)![1]!,
    'database.user': 'reader',
    'database.password': databasePassword,
    'database.dbname': 'shop',
    'topic.prefix': 'db',
    'table.include.list': 'src\\..*'
  })
})

afterAll(async () => {
  await Promise.all([cluster.dispose(), postgres.dispose()])
  rmSync(root, { recursive: true })
})

async function exportAs(format: string, omitted: string): Promise<string> {
  await connect.create(format, {
    'connector.class': 'file-sink',
    topics,
    directory: root,
    'local.shared': 'true',
    format,
    'file.max.records': '1',
    transforms: 'row,omit',
    'transforms.row.type': 'io.debezium.transforms.ExtractNewRecordState',
    'transforms.omit.type': 'org.apache.kafka.connect.transforms.ReplaceField$Value',
    'transforms.omit.exclude': omitted
  })
  const find = () => filesBelow(root).find((name) => name.endsWith(`.${format}`))
  return join(root, await until(`the ${format} file exists`, find))
}

test('the database sink creates columns with the same types and values as the source table', async () => {
  await connect.create('copy', {
    'connector.class': 'database-sink',
    topics,
    'connection.url': postgres.url,
    'connection.user': 'sink',
    'connection.password': databasePassword,
    ...automatic,
    ...upserts
  })
  const read = (table: string) =>
    postgres.query(`SELECT pg_typeof(price)::text, (price + cash::numeric + ratio + prices[1])::text, prices::text,
      documents[1]->>'a', placed::text, last_day::text, expires::text, wait::text FROM ${table}`)
  await until('the row is copied', () => postgres.query('SELECT 1 FROM db_src_orders').then(String, () => ''))
  expect(await read('db_src_orders')).toEqual(await read('src.orders'))
})

test('Parquet has decimal columns', async () => {
  const [file] = await readInPython([await exportAs('parquet', 'last_day,expires')])
  expect(file).toMatchObject({
    types: { price: 'decimal128(10, 2)', cash: 'decimal128(19, 2)', ratio: 'string' },
    columns: { price: ['-0.01'], cash: ['12.50'], ratio: ['0.333'] }
  })
})

test('an Avro export preserves decimal values', async () => {
  const [file] = await readInPython([await exportAs('avro', 'last_day,expires')])
  expect(file!.columns).toMatchObject({ price: ['-0.01'], cash: ['12.50'], ratio: ['0.333'] })
})

test('SQL reads the columns with the correct types', async () => {
  await connect.untilRecords(topics, 1)
  const select = `SELECT (price + cash + prices[1])::VARCHAR, ratio * 2, epoch_us(placed) % 10, last_day::VARCHAR,
    expires::VARCHAR, _error FROM latest("${topics}")`
  expect((await sql(cluster, select)).rows).toEqual([['13.99', 0.666, 1, 'infinity', '-infinity', null]])
})

test('CSV output does not escape numbers and times with apostrophes, and spells out infinite values', async () => {
  expect(readFileSync(await exportAs('csv', 'prices,documents,wait'), 'utf8').split('\r\n')[1]).toBe(
    '1,-0.01,12.50,0.333,2024-03-10T02:30:00.000001Z,infinity,-infinity'
  )
})

test('a second source cannot use the replication slot of the first source', async () => {
  const { name: _, ...first } = await connect.ok<Record<string, string>>('GET /connectors/source/config')
  const second = { ...first, 'database.hostname': 'localhost', 'database.password': databasePassword }
  expect(await connect.send('PUT /connectors/second/config', second)).toMatchObject({
    status: 400,
    text: expect.stringMatching(/slot gregor_db on .* belongs to connector source/)
  })
  expect((await connect.send('PUT /connectors/source/config', first)).status).toBe(200)
})

test('text that looks like the placeholder for an unchanged large value is copied', async () => {
  const text = '__debezium_unavailable_value'
  await postgres.query(`CREATE TABLE src.notes (id int PRIMARY KEY, note text, tags text[]);
    INSERT INTO src.notes VALUES (1, 'a', '{a}'), (2, '${text}', '{${text}}')`)
  await connect.create('notes', {
    'connector.class': 'database-sink',
    topics: 'db.src.notes',
    'connection.url': postgres.url,
    'connection.user': 'sink',
    'connection.password': databasePassword,
    ...automatic,
    ...upserts
  })
  const read = (table: string) => postgres.query(`SELECT * FROM ${table} ORDER BY id`).catch(() => [])
  await until('the rows are copied', async () => (await read('db_src_notes')).length === 2)
  await postgres.query(`UPDATE src.notes SET note = '${text}' WHERE id = 1; UPDATE src.notes SET id = 3 WHERE id = 2;
    INSERT INTO src.notes VALUES (4, 'last', '{}')`)
  await until('the changes are copied', async () => JSON.stringify(await read('db_src_notes')).includes('last'))
  expect(await read('db_src_notes')).toEqual(await read('src.notes'))
})
