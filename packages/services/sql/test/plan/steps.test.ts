import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { diskTableOf, isAging } from '../../src/continuous/plan/aging.ts'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { QueryText } from '../../src/continuous/plan/plan.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { parseSelect } from '../../src/syntax/parse.ts'
import { replaceTopics } from '../../src/syntax/topic-refs.ts'
import { PlanRunner } from './harness.ts'
import { table, tables } from './tables.ts'

let db: DuckDatabase
beforeAll(async () => {
  db = await DuckDatabase.open()
})
afterAll(() => db.close())

/** A record whose `g` is null is a tombstone. Its key is `k`. */
type Row = readonly [topic: string, k: number, second: number, g: string | null, partition?: number]

async function start(kind: QueryText['kind'], select: string) {
  const runner = new PlanRunner(db, await planQuery(db, { kind, select }, tables), kind)
  await runner.start()
  let offset = 0
  const step = async (watermark: number, ...rows: Row[]): Promise<unknown[]> => {
    const values = [['', 0, 0, ''] as Row, ...rows].map(
      ([topic, k, second, g, partition = 0]) =>
        `('${topic}', ${k}, ${second}, ${g === null ? 'NULL' : `'${g}'`}, ${partition}, ${offset++})`
    )
    await runner.step(
      (
        input
      ) => `SELECT k::BIGINT AS k, g, epoch_ms(s * 1000) AS t, t AS _timestamp, k::VARCHAR AS _key, g AS _value, _partition, _offset
        FROM (VALUES ${values.join()}) v(topic, k, s, g, _partition, _offset) WHERE topic = '${input.table.topic}'`,
      `epoch_ms(${watermark * 1000})`
    )
    return runner.results.map((row) => JSON.parse(row) as unknown)
  }
  return { step, runner, stateRows: () => runner.stateRows() }
}

const perWindow =
  'SELECT second(window_start) AS s, count(*) AS n, window_start FROM tumble(a, t, INTERVAL 10 SECONDS) GROUP BY window_start'
const window = (second: number, count: number): unknown[] => [second, count, expect.any(String)]

test('a stream emits a window when the watermark reaches the window end, and rejects records for that window only afterward', async () => {
  const { step, stateRows } = await start('stream', perWindow)
  expect(await step(9, ['a', 1, 8, 'x'], ['a', 1, 10, 'x'])).toEqual([])
  expect(await step(10, ['a', 1, 0, 'x'])).toEqual([window(0, 2)])
  expect(await step(11, ['a', 1, 9, 'late'])).toEqual([window(0, 2)])
  expect(await stateRows()).toBe(1)
})

test('a view shows an open window, and corrects it after the window has left memory', async () => {
  const { step, stateRows, runner } = await start('view', perWindow)
  expect(await step(0, ['a', 1, 8, 'x'])).toEqual([window(0, 1)])
  expect(await step(10, ['a', 1, 9, 'x'])).toEqual([window(0, 2)])
  await runner.commit()
  expect(await stateRows()).toBe(0)
  expect(await step(99, ['a', 1, 0, 'late'])).toEqual([window(0, 3)])
})

test.each([
  perWindow,
  perWindow.replace('count(*)', 'median(k)'),
  'SELECT window_end, count(*) AS n FROM session(a, t, INTERVAL 5 SECONDS) GROUP BY ALL'
])('only a step with a late record reads the rows on disk: %s', async (select) => {
  const { step, runner } = await start('view', select)
  await step(20, ['a', 1, 8, 'x'])
  await runner.commit()
  const { state } = await planQuery(db, { kind: 'view', select }, tables)
  const onDisk = state.filter(isAging).map(({ name }) => diskTableOf(name))
  for (const name of onDisk)
    await db.run(`CREATE TEMP VIEW ${name} AS FROM memory.${name} WHERE hash(#1) <> 1 AND error('The disk was read')`)
  try {
    expect(await step(20, ['a', 1, 25, 'x'])).toHaveLength(2)
    await expect(step(20, ['a', 1, 9, 'late'])).rejects.toThrow('The disk was read')
  } finally {
    for (const name of onDisk) await db.run(`DROP VIEW temp.${name}`)
  }
})

test('a session that is longer than the retention keeps all its rows', async () => {
  const { step, runner } = await start(
    'view',
    'SELECT window_end, count(*) AS n FROM session(a, t, INTERVAL 5 SECONDS) GROUP BY ALL'
  )
  await step(12, ['a', 1, 0, 'x'], ['a', 1, 4, 'x'], ['a', 1, 8, 'x'], ['a', 1, 12, 'x'])
  await runner.forget('epoch_ms(11000)')
  expect(await step(12, ['a', 1, 13, 'x'])).toEqual([['1970-01-01 00:00:18', 5]])
})

test('a view whose rows depend on all windows forgets none', async () => {
  const canForget = async (select: string) => (await planQuery(db, { kind: 'view', select }, tables)).canForget
  expect(await canForget(perWindow)).toBe(true)
  expect(await canForget(`SELECT max(n) AS most FROM (${perWindow})`)).toBe(false)
})

test.each([
  'SELECT count(*) FROM tumble(a, t, INTERVAL 1 SECOND) WHERE k = 1 GROUP BY window_end',
  'SELECT count(*) FROM (SELECT *, k + 1 AS j FROM hop(a, t, INTERVAL 1 SECOND, INTERVAL 2 SECONDS)) WHERE j = 2 GROUP BY window_end',
  'SELECT count(*) FROM tumble((FROM a UNION ALL FROM b), t, INTERVAL 1 SECOND) WHERE k < 2 AND window_end > epoch_ms(0) GROUP BY window_end',
  'SELECT count(*) FROM session((FROM a WHERE k = 1), t, INTERVAL 1 SECOND) GROUP BY window_end',
  'SELECT a.k FROM a JOIN b ON b.t BETWEEN a.t AND a.t + INTERVAL 1 SECOND WHERE a.k = 1'
])('a record that a filter drops is not late: %s', async (select) => {
  const { step } = await start('stream', select)
  await step(50)
  await step(50)
  const { inputs } = await planQuery(db, { kind: 'stream', select }, tables)
  const late = `SELECT k FROM (SELECT unnest([1, 2]) AS k, epoch_ms(5000) AS t) WHERE ${inputs[0]!.isLate}`
  expect(await db.rows(late)).toEqual([[1]])
})

test('the UTC offset of a text event time is applied, including in comparisons with the watermark', async () => {
  const { step } = await start('stream', perWindow.replace('a, t,', 'a, g,'))
  await step(5, ['a', 1, 0, '1970-01-01T02:00:01+02:00'], ['a', 1, 0, '1970-01-01T00:00:02Z'])
  expect(await step(10)).toEqual([window(0, 2)])
  await step(10, ['a', 1, 0, '1970-01-01T01:00:03+01:00'])
  expect(await step(10_000)).toEqual([window(0, 2)])
})

test('an event time in nanoseconds is not rounded into the next window', async () => {
  const { step } = await start('stream', perWindow.replace('a, t,', 'a, g::TIMESTAMP_NS,'))
  expect(await step(10, ['a', 1, 0, '1970-01-01 00:00:09.999999999'])).toEqual([window(0, 1)])
})

test('ASOF JOIN keeps the later of two versions in the same microsecond', async () => {
  const nanos = (topic: string) => `(SELECT k, g, g::TIMESTAMP_NS AS n FROM ${topic}) ${topic}`
  const { step } = await start(
    'stream',
    `SELECT b.g FROM ${nanos('a')} ASOF JOIN ${nanos('b')} ON a.k = b.k AND a.n >= b.n`
  )
  const at = (seconds: string) => `1970-01-01 00:00:0${seconds}`
  await step(2, ['b', 1, 0, at('1.000000001')], ['b', 1, 0, at('1.000000003')], ['b', 1, 0, at('1.000000002')])
  expect(await step(9, ['a', 1, 0, at('5')])).toEqual([[at('1.000000003')]])
})

test('a record extends a session if its time is exactly one gap after the last record of that session', async () => {
  const { step } = await start(
    'stream',
    'SELECT second(window_end) AS e, count(*) AS n FROM session(a, t, INTERVAL 5 SECONDS) GROUP BY window_end'
  )
  expect(await step(6, ['a', 1, 1, 'x'])).toEqual([])
  expect(await step(12, ['a', 1, 6, 'x'], ['a', 1, 12, 'x'])).toEqual([[11, 2]])
})

test('a lookup sees the current row, including one from the same step', async () => {
  const { step } = await start('stream', 'SELECT a.g, c.g AS found FROM a LEFT JOIN c USING (k)')
  await step(0, ['a', 1, 0, 'p'], ['c', 1, 5, 'old'])
  await step(0, ['c', 1, 6, 'new'], ['a', 1, 0, 'q'])
  expect(await step(0, ['c', 1, 7, null], ['a', 1, 0, 'r'])).toEqual([
    ['p', 'old'],
    ['q', 'new'],
    ['r', null]
  ])
})

test('ASOF JOIN waits for a version that arrives after the record, ignores newer ones, and drops older ones', async () => {
  const { step, stateRows } = await start('stream', 'SELECT c.g FROM a ASOF JOIN history(c) c USING (k, t)')
  expect(await step(3, ['c', 1, 1, 'old'], ['a', 1, 5, 'x'])).toEqual([])
  expect(await step(9, ['c', 1, 4, 'valid'], ['c', 1, 6, 'newer'])).toEqual([['valid']])
  expect(await stateRows()).toBe(1)
})

test('a row is deleted when it no longer matches the filter', async () => {
  const { step } = await start('view', "SELECT g FROM c WHERE g <> 'done'")
  expect(await step(0, ['c', 1, 0, 'open'], ['c', 2, 0, 'done'])).toEqual([['1', 'open']])
  expect(await step(0, ['c', 1, 1, 'done'])).toEqual([])
})

test('for each key, the highest offset wins within a partition, and the newest timestamp wins across partitions', async () => {
  const { step } = await start('view', 'SELECT g FROM c')
  await step(0, ['c', 1, 5, null, 1], ['c', 2, 5, 'first', 1], ['c', 3, 5, 'newest', 1])
  expect(await step(0, ['c', 1, 2, 'deleted', 0], ['c', 2, 1, 'last', 1], ['c', 3, 4, 'older', 0])).toEqual([
    ['2', 'last'],
    ['3', 'newest']
  ])
})

test('a table compares the last record of each partition again when the timestamps of a key go backward', async () => {
  const { step } = await start('view', 'SELECT g FROM c')
  await step(0, ['c', 1, 5, 'other', 0], ['c', 1, 9, 'newest', 1])
  expect(await step(0, ['c', 1, 2, 'older', 1])).toEqual([['1', 'other']])
})

test.each([
  'SELECT k, g FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY t DESC) <= 2',
  'SELECT k, g FROM (SELECT *, row_number() OVER (PARTITION BY k ORDER BY t DESC) AS n FROM a) WHERE n <= 2'
])('a top N that does not select its row number gets it as the last column: %s', async (select) => {
  const { step } = await start('view', select)
  await step(0, ['a', 1, 1, 'x'], ['a', 1, 2, 'y'], ['a', 2, 1, 'other'])
  expect(await step(0, ['a', 1, 3, 'z'])).toEqual([
    [1, 'y', 2],
    [1, 'z', 1],
    [2, 'other', 1]
  ])
  expect((await planQuery(db, { kind: 'view', select }, tables)).output.key).toEqual(['k', '_rank'])
})

test('if two records with the same key have the same time, the one that arrives later wins', async () => {
  const { step } = await start('view', 'SELECT DISTINCT ON (k) k, g FROM a ORDER BY t DESC')
  await step(0, ['a', 1, 5, 'first'])
  expect(await step(0, ['a', 1, 5, 'second'], ['a', 1, 4, 'older'])).toEqual([[1, 'second']])
})

test.each([
  "SELECT sum(g::INT) FROM session(a, t, INTERVAL 5 SECONDS) WHERE g <> 'skipped' GROUP BY window_end",
  "SELECT median(g::INT) FILTER (g <> 'skipped') FROM tumble(a, t, INTERVAL 9 SECONDS) GROUP BY window_end",
  "SELECT a.g::INT FROM a LEFT JOIN b ON b.t BETWEEN a.t AND a.t + INTERVAL 5 SECONDS WHERE a.g <> 'skipped'",
  "SELECT a.g::INT FROM a ASOF LEFT JOIN b USING (t) WHERE a.g <> 'skipped'"
])(
  'an expression fails in the step that reads the record, not when the buffered row is emitted: %s',
  async (select) => {
    const { step } = await start('stream', select)
    expect(await step(0, ['a', 1, 5, '7'], ['a', 1, 5, 'skipped'])).toEqual([])
    await expect(step(0, ['a', 1, 5, 'seven'])).rejects.toThrow('seven')
  }
)

test.each([
  "SELECT a.g FROM a JOIN c ON a.k = c.g::INT WHERE c.g <> 'skipped'",
  "SELECT a.g FROM c JOIN a ON c.g <> 'skipped' AND c.g::INT = a.k",
  "SELECT a.g FROM a LEFT JOIN c ON a.k = c.g::INT AND c.g <> 'skipped'"
])('an expression over a table fails in the step that reads the table row, not at each lookup: %s', async (select) => {
  const { step } = await start('stream', select)
  expect(await step(0, ['c', 1, 5, '7'], ['c', 2, 5, 'skipped'], ['a', 7, 5, 'found'])).toEqual([['found']])
  await expect(step(0, ['c', 3, 5, 'seven'])).rejects.toThrow('seven')
})

test('a plan reads only the columns that the query needs', async () => {
  const select = 'SELECT g, count(*) FROM (SELECT *, v + 1 AS unused FROM a) WHERE k > 0 GROUP BY g'
  const { inputs } = await planQuery(db, { kind: 'view', select }, tables)
  expect(inputs.map(({ columns }) => columns.map(({ name }) => name))).toEqual([
    ['k', 'g', '_partition', '_offset', '_timestamp']
  ])
})

test('topic and column names do not collide with the internal names of a plan', async () => {
  const own = new Map([
    table('step_times', { previous_watermark: 'TIMESTAMP', __c0: 'BIGINT', __old: 'BIGINT', 'a "b': 'BIGINT' })
  ])
  const select = `SELECT window_end, sum(__c0 + __old) AS watermark, max("a ""b") AS __count
    FROM tumble(step_times, previous_watermark, INTERVAL 1 SECOND) work_0 GROUP BY ALL`
  const runner = new PlanRunner(db, await planQuery(db, { kind: 'view', select }, own), 'view')
  await runner.start()
  const record = `SELECT epoch_ms(0) AS previous_watermark, 1 AS __c0, 2 AS __old, 4 AS "a ""b", 0 AS _partition, 0 AS _offset, epoch_ms(0) AS _timestamp`
  await runner.step(() => record, 'epoch_ms(0)')
  expect(runner.results).toEqual(['["1970-01-01 00:00:01",3,4]'])
})

test('the search for topics looks into windows and subqueries, and skips common table expressions', async () => {
  const select = `WITH w AS (FROM "web-clicks") FROM tumble(w, t, INTERVAL 1 HOUR), latest(shop.users),
    hop((FROM session(history(c), t, INTERVAL 1 HOUR)), t, INTERVAL 1 HOUR, INTERVAL 2 HOURS)`
  const { refs } = replaceTopics(await parseSelect(db, select), [])
  expect([...new Set(refs.map(({ topic }) => topic))].sort()).toEqual(['c', 'shop.users', 'web-clicks'])
})
