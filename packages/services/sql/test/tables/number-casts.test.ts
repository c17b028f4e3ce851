import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { jsonObjectOf } from '../../src/engine/row-json.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { bindSelect } from '../../src/query/bound-select.ts'
import { fitTables, trimmedFor } from '../../src/query/fit-tables.ts'
import { inferColumns } from '../../src/tables/infer.ts'
import type { TableDefinition } from '../../src/tables/table.ts'
import { viewOf, withOffsets } from './query-rig.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

// As doubles, the values of p add up to 0.30000000000000004.
const values = [
  '{"p":0.1,"q":1,"x":1.14,"long":1.123456789012345678}',
  '{"p":0.2,"q":3,"x":0.000000000000000001,"long":2}'
]
const described = new Map<string, TableDefinition>([
  ['t', { topic: 't', isCompacted: false, ...inferColumns(values.map((value) => Buffer.from(value))) }],
  ['d', { topic: 'd', isCompacted: false, columns: [{ name: 'p', type: 'DECIMAL(20,1)' }], isDeclared: true }]
])

async function once(text: string): Promise<string[]> {
  const tables = await fitTables(db, text, described)
  await db.run('BEGIN')
  try {
    const { views, select } = await bindSelect(db, text, tables)
    for (const { name, topic } of views)
      await db.run(
        topic === 'd'
          ? `INSERT INTO ${name}_records (p) VALUES (0.1), (0.2)`
          : `INSERT INTO ${name}_records (p, q, x, long)
            VALUES (0.1, 1, '1.14', '1.123456789012345678'), (0.2, 3, '0.000000000000000001', '2')`
      )
    const columns = trimmedFor(tables, await db.columnsOf(select))
    return (await db.rows<[string]>(`SELECT ${jsonObjectOf(columns)} FROM (${select})`)).flat()
  } finally {
    await db.run('ROLLBACK')
  }
}

test.each([
  ['quantile_cont(p, 0.125)', '0.1125'],
  ['percentile_cont(0.125) WITHIN GROUP (ORDER BY p)', '0.1125'],
  ["(SELECT min(v) FROM (SELECT 'n/a' AS v UNION ALL SELECT p::VARCHAR FROM t))", '"0.1"'],
  ["max('$' || p)", '"$0.2"'],
  ['sum(p)::VARCHAR', '"0.3"'],
  ['max(x)::VARCHAR', '"1.14"'],
  ['array_to_string(list(p ORDER BY p), chr(32))', '"0.1 0.2"'],
  ['round(max(x * x * x) + max(x * x * x * x), 6)', '3.170504'],
  ['sum(CASE WHEN q > 1 THEN p * q ELSE p * q * 0.125 END)', '0.6125'],
  ['coalesce(sum(p * 0.125), sum(p))', '0.0375'],
  ['(SELECT min(s) FROM (SELECT sum(p) AS s FROM t UNION ALL SELECT sum(p * 0.125) FROM t))', '0.0375'],
  ['min(long)::VARCHAR || min(p)', '"1.1234567890123456780.1"']
])('%s is not rounded, and leaves a sum exact', async (expression, value) => {
  expect(await once(`SELECT sum(p) AS s, ${expression} AS v FROM t`)).toEqual([`{"s":0.3,"v":${value}}`])
})

test('a converted expression keeps its name, and can be grouped by', async () => {
  expect(await once("SELECT concat('$', p), sum(p) AS s FROM t GROUP BY concat('$', p) ORDER BY s")).toEqual([
    `{"concat('$', p)":"$0.1","s":0.1}`,
    `{"concat('$', p)":"$0.2","s":0.2}`
  ])
})

test('a declared DECIMAL gives what DuckDB gives, also beside an inferred one', async () => {
  const plain = 'SELECT quantile_cont(p::DECIMAL(20,1), 0.125)::VARCHAR FROM (VALUES (0.1), (0.2)) d(p)'
  const [declared] = (await db.rows<[string]>(plain))[0]!
  const select = 'SELECT (SELECT quantile_cont(d.p, 0.125) FROM d) AS a, quantile_cont(t.p, 0.125) AS b FROM t'
  expect(await once(select)).toEqual([`{"a":${declared},"b":0.1125}`])
})

test('a view has the same casts', async () => {
  const select = 'SELECT sum(p) AS s, quantile_cont(p, 0.125) AS v FROM latest(t)'
  const view = await viewOf(db, (await fitTables(db, select, described)).get('t')!, select)
  await view.step(withOffsets(values.map((value) => ({ key: value, value }))))
  expect(view.rows()).toEqual([{ s: 0.3, v: 0.1125 }])
})
