import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { QueryText } from '../../src/continuous/plan/plan.ts'
import { layoutOf } from '../../src/continuous/run/checkpoint.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { tables } from './tables.ts'

let db: DuckDatabase
beforeAll(async () => {
  db = await DuckDatabase.open()
})
afterAll(() => db.close())

// A query's plan is rebuilt on every start, and must be able to read the state that an earlier release saved. So the
// names of the tables, and the order and meaning of their columns, must never change for an existing query. The column
// ids (#n) are not stored. They are listed here so that the test fails if two columns of the same type are swapped.
test.each<[QueryText['kind'], string, string[]]>([
  [
    'view',
    'SELECT g, k, count(*), avg(v), arg_max(g, t), stddev(v) FROM a GROUP BY ALL',
    [
      'state_0_groups: key #1 VARCHAR, key #0 BIGINT, #16 BIGINT, #18 HUGEINT, #17 BIGINT, #20 VARCHAR, #19 TIMESTAMP, #21 BIGINT, #22 DOUBLE, #23 DOUBLE'
    ]
  ],
  [
    'view',
    'SELECT count(DISTINCT k), count(DISTINCT k) FILTER (v > 0) FROM a',
    [
      'state_0_distinct: key #14 BIGINT, #15 BOOLEAN, #16 BOOLEAN',
      'state_1_groups: key #19 BOOLEAN, #17 BIGINT, #18 BIGINT'
    ]
  ],
  [
    'stream',
    'SELECT k, sum(v) FROM hop(a, t, INTERVAL 1 HOUR, INTERVAL 2 HOURS) GROUP BY window_end, k',
    ['state_0_groups: key #13 TIMESTAMP, key #0 BIGINT, #15 HUGEINT']
  ],
  [
    'stream',
    'SELECT median(v) FROM tumble(a, t, INTERVAL 1 HOUR) GROUP BY window_start',
    ['state_0_window_rows: key #15 UUID, #2 BIGINT, #12 TIMESTAMP']
  ],
  [
    'stream',
    'SELECT sum(v) FROM session(a, t, INTERVAL 1 HOUR, g) GROUP BY window_end',
    ['state_0_session_rows: key #15 UUID, #1 VARCHAR, #2 BIGINT, #3 TIMESTAMP']
  ],
  [
    'stream',
    'SELECT a.v, b.g FROM a LEFT JOIN b ON b.t BETWEEN a.t AND a.t + INTERVAL 1 HOUR',
    [
      'state_0_left_rows: key #24 UUID, #2 BIGINT, #3 TIMESTAMP, #5 INTEGER, #6 BIGINT, #7 TIMESTAMP, #8 VARCHAR',
      'state_1_right_rows: key #25 UUID, #13 VARCHAR, #15 TIMESTAMP',
      'state_2_matched: key #24 UUID'
    ]
  ],
  [
    'stream',
    'SELECT b.g FROM a ASOF JOIN b USING (k, t)',
    [
      'state_0_versions: key #12 BIGINT, key #15 TIMESTAMP, #13 VARCHAR, #18 BIGINT',
      'state_1_waiting_rows: key #24 UUID, #0 BIGINT, #3 TIMESTAMP, #5 INTEGER, #6 BIGINT, #7 TIMESTAMP, #8 VARCHAR'
    ]
  ],
  ['stream', 'SELECT DISTINCT ON (g) g, v FROM a', ['state_0_seen: key #1 VARCHAR']],
  [
    'view',
    'SELECT DISTINCT ON (g) g, v FROM a ORDER BY t DESC',
    ['state_0_top: key #1 VARCHAR, key #12 BIGINT, #2 BIGINT, #3 TIMESTAMP, #6 BIGINT']
  ],
  [
    'view',
    'SELECT c.g, min(d.v) FROM c JOIN d ON d._key = c.g GROUP BY ALL',
    [
      'state_0_table: key #8 VARCHAR, #1 VARCHAR, #5 INTEGER, #7 TIMESTAMP, #25 TIMESTAMP',
      'state_1_table: key #20 VARCHAR, #14 BIGINT, #17 INTEGER, #19 TIMESTAMP, #26 TIMESTAMP',
      'state_2_joined: key #8 VARCHAR, #1 VARCHAR, #14 BIGINT',
      'state_3_results: key #1 VARCHAR, #24 BIGINT'
    ]
  ]
])('the state of the %s %s keeps its layout', async (kind, select, expected) => {
  const { state } = await planQuery(db, { kind, select }, tables)
  const layouts = state
    .filter(({ isOptional }) => !isOptional)
    .map((table) => {
      const { name, columns, key } = table
      const listed = columns
        .slice(0, layoutOf(table).types.length)
        .map((column) => `${key.includes(column.name) ? 'key ' : ''}${column.name.replace('__c', '#')} ${column.type}`)
      return `${name}: ${listed.join(', ')}`
    })
  expect(layouts).toEqual(expected)
})
