import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { parseSelect, sqlOf } from '../../src/syntax/parse.ts'
import { DISABLED_OPTIMIZERS, hullOf, scanBoundsOf } from '../../src/syntax/scan-bounds.ts'
import { expandWindows } from '../../src/syntax/windows.ts'

let db: DuckDatabase
beforeAll(async () => {
  db = await DuckDatabase.open({ settings: { disabled_optimizers: DISABLED_OPTIMIZERS } })
  await db.run('CREATE TABLE t (n BIGINT, created TIMESTAMP, times TIMESTAMP[], _offset BIGINT, _timestamp TIMESTAMP)')
})
afterAll(() => db.close())

/** Like `now()`, `to_timestamp` returns a timestamp with a time zone. */
async function earliestMicros(source: string): Promise<number> {
  const query = await parseSelect(db, `FROM ${source} WHERE _timestamp >= to_timestamp(100)`)
  return hullOf((await scanBoundsOf(db, await sqlOf(db, await expandWindows(db, query)))).get('t')!.timestamps).min
}

test.each([
  't',
  '(SELECT n + 1 AS m, _timestamp FROM t)',
  '(SELECT n + 1 AS m, _timestamp FROM t WHERE created < now())',
  'tumble(t, _timestamp, INTERVAL 1 MINUTE)',
  'tumble(t, created, INTERVAL 1 MINUTE)',
  'hop(t, _timestamp, INTERVAL 1 MINUTE, INTERVAL 1 HOUR)'
])('a filter on a timestamp with a time zone narrows the scan of %s', async (source) => {
  expect(await earliestMicros(source)).toBe(100e6)
})

test.each([
  '(SELECT n + 1 AS m, created AS _timestamp, _timestamp AS written FROM t)',
  '(SELECT n + 1 AS m, times[1] AS _timestamp FROM t WHERE t._timestamp < now())',
  '(SELECT n + 1 AS m, created AS _timestamp FROM t WHERE t._timestamp < now())',
  '(SELECT n + 1 AS m, greatest(_timestamp, created) AS _timestamp FROM t)',
  '(SELECT _timestamp AS written, unnest([created, _timestamp]) AS _timestamp FROM t)',
  '(SELECT n + 1 AS m, _timestamp FROM t LIMIT 5)',
  '(SELECT lag(n) OVER (ORDER BY _offset) AS m, _timestamp FROM t)',
  'session(t, _timestamp, INTERVAL 1 MINUTE)'
])('a time with a zone does not narrow the scan of %s', async (source) => {
  expect(await earliestMicros(source)).toBe(-Infinity)
})
