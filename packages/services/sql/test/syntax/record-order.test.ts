import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { parseSelect, sqlOf } from '../../src/syntax/parse.ts'
import { inRecordOrder } from '../../src/syntax/record-order.ts'
import { expandWindows } from '../../src/syntax/windows.ts'
import { PlanRunner } from '../plan/harness.ts'
import { table } from '../plan/tables.ts'

let db: DuckDatabase
const tables = new Map([table('steps', { id: 'INTEGER', status: 'VARCHAR', n: 'INTEGER' })])

// The timestamps of id 1 fall, those of id 2 tie, and id 3 is in two partitions. The table is not in the order of offsets.
beforeAll(async () => {
  db = await DuckDatabase.open()
  await db.run(`CREATE TABLE steps AS SELECT * REPLACE (epoch_ms(_timestamp) AS _timestamp), NULL::VARCHAR AS _key FROM (VALUES
    (1, 'b', 1, 0, 1::BIGINT, 20), (1, 'c', NULL, 0, 2, 10), (1, 'a', 1, 0, 0, 30),
    (2, NULL, 1, 0, 5, 40), (2, 'd', 2, 0, 3, 40), (2, 'e', 2, 0, 4, 40),
    (3, 'g', 1, 1, 0, 60), (3, 'f', 1, 0, 6, 50)) t(id, status, n, _partition, _offset, _timestamp)`)
})
afterAll(() => db.close())

const once = async (select: string): Promise<string> =>
  sqlOf(db, await expandWindows(db, await inRecordOrder(db, await parseSelect(db, select), () => false)))

const byId = (call: string, from = 'steps'): string => `SELECT id, ${call} AS s FROM ${from} GROUP BY id`
const windows = (from: string): string =>
  `SELECT id, last(status) AS s, window_end FROM tumble(${from}, t, INTERVAL 1 DAY) GROUP BY ALL`
const last = ['c', null, 'g']

test.each([
  [byId('last(status)'), last],
  [byId('first(status)'), ['a', 'd', 'f']],
  [byId('last(status) FILTER (status IS NOT NULL)'), ['c', 'e', 'g']],
  [byId('last(status ORDER BY n)'), ['c', 'e', 'g']],
  [byId('last(status ORDER BY n NULLS FIRST)'), ['b', 'e', 'g']],
  [byId('first(status ORDER BY n DESC)'), ['a', 'd', 'f']],
  [byId('last(status ORDER BY n DESC)'), ['c', null, 'g']],
  [byId('last(status)', '(SELECT id, status FROM (SELECT id, status FROM steps s) WHERE id > 0)'), last],
  [`WITH steps AS (SELECT id, status FROM steps) ${byId('last(status)')}`, last],
  [byId('last(status)', 'steps, unnest([1, 2]) u(x)'), last],
  [windows('steps').replace(', t,', ', _timestamp,'), last],
  [windows('(SELECT id, status, _timestamp AS t FROM steps)'), last],
  [`WITH w AS (SELECT id, status, _timestamp AS t FROM steps) ${windows('w')}`, last],
  ['SELECT DISTINCT ON (id) id, status AS s FROM steps ORDER BY _timestamp DESC', ['a', null, 'g']],
  [
    'SELECT id, status AS s FROM steps QUALIFY row_number() OVER (PARTITION BY id ORDER BY _timestamp) = 1',
    ['c', 'd', 'f']
  ]
])('%s is the same once and as a view', async (select, expected) => {
  expect((await db.rows(`SELECT s FROM (${await once(select)}) ORDER BY id`)).flat()).toEqual(expected)
  const runner = new PlanRunner(db, await planQuery(db, { kind: 'view', select }, tables), 'view')
  await runner.start()
  for (const condition of ['_partition = 1', '_partition = 0 AND _offset < 4', '_offset >= 4']) {
    await runner.step(() => `FROM steps WHERE ${condition}`, "'-infinity'")
    await runner.restart()
  }
  expect(runner.results.map((row) => (JSON.parse(row) as unknown[])[1])).toEqual(expected)
})

test.each([
  'SELECT last(status), first(n) + 1 FROM steps',
  'WITH w AS (SELECT id, status FROM steps) SELECT * FROM w, (SELECT last(status) FROM w)',
  'SELECT *, row_number() OVER (ORDER BY id) FROM (SELECT id FROM steps)'
])('%s keeps its columns', async (select) => {
  expect(await db.columnsOf(await once(select))).toEqual(await db.columnsOf(select))
})

test('a subquery with ORDER BY keeps its order', async () => {
  expect(await db.rows(await once('SELECT last(status) FROM (FROM steps ORDER BY status DESC NULLS FIRST)'))).toEqual([
    ['a']
  ])
})
