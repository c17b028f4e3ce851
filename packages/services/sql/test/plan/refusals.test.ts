import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { QueryText } from '../../src/continuous/plan/plan.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { tables } from './tables.ts'

let db: DuckDatabase
beforeAll(async () => {
  db = await DuckDatabase.open()
})
afterAll(() => db.close())

const failureOf = (query: QueryText): Promise<unknown> => planQuery(db, query, tables).catch((error: unknown) => error)

const counts = '(SELECT k, count(*) AS n FROM a GROUP BY k)'

test.each([
  ['FROM a ORDER BY v', 'cannot have ORDER BY'],
  ['FROM (FROM a LIMIT 3)', 'cannot have LIMIT'],
  ['FROM a USING SAMPLE 10%', 'cannot sample'],
  ['FROM a TABLESAMPLE 10%', 'cannot sample'],
  ['FROM a WHERE k IN (SELECT k FROM c)', 'subquery in an expression'],
  ['SELECT k, count(*) FROM a GROUP BY ROLLUP (k)', 'ROLLUP'],
  ['SELECT k, lag(v) OVER (PARTITION BY k ORDER BY t) FROM a', 'lag() OVER (…) only within a window'],
  ['SELECT k, row_number() OVER (ORDER BY t) FROM a', 'would number all rows'],
  ['FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY t) <= 2 OR v > 1', 'would number all rows'],
  ['SELECT k, median(v) FROM a GROUP BY k', 'median() needs all rows'],
  ['SELECT k, max(v, 3) FROM a GROUP BY k', 'max() needs all rows'],
  ['SELECT k, last(v ORDER BY g, t DESC) FROM a GROUP BY k', 'arg_max(value, order)'],
  ['SELECT geomean(v) FROM a', 'geomean() needs all rows'],
  ['SELECT wavg(v, k) FROM a', 'wavg() needs all rows'],
  ['SELECT k, count(*) FROM a WHERE t > now() - INTERVAL 1 HOUR GROUP BY k', 'cannot use now()'],
  ['FROM c WHERE t > ago(INTERVAL 1 HOUR)', 'cannot use ago()'],
  ['FROM c WHERE t > current_date', 'cannot use current_date'],
  ['SELECT k, sum(random()) FROM a GROUP BY k', 'cannot use random()'],
  ['SELECT g COLLATE nocase AS g, count(*) FROM a GROUP BY 1', 'COLLATE'],
  ['FROM tumble(a, t, INTERVAL 1 MONTH)', 'date_trunc'],
  ['SELECT a.v FROM a NATURAL JOIN c', 'NATURAL'],
  ['SELECT a.v FROM a ASOF JOIN c USING (k, t)', 'history(topic)'],
  ['SELECT a.v FROM a ASOF JOIN b ON a.t <= b.t', 'ASOF JOIN must be'],
  ['SELECT k FROM a EXCEPT SELECT k FROM b', 'EXCEPT'],
  ['SELECT k FROM a UNION ALL SELECT k FROM c', 'only combine streams'],
  ['SELECT _key, unnest(tags) FROM c', 'cannot unnest a table'],
  ["SELECT _key, regexp_split_to_table(g, ',') FROM c", 'cannot unnest a table'],
  ['FROM a, range(3)', 'range()'],
  ['WITH RECURSIVE r AS (SELECT k FROM a UNION SELECT k FROM r) FROM r', 'recursive'],
  ['FROM session(c, t, INTERVAL 1 SECOND)', 'session() needs a stream'],
  ['SELECT x.v FROM a x JOIN a y ON y._timestamp BETWEEN x.t AND x.t + INTERVAL 1 HOUR', 'as the event time of a']
])('%s is rejected with the reason and points to the option refresh', async (select, reason) => {
  const failure = await failureOf({ kind: 'view', select })
  expect(failure).toMatchObject({ kind: 'unsupported', message: expect.stringContaining(reason) })
  expect(failure).toMatchObject({ message: expect.stringContaining('WITH (refresh') })
})

test.each([
  ['SELECT a.v FROM a JOIN b USING (k)', 'Add a time bound'],
  ['SELECT a.v FROM a JOIN b ON a.t::DATE = b.t::DATE', 'Add a time bound'],
  ['SELECT a.v FROM a JOIN b ON b.t BETWEEN a.t AND a.t + INTERVAL 1 MONTH', 'Add a time bound'],
  ['SELECT a.v FROM a FULL JOIN c ON a.k = c.k', 'FULL JOIN'],
  ['SELECT a.v FROM c LEFT JOIN a USING (k)', 'Put the stream on the left'],
  [`SELECT v, n FROM a JOIN ${counts} USING (k)`, 'running aggregate'],
  [
    'SELECT window_end, count(*) FROM tumble((SELECT c.t FROM a JOIN c USING (k)), t, INTERVAL 1 HOUR) GROUP BY 1',
    'joined table'
  ]
])('%s is rejected as a stream, which cannot take a row back', async (select, reason) => {
  const failure = await failureOf({ kind: 'stream', select })
  expect(failure).toMatchObject({ kind: 'unsupported', message: expect.stringContaining(reason) })
})

test.each<[QueryText['kind'], string, string]>([
  ['stream', `FROM ${counts}`, 'Use CREATE MATERIALIZED VIEW'],
  ['stream', 'FROM c', 'history(topic)'],
  ['stream', 'FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY t) = 1', 'DISTINCT ON (key)'],
  ['view', 'FROM a', 'Use CREATE STREAM'],
  ['view', 'SELECT a.v FROM a JOIN c USING (k)', 'Use CREATE STREAM'],
  ['view', 'SELECT a.v FROM a LEFT JOIN b USING (k)', 'Use CREATE STREAM'],
  ['view', 'SELECT count(*) FROM a GROUP BY k, lower(g)', 'Add k, lower(g).'],
  [
    'view',
    'SELECT k, v AS _rank FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY v) <= 2',
    'Add row_number() OVER (…) AS place.'
  ],
  ['view', 'SELECT v FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY v) <= 2', 'Add k.'],
  ['view', 'SELECT k, v, count(*) FROM a GROUP BY k', 'The column v must be in GROUP BY'],
  ['view', 'SELECT k, sum(g) FROM a GROUP BY k', "'sum(VARCHAR)'"],
  ['view', 'SELECT k FROM a WHERE count(*) > 1 GROUP BY k', 'WHERE cannot contain'],
  ['stream', 'SELECT k, v AS K FROM a', 'two columns named K'],
  ['stream', 'SELECT k AS __deleted FROM a', 'is reserved'],
  ['stream', 'SELECT list_apply(tags, lambda __c0: k) FROM a', 'is reserved'],
  ['stream', 'SELECT v FROM a JOIN c USING (k)', 'Write a.v or c.v.'],
  ['stream', 'SELECT uper(g) FROM a', 'upper'],
  ['stream', 'SELECT k FROM a UNION ALL SELECT k, v FROM b', 'different numbers of columns'],
  ['stream', 'SELECT t FROM a UNION ALL SELECT tags FROM b WHERE v + t', 'No function matches'],
  ['stream', 'SELECT 1', 'must read a topic'],
  ['stream', 'FROM tumble(a, v, INTERVAL 1 HOUR)', 'epoch_ms(v)'],
  ['stream', 'FROM session(a, t, INTERVAL 1 MONTH)', 'without months'],
  ['stream', 'FROM hop(a, t, INTERVAL 1 DAY, INTERVAL 1 MONTH)', 'cannot be mixed'],
  ['stream', 'FROM tumble(a, t, 60)', 'positive INTERVAL'],
  ['stream', 'FROM tumble(a, t)', 'wrong number of arguments'],
  ['stream', 'FROM hop(a, t, INTERVAL 1 HOUR, INTERVAL 1 MINUTE)', 'longer than its window size']
])('the error for a %s defined as %s says what to change', async (kind, select, advice) => {
  const failure = await failureOf({ kind, select })
  expect(failure).toMatchObject({ kind: 'invalid', message: expect.stringContaining(advice) })
  expect(failure).not.toMatchObject({ message: expect.stringMatching(/exception_type|__c[1-9]/) })
})

test('the retention option is rejected if no join needs it', async () => {
  const failure = await failureOf({ kind: 'stream', select: 'FROM a', retentionMs: 1000 })
  expect(failure).toMatchObject({ kind: 'invalid', message: expect.stringContaining('Remove it') })
})

test.each([
  ["SELECT '😀é', tagz FROM a", 'tagz', 'Did you mean tags?'],
  ["SELECT '😀é' FROM a WHERE GROUP", 'GROUP', 'Syntax error']
])('the error for %s includes its position in the text', async (select, word, message) => {
  const expected = { position: select.indexOf(word), message: expect.stringContaining(message) }
  expect(await failureOf({ kind: 'stream', select })).toMatchObject(expected)
})
