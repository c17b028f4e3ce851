import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { QueryText } from '../../src/continuous/plan/plan.ts'
import { clearState } from '../../src/continuous/run/state-cache.ts'
import { emptyTable } from '../../src/continuous/run/tables.ts'
import { conversionsOf, convertedRows } from '../../src/continuous/widen/state-conversion.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { table } from '../plan/tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const narrow = { k: 'BIGINT', v: 'BIGINT', t: 'TIMESTAMP' }
const wide = { k: 'DECIMAL(21,2)', v: 'DECIMAL(21,2)', t: 'TIMESTAMP_NS', added: 'VARCHAR' }
const tablesWith = (columns: Record<string, string>) => new Map([table('a', columns), table('c', columns, true)])

test.each<[QueryText['kind'], string]>([
  ['view', 'SELECT k, sum(v), avg(v), stddev(v), max(t), count(DISTINCT v) FROM a GROUP BY k'],
  ['view', 'SELECT k, sum(v), avg(v), min(v) FROM c GROUP BY k'],
  ['view', 'SELECT c.k, sum(a.v * c.v) FROM a JOIN c ON a.k = c.k GROUP BY ALL'],
  ['view', 'SELECT window_start, sum(v) FROM hop(a, t, INTERVAL 1 MINUTE, INTERVAL 5 MINUTES) GROUP BY ALL'],
  ['view', 'SELECT k, window_start, sum(v) FROM session(a, _timestamp, INTERVAL 1 MINUTE, k) GROUP BY ALL'],
  ['view', 'FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY v DESC) <= 3'],
  ['stream', 'SELECT a.*, c.v AS w FROM a JOIN c ON a.k = c.k'],
  ['stream', 'SELECT x.* FROM a x JOIN a y ON x.k = y.k AND x.t BETWEEN y.t AND y.t + INTERVAL 1 MINUTE'],
  ['stream', 'SELECT DISTINCT * FROM a']
])('the state of the %s %s has a place in the plan for wider columns', async (kind, select) => {
  const before = await planQuery(db, { kind, select }, tablesWith(narrow))
  const after = await planQuery(db, { kind, select }, tablesWith(wide))
  const conversions = conversionsOf(before, after)!
  expect(conversions.map(({ from }) => from)).toEqual(before.state)
  await clearState(db, before.state)
  for (const conversion of conversions)
    expect(await db.columnsOf((await convertedRows(db, conversion))!)).toHaveLength(conversion.to.columns.length)
})

test.each([
  ['BIGINT', '9007199254740993', 'DECIMAL(21,2)', '9007199254740993.00'],
  ['BIGINT', '9007199254740993', 'DOUBLE', undefined],
  ['DECIMAL(21,2)', '0.1', 'DOUBLE', '0.1'],
  ['BIGINT', '1000000000000', 'DECIMAL(38,30)', undefined],
  ['STRUCT(a BIGINT)[]', '[{a: 1}, NULL]', 'STRUCT(a DECIMAL(21,2), b VARCHAR)[]', "[{'a': 1.00, 'b': NULL}, NULL]"],
  ['JSON', 'NULL', 'BIGINT[]', null],
  ['JSON', `'"x"'`, 'VARCHAR', undefined]
])('%s %s becomes %s only if it stays the same', async (before, value, after, expected) => {
  const stateOf = (type: string) => ({ name: 'saved', changedKeys: '', key: [], columns: [{ name: 'x', type }] })
  const [from, to] = [stateOf(before), stateOf(after)]
  await db.run(`${emptyTable('saved', from.columns)}; INSERT INTO saved VALUES (${value})`)
  const rows = await convertedRows(db, { from, to, sources: from.columns })
  expect(rows && (await db.rows(`SELECT x::VARCHAR FROM (${rows})`))[0]![0]).toBe(expected)
})
