// Tests the values that PostgreSQL leaves out of an update because they are large and unchanged.
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from '@jest/globals'
import { debeziumClass, loginOf, type Settings, SourceRun } from './support/postgres-source.ts'
import { startTestPostgres, type TestPostgres } from './support/postgres.ts'

const PLACEHOLDER = '__debezium_unavailable_value'
let postgres: TestPostgres
let database = ''
let count = 0
let run: SourceRun

beforeAll(async () => void (postgres = await startTestPostgres()))
afterAll(() => postgres.dispose())

const sql = (text: string) => postgres.query(text, database)
const large = (letter: string) => letter.repeat(3000)
const vector = Array.from({ length: 400 }, (_, index) => index + 0.5)

beforeEach(async () => {
  await postgres.query(`CREATE DATABASE ${(database = `d${++count}`)}`)
  await sql(`CREATE TABLE docs (id int PRIMARY KEY, n int, body text, vector float8[]);
    ALTER TABLE docs ALTER body SET STORAGE EXTERNAL, ALTER vector SET STORAGE EXTERNAL;
    INSERT INTO docs SELECT id, 0, '${large('a')}', '{${vector.join()}}' FROM generate_series(1, 3) id`)
})
afterEach(() => run.stop())

/** Runs the statements while the source is stopped, so that the table is ahead of the stream when it starts again. */
async function resumeAfter(statements: readonly string[], more: Settings = {}): Promise<SourceRun> {
  const settings = { ...loginOf(postgres, database), 'topic.prefix': database, ...more }
  const offsets = await (await new SourceRun(settings).streaming()).stop()
  for (const statement of statements) await sql(statement)
  return (run = new SourceRun(settings, { offsets }))
}

const rows = () => run.values.flatMap((value) => (value?.after ? { op: value.op, ...value.after } : []))
const header = (at: number, name: string) =>
  run.records[at]!.headers?.find(({ key }) => key === name)?.value?.toString()

test('updates have the large values that they did not change, also if they change the key', async () => {
  await resumeAfter(['UPDATE docs SET n = 1', 'UPDATE docs SET n = 2', 'UPDATE docs SET id = 9 WHERE id = 3'])
  await run.changes(9)
  const whole = { body: large('a'), vector }
  expect(rows().filter((row) => 'id' in row && row.id !== 3)).toEqual([
    ...[1, 2].flatMap((n) => [1, 2].map((id) => ({ op: 'u', id, n, ...whole }))),
    { op: 'c', id: 9, n: 2, ...whole }
  ])
})

test('an update never gets a value that was written after it', async () => {
  await resumeAfter([
    'UPDATE docs SET n = 1 WHERE id < 3',
    `UPDATE docs SET body = '${large('b')}' WHERE id = 1`,
    `DELETE FROM docs WHERE id = 2; INSERT INTO docs VALUES (2, 2, 'other', '{1}')`
  ])
  await run.changes(6)
  expect(rows()).toEqual([
    { op: 'u', id: 1, n: 1, body: PLACEHOLDER, vector },
    { op: 'u', id: 2, n: 1, body: PLACEHOLDER, vector: null },
    { op: 'u', id: 1, n: 1, body: large('b'), vector },
    { op: 'c', id: 2, n: 2, body: 'other', vector: [1] }
  ])
  expect([0, 1, 2].map((at) => header(at, '__gregor.unavailable'))).toEqual([
    '["body"]',
    '["body","vector"]',
    undefined
  ])
})

test('a value is marked if the stream is too far behind to show that it is still the same', async () => {
  await sql('CREATE TABLE filler (id int PRIMARY KEY, word text)')
  await resumeAfter([
    'UPDATE docs SET n = 1 WHERE id < 3',
    "INSERT INTO filler SELECT id, repeat('x', 100000) FROM generate_series(1, 60) id",
    'UPDATE docs SET n = 2 WHERE id = 2'
  ])
  await run.until('the updates are read', () => run.records.length >= 63)
  expect([0, 1, 62].map((at) => header(at, '__gregor.newer'))).toEqual([undefined, '["body","vector"]', undefined])
})

test('a value is marked if the rest of its large transaction may have replaced it', async () => {
  await sql('CREATE TABLE filler (id int PRIMARY KEY, word text)')
  await resumeAfter([
    `UPDATE docs SET n = 1 WHERE id < 3; INSERT INTO filler SELECT id, repeat('x', 100000) FROM generate_series(1, 90) id;
      UPDATE docs SET body = '${large('b')}' WHERE id = 2`
  ])
  await run.until('the updates are read', () => run.records.length >= 93)
  expect([0, 1, 92].map((at) => header(at, '__gregor.newer'))).toEqual([undefined, '["body","vector"]', undefined])
})

test('a locked table does not hold up the stream, and is read again', async () => {
  await sql('CREATE TABLE other (id int PRIMARY KEY)')
  await (await resumeAfter([])).streaming()
  const [updater, locker] = [await postgres.connect(database), await postgres.connect(database)]
  try {
    await updater.query('BEGIN; UPDATE docs SET n = 1 WHERE id = 1')
    const locked = locker.query('BEGIN; LOCK TABLE docs')
    await run.until('the lock is requested', async () => (await sql('SELECT FROM pg_locks WHERE NOT granted')).length)
    await updater.query('COMMIT; INSERT INTO other VALUES (7)')
    await locked
    expect(await run.changes(2)).toEqual([`u 1,1,${PLACEHOLDER},`, 'c 7'])
  } finally {
    await Promise.all([updater.end(), locker.end()])
  }
  await run.until('the table is read again', () => rows().length >= 5)
  expect(rows()).toContainEqual({ op: 'r', id: 1, n: 1, body: large('a'), vector })
})

test("under Debezium's class name, only the values that its placeholder cannot stand for are filled in", async () => {
  const statements = ['UPDATE docs SET n = 1 WHERE id = 1', 'UPDATE docs SET id = 9 WHERE id = 2']
  await resumeAfter(statements, { 'connector.class': debeziumClass })
  await run.changes(4)
  expect(rows()).toEqual([
    { op: 'u', id: 1, n: 1, body: PLACEHOLDER, vector },
    { op: 'c', id: 9, n: 0, body: large('a'), vector }
  ])
})
