// Tests that values arrive as they are. CONNECT_SEED changes the drawn values.
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals'
import { jsonConverter } from '../../packages/services/connect/src/converters/json/converter.ts'
import type { ConnectRecord } from '../../packages/services/connect/src/kit/index.ts'
import { seededRandom } from '../support/seeded-random.ts'
import { automatic, openTask, plain, upserts } from './support/database-sink.ts'
import {
  databasePassword,
  startMariaDatabase,
  startMysqlDatabase,
  startPostgresDatabase,
  type TestDatabase
} from './support/databases.ts'
import { createDrawnTypes, valueDrawers } from './support/drawn/postgres-values.ts'
import { describeWithMysql } from './support/optional-servers.ts'
import { debeziumClass, type Settings, SourceRun } from './support/postgres-source.ts'

const random = seededRandom(Number(process.env['CONNECT_SEED'] ?? 1))
let postgres: TestDatabase
let runs: SourceRun[] = []

beforeAll(async () => {
  postgres = await startPostgresDatabase()
  await postgres.query(`CREATE USER reader SUPERUSER PASSWORD '${databasePassword}'; ${createDrawnTypes}`)
})
afterEach(async () => {
  await Promise.all(runs.map((run) => run.stop()))
  runs = []
})
afterAll(() => postgres.dispose())

function start(table: string, more: Settings = {}): SourceRun {
  const settings = {
    'database.hostname': '127.0.0.1',
    'database.port': /:(\d+)\//.exec(postgres.url)![1]!,
    'database.user': 'reader',
    'database.password': databasePassword,
    'database.dbname': 'shop',
    'topic.prefix': table,
    'table.include.list': `public.${table}`,
    ...more
  }
  runs.push(new SourceRun(settings, { tolerates: true }))
  return runs.at(-1)!
}

const json = jsonConverter({ hasSchemas: true, hasNumericDecimals: true, replacesNull: false })

/** Writes the records to the table `copy`, through the default format. */
async function copyTo(database: TestDatabase, copy: string, records: readonly ConnectRecord[]): Promise<void> {
  const task = await openTask(database, copy, { ...automatic, ...upserts })
  try {
    for (const { topic, keySchema, key, valueSchema, value, headers = [] } of records) {
      const readKey = await json.decode(topic, await json.encode(topic, keySchema, key), [])
      const read = await json.decode(topic, await json.encode(topic, valueSchema, value), [])
      await task.write({ keySchema: readKey.schema, key: readKey.value, valueSchema: read.schema, ...read, headers })
    }
  } finally {
    await task.close()
  }
}

test('drawn values of every type print the same in a copy, from the snapshot and from the stream', async () => {
  const drawers = Object.entries(valueDrawers(random))
  const literal = (text: string) => (random.int(10) === 0 ? 'NULL' : `'${text.replaceAll("'", "''")}'`)
  const row = () => `(DEFAULT, ${drawers.map(([, draw]) => literal(draw())).join(', ')})`
  const insert = () => postgres.query(`INSERT INTO drawn VALUES ${Array.from({ length: 20 }, row).join(', ')}`)
  await postgres.query(
    `CREATE TABLE drawn (id serial PRIMARY KEY, ${drawers.map(([type], at) => `c${at} ${type}`).join(', ')})`
  )
  await insert()
  const run = await start('drawn').streaming()
  await insert()
  await run.until('all rows are read', () => run.records.length + run.context.rejected.length >= 40)
  expect(run.context.rejected).toEqual([])
  await copyTo(postgres, 'drawn_copy', run.records)
  const printed = async (table: string) => {
    const columns = drawers.map((_, at) => `c${at}, c${at}::text`).join(', ')
    const rows = await postgres.query(`SELECT ${columns} FROM ${table} ORDER BY id`)
    return rows.flatMap((cells) => cells.map((cell, at) => `${drawers[at >> 1]![0]}: ${JSON.stringify(cell)}`))
  }
  const [expected, copied] = [await printed('drawn'), await printed('drawn_copy')]
  expect(expected.flatMap((cell, at) => (cell === copied[at] ? [] : `${cell} became ${copied[at]}`))).toEqual([])
})

test('keys print the same in a copy, and their schemas have no parameter that would move them to other partitions', async () => {
  await postgres.query(`CREATE TABLE keyed (code char(4), host inet, PRIMARY KEY (code, host));
    INSERT INTO keyed VALUES ('a', '192.0.2.1')`)
  const run = start('keyed')
  await run.changes(1)
  await copyTo(postgres, 'keyed_copy', run.records)
  expect(await postgres.query('SELECT code::text, host::text FROM keyed_copy')).toEqual([['a', '192.0.2.1/32']])
  const schema = { type: 'string', optional: false }
  expect(run.records[0]!.keySchema).toHaveProperty('fields', [
    { name: 'code', schema },
    { name: 'host', schema }
  ])
})

test('a NULL stays NULL and a delete has only the key, even with a converter that replaces nulls with defaults', async () => {
  await postgres.query('CREATE TABLE nulls (id int PRIMARY KEY, n int DEFAULT 5, m int NOT NULL DEFAULT 6)')
  const run = await start('nulls', { 'snapshot.mode': 'no_data' }).streaming()
  await postgres.query('INSERT INTO nulls VALUES (1, NULL); DELETE FROM nulls')
  await run.changes(2)
  const replacing = jsonConverter({ hasSchemas: false, hasNumericDecimals: true, replacesNull: true })
  const texts = run.records
    .slice(0, 2)
    .map(({ valueSchema, value }) => replacing.encode('', valueSchema, value) as Buffer)
  expect(texts.map((bytes) => JSON.parse(bytes.toString()))).toMatchObject([
    { after: { id: 1, n: null, m: 6 } },
    { before: { id: 1, n: null, m: null } }
  ])
})

test("under Debezium's class name, a value that its form would change is rejected with the key that helps", async () => {
  await postgres.query('CREATE TABLE strict (id serial PRIMARY KEY, i interval, b varbit, t timetz, a int[])')
  const run = await start('strict', { 'connector.class': debeziumClass, 'snapshot.mode': 'no_data' }).streaming()
  for (const [column, text] of Object.entries({ i: '1 mon', b: '01', t: '09:00+09', a: '[0:0]={1}' }))
    await postgres.query(`INSERT INTO strict (${column}) VALUES ('${text}')`)
  await postgres.query("INSERT INTO strict (i) VALUES ('1 day')")
  await postgres.query("INSERT INTO strict VALUES (9, '24 hours 1.001 s', '10', '09:00Z', '{1}')")
  expect(await run.changes(1)).toEqual(['c 9,86401001000,Ag==,09:00:00Z,1'])
  expect(run.context.rejected.map(({ error }) => error.message)).toEqual([
    expect.stringMatching(/public.strict.i: .*interval.handling.mode to string/),
    ...['b', 't', 'a'].map((name) => expect.stringMatching(`public.strict.${name}: .*schema.style to gregor`)),
    expect.stringContaining('An interval with days')
  ])
})

function testMysqlTarget(name: string, startTarget: () => Promise<TestDatabase>): () => TestDatabase {
  let target: TestDatabase
  beforeAll(async () => void (target = await startTarget()))
  afterAll(() => target.dispose())

  test('keeps values that have no type of their own there', async () => {
    await postgres.query(`CREATE TABLE ${name} (id int PRIMARY KEY, i interval, b varbit, t timetz, j json, a int[]);
      INSERT INTO ${name} VALUES (1, '1 mon -1.5 s', '0010', '09:00+09', '{"b":1, "a":2,"b":3}', '{{1},{2}}')`)
    const run = start(name)
    await run.changes(1)
    await copyTo(target, 'odd', run.records)
    expect(await target.query('SELECT i, b, t, j, a FROM odd')).toEqual([
      ['P0Y1M0DT0H0M-1.5S', '0010', '09:00:00+09:00', '{"b":1, "a":2,"b":3}', '"{{1},{2}}"']
    ])
  })

  test('writes an interval to an existing column of microseconds only if it has no months', async () => {
    await target.query('CREATE TABLE waits (id int PRIMARY KEY, i bigint)')
    await postgres.query(`CREATE TABLE ${name}_waits (id int PRIMARY KEY, i interval);
      INSERT INTO ${name}_waits VALUES (1, '1 day -1.001 s'), (2, '1 mon')`)
    const run = start(`${name}_waits`)
    await run.changes(2)
    await expect(copyTo(target, 'waits', run.records)).rejects.toThrow('cannot express this interval')
    expect(await target.query('SELECT i FROM waits')).toEqual([['86398999000']])
  })
  return () => target
}

describe('MariaDB', () => void testMysqlTarget('maria', startMariaDatabase))

describeWithMysql('MySQL', () => {
  const target = testMysqlTarget('mysql', startMysqlDatabase)

  test('keeps the numbers in a JSON column, or rejects the record', async () => {
    const task = await openTask(target(), 'numbers', automatic)
    const doubles = Array.from({ length: 500 }, () => (random.int(1e9) / 7e8) * 10 ** (random.int(60) - 30))
    await task.write(plain(`{"d":["12345678901234567.89",18446744073709551615,1.50,${doubles.join()}]}`))
    for (const number of ['12345678901234567.89', '18446744073709551616', '1e-999'])
      await expect(task.write(plain(`{"d":[${number}]}`))).rejects.toThrow('would round a number')
    await task.close()
    const [[stored]] = (await target().query('SELECT d FROM numbers')) as [[string]]
    expect(stored).toContain('["12345678901234567.89", 18446744073709551615, 1.5, ')
    expect(JSON.parse(stored).slice(3)).toEqual(doubles)
  })
})
