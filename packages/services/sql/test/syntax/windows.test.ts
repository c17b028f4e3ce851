import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { parseSelect, sqlOf } from '../../src/syntax/parse.ts'
import { replaceTopics } from '../../src/syntax/topic-refs.ts'
import { expandWindows } from '../../src/syntax/windows.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const rows = async (select: string) => db.rows(await sqlOf(db, await expandWindows(db, await parseSelect(db, select))))
const at = (time: string) => new Date(`2026-01-01T${time}Z`)

describe('a window in a query that ends', () => {
  test.each([
    "'2026-01-01T12:30:00+02:00'",
    `'"2026-01-01T05:00:00-05:30"'::JSON`,
    "'2026-01-01 10:30:00'",
    "TIMESTAMP '2026-01-01 10:30:00'",
    "TIMESTAMP_NS '2026-01-01 10:30:00'",
    "TIMESTAMP_NS '2026-01-01 10:59:59.999999999'",
    "TIMESTAMP_S '2026-01-01 10:30:00'",
    "TIMESTAMPTZ '2026-01-01 12:30:00+02:00'"
  ])('interprets the timestamp %s in UTC', async (time) => {
    const select = `SELECT window_start FROM tumble((SELECT ${time} AS t), t, INTERVAL 1 HOUR)`
    expect(await rows(select)).toEqual([[at('10:00')]])
  })

  test.each([
    'SELECT t.window_start FROM session(t, t.d, INTERVAL 1 HOUR, t.k)',
    'SELECT w.window_start FROM tumble(t, T.d, INTERVAL 1 HOUR) w',
    'SELECT t.window_start FROM hop(history(t), t.d, INTERVAL 1 HOUR, INTERVAL 1 HOUR)',
    'SELECT window_start FROM tumble("a-b", "a-b".d, INTERVAL 1 HOUR)',
    'SELECT window_start FROM tumble(s, s.at_time, INTERVAL 1 HOUR)',
    'WITH c AS (FROM t) SELECT window_start FROM tumble(c, c.d, INTERVAL 1 HOUR)'
  ])('accepts arguments that are qualified with the name of the table: %s', async (select) => {
    const { query, refs } = replaceTopics(await parseSelect(db, select), [])
    await db.run(`CREATE OR REPLACE VIEW ${refs[0]!.view} AS
      SELECT TIMESTAMP '2026-01-01 10:00' AS d, 1 AS k, {at_time: d} AS s`)
    expect(await db.rows(await sqlOf(db, await expandWindows(db, query)))).toEqual([[at('10:00')]])
  })

  test.each([
    ['tumble', '2024-02-29 23:59:59', 'INTERVAL 1 MONTH', ['2024-02-01 2024-03-01']],
    ['tumble', '1969-11-05', 'INTERVAL 3 MONTHS', ['1969-10-01 1970-01-01']],
    ['tumble', '2026-01-01', "'1 year'", ['2026-01-01 2027-01-01']],
    ['hop', '2026-01-31', 'INTERVAL 1 MONTH, INTERVAL 2 MONTHS', ['2025-12-01 2026-02-01', '2026-01-01 2026-03-01']]
  ])('%s puts %s into calendar windows of %s', async (kind, time, durations, windows) => {
    const from = `${kind}((SELECT TIMESTAMP '${time}' AS t), t, ${durations})`
    expect((await rows(`SELECT window_start::DATE || ' ' || window_end::DATE FROM ${from}`)).flat()).toEqual(windows)
  })

  test('does not apply the time zone of one timestamp string to the next', async () => {
    const times = "(SELECT unnest(['2026-01-01 19:30:00 Asia/Tokyo', '2026-01-01 10:30:00']) AS t)"
    const select = `SELECT window_start FROM tumble(${times}, t, INTERVAL 1 HOUR)`
    expect(await rows(select)).toEqual([[at('10:00')], [at('10:00')]])
  })

  test.each([
    ['tumble(minutes, window_start, INTERVAL 1 HOUR)', '10:00', '11:00'],
    ['hop(minutes, window_start, INTERVAL 1 HOUR, INTERVAL 1 HOUR)', '10:00', '11:00'],
    ['session(minutes, window_start, INTERVAL 1 HOUR)', '10:01', '11:02']
  ])('replaces any window bounds that its input table already has: %s', async (windows, start, end) => {
    await db.run(`CREATE OR REPLACE TABLE minutes AS SELECT TIMESTAMP '2026-01-01 10:00' + to_minutes(n) AS window_start,
      window_start + INTERVAL 1 MINUTE AS WINDOW_END, n::INTEGER AS n FROM range(1, 3) t(n)`)
    expect(await rows(`SELECT window_start, window_end, max(n) FROM ${windows} GROUP BY ALL`)).toEqual([
      [at(start), at(end), 2]
    ])
    expect(await rows(`FROM ${windows} WHERE n = 1`)).toEqual([[1, at(start), at(end)]])
  })
})
