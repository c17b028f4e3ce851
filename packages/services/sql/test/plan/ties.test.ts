import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { PlanRunner } from './harness.ts'
import { table } from './tables.ts'

let db: DuckDatabase
const tables = new Map([table('bids', { who: 'VARCHAR', n: 'INTEGER' })])

// The timestamps of partition 0 fall.
beforeAll(async () => {
  db = await DuckDatabase.open()
  await db.run(`CREATE TABLE bids AS SELECT * REPLACE (epoch_ms(_timestamp) AS _timestamp), NULL::VARCHAR AS _key FROM (VALUES
    (NULL, 1, 0, 0::BIGINT, 30), ('m', 1, 0, 1, 20), ('a', 1, 0, 2, 10), ('z', 1, 1, 2, 10), ('x', NULL, 2, 0, 10))
    t(who, n, _partition, _offset, _timestamp)`)
})
afterAll(() => db.close())

const batchings = [
  ['true'],
  ['_partition > 0', '_partition = 0 AND _offset < 2', '_partition = 0 AND _offset = 2'],
  ['_partition = 0', '_partition > 0']
]

/** Returns the distinct results of all batchings. */
async function resultsOf(select: string): Promise<string[]> {
  const plan = await planQuery(db, { kind: 'view', select }, tables)
  const results = new Set<string>()
  for (const conditions of batchings) {
    const runner = new PlanRunner(db, plan, 'view')
    await runner.start()
    for (const condition of conditions) {
      await runner.step(() => `FROM bids WHERE ${condition}`, "'-infinity'")
      await runner.restart()
    }
    results.add(runner.results.join())
  }
  return [...results]
}

test.each([
  ['SELECT arg_max(who, n), arg_min(who, n), any_value(who), count(*) FROM bids', '["m","m","m",5]'],
  [
    'SELECT arg_max(who, c), arg_min(who, c), any_value(who) FROM (SELECT who, count(*) AS c FROM bids GROUP BY who)',
    '["z","a","a"]'
  ]
])('%s makes the same choice in any steps', async (select, row) => {
  expect(await resultsOf(select)).toEqual([row])
})

test('a tie of offsets in two partitions is decided alike in any steps', async () => {
  const select = 'SELECT DISTINCT ON (n) n, who FROM bids WHERE n = 1 ORDER BY _timestamp'
  expect(await resultsOf(select)).toEqual([expect.stringMatching(/^\[1,"[az]"\]$/)])
})

test('the first record of a key follows the offset, even if timestamps fall', async () => {
  expect(await resultsOf('SELECT DISTINCT ON (n) n, who FROM bids WHERE _partition = 0')).toEqual(['[1,null]'])
})
