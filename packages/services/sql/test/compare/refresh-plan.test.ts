import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { fixedClock, volatilityOf } from '../../src/continuous/compare/clock.ts'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { functionKinds } from '../../src/syntax/analysis/functions.ts'
import { parseSelect } from '../../src/syntax/parse.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const types = { k: 'BIGINT', g: 'VARCHAR', x: 'DOUBLE', tags: 'VARCHAR[]' }
const columns = Object.entries(types).map(([name, type]) => ({ name, type }))
const tables = new Map([['t', { topic: 't', columns, isCompacted: false }]])

const plan = (select: string, key?: string) =>
  planQuery(db, { kind: 'view', select, refreshMs: 1000, ...(key && { key }) }, tables)

test.each([
  ['SELECT g, median(x) FROM t GROUP BY g', 'g'],
  ['SELECT median(x) AS m, K % 2 AS odd, g FROM t GROUP BY 3, k % 2', 'odd,g'],
  ['SELECT upper(g) AS u, count(*) FROM t GROUP BY u ORDER BY 2 DESC LIMIT 3', 'u'],
  ['SELECT g, sum(x), k FROM t WHERE k IN (SELECT max(k) FROM t) GROUP BY ALL', 'g,k'],
  ['SELECT g, sum(x) AS s, count(*) AS n, s / n AS mean, s - median(x) AS rest FROM t GROUP BY ALL', 'g'],
  ['SELECT k % 2 AS odd, sum(x) AS x, round(x) AS r FROM t GROUP BY ALL', 'odd,r'],
  ['SELECT DISTINCT ON (g) g AS h, k AS g FROM t', 'g'],
  ["SELECT 'x' AS tag, now() AS at, current_date AS day, tag || g AS name, median(x) FROM t GROUP BY ALL", 'name'],
  [
    'SELECT upper(city) AS city, median(x) FROM (SELECT x, s.city FROM (SELECT x, {city: g} AS s FROM t)) GROUP BY ALL',
    'city'
  ],
  ['SELECT quantile_cont(x, 0.9) FROM t', ''],
  ['SELECT DISTINCT g, k FROM t', 'g,k'],
  ['SELECT DISTINCT ON (g) k, g FROM t ORDER BY x', 'g'],
  ['SELECT window_start, count(*) FROM tumble(t, _timestamp, INTERVAL 1 MONTH) GROUP BY window_start', 'window_start']
])('the rows of %s are identified by (%s)', async (select, key) => {
  expect((await plan(select)).output).toMatchObject({ key: key.split(',').filter(Boolean), isNumbered: false })
})

test.each([
  ['SELECT g, k, count(*) AS n FROM t GROUP BY ROLLUP (g, k)', 'g,k'],
  ['SELECT g, x, lag(k) OVER (ORDER BY _offset) AS before FROM t', 'g,before'],
  ['SELECT g, count(*) AS n FROM t GROUP BY g, k', 'g,n'],
  ['SELECT k % 2 AS k, count(*) AS n FROM t GROUP BY k', 'k,n'],
  ['SELECT k % 2 AS j, count(*) AS n FROM (SELECT k, x FROM t) s(k, j) GROUP BY j, k', 'j,n'],
  ['SELECT g, unnest(list(k)) AS k FROM t GROUP BY g', 'g,k'],
  ['SELECT g, sum(k) OVER () AS total FROM t', 'g,total'],
  ['SELECT g, (SELECT count(*) FROM t) AS n FROM t', 'g,n'],
  ['SELECT count(*) AS n FROM t GROUP BY GROUPING SETS ((), ())', 'n'],
  ['SELECT g FROM t UNION ALL SELECT g FROM t', 'g']
])('rows of %s may agree in (%s), so they are numbered', async (select, key) => {
  expect((await plan(select)).output).toMatchObject({ key: key.split(','), isNumbered: true })
})

test('the option key takes precedence', async () => {
  expect((await plan('SELECT g, k FROM t', 'K')).output).toMatchObject({ key: ['k'], isNumbered: false })
})

test.each([
  ['SELECT k, g AS K FROM t', 'two columns named K'],
  ['SELECT tagz FROM t', 'Did you mean tags?'],
  ['DESCRIBE t', 'needs a SELECT']
])('%s is refused', async (select, message) => {
  await expect(plan(select)).rejects.toThrow(message)
})

test.each([
  ['SELECT age(_timestamp, _timestamp) FROM t', false, undefined],
  ['FROM t WHERE _timestamp > ago(INTERVAL 1 HOUR) OR _timestamp > current_date', true, undefined],
  ['SELECT now(), random()', true, 'random'],
  ['SELECT age(_timestamp) FROM t', true, 'age'],
  ['FROM t USING SAMPLE 5', true, 'SAMPLE']
])('%s changes by itself: %s', async (select, isVolatile, unrepeatable) => {
  expect(volatilityOf(await parseSelect(db, select), await functionKinds(db))).toEqual({ isVolatile, unrepeatable })
})

test('every way to read the clock gives the fixed time', async () => {
  await db.run(`BEGIN; ${fixedClock(Date.UTC(2020, 1, 3, 4))}`)
  const times = 'now(), current_timestamp, transaction_timestamp(), localtimestamp, ago(INTERVAL 0 HOUR)'
  const [row] = await db.rows(`SELECT ${times}, today() + localtime, current_date + current_time`)
  await db.run('ROLLBACK')
  expect(row).toEqual(Array.from({ length: 7 }, () => new Date('2020-02-03T04:00Z')))
})
