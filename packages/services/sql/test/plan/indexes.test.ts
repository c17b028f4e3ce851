import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { StateTables } from '../../src/continuous/run/state-tables.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { PlanRunner } from './harness.ts'
import { tables } from './tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

/** The condition keeps the output small, while the state has all keys. */
test.each([
  'SELECT k, g, sum(v) AS total FROM a GROUP BY k, g HAVING total > 1',
  'FROM (SELECT k, v FROM a QUALIFY row_number() OVER (PARTITION BY k ORDER BY v DESC) = 1) WHERE v > 1'
])('small steps find their rows in an index, and a large step drops it: %s', async (select) => {
  const plan = await planQuery(db, { kind: 'view', select }, tables)
  const runner = new PlanRunner(db, plan, 'view')
  await runner.start()
  const state = new StateTables(db, plan.state)
  const step = (rows: string) =>
    runner.step(
      () => `SELECT k::BIGINT AS k, g::VARCHAR AS g, v, 0 AS _partition, v AS _offset, TIMESTAMP 'epoch' AS _timestamp
        FROM (${rows}) r(k, g, v)`,
      "'-infinity'::TIMESTAMP"
    )
  const indexes = () => db.rows('SELECT index_name FROM duckdb_indexes()')
  await step("SELECT i, if(i % 2 = 0, 'x', NULL), 1 FROM range(50000) t(i)")
  for (let commit = 0; commit <= 10; commit++) await state.settle(-Infinity)
  expect(await indexes()).not.toEqual([])

  await step("VALUES (2, 'x', 2), (49999, NULL, 3), (NULL, NULL, 4), (-1, 'new', 5)")
  await step("VALUES (2, 'x', 6), (49999, NULL, 7), (NULL, NULL, 8), (-1, 'new', 9)")
  expect(runner.results).toHaveLength(4)
  expect(runner.results).toEqual(await runner.expected(select, tables))
  expect((await state.changedRows()).count).toBe(4)
  const [read] = plan.step.filter((sql) => sql.includes(`${plan.state[0]!.name} a SEMI JOIN`))
  expect((await db.rows(`EXPLAIN ANALYZE ${read}`)).join()).toContain('Index Scan')

  await step("SELECT i, 'y', 1 FROM range(50000, 55000) t(i)")
  await state.settle(-Infinity)
  expect(await indexes()).toEqual([])
})
