import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { inserting } from '../../src/continuous/plan/lookups.ts'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { StateTable } from '../../src/continuous/plan/plan.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { PlanRunner } from './harness.ts'
import { tables } from './tables.ts'

let db: DuckDatabase
beforeAll(async () => {
  db = await DuckDatabase.open()
})
afterAll(() => db.close())

/** A record whose `g` is null is a tombstone. Its key is `k`. */
type Row = readonly [topic: string, k: number, second: number | null, g: string | null]

async function start(select: string) {
  const plan = await planQuery(db, { kind: 'view', select }, tables)
  const runner = new PlanRunner(db, plan, 'view')
  await runner.start()
  let offset = 0
  const step = async (...rows: Row[]): Promise<unknown[]> => {
    const values = rows.map(
      ([topic, k, second, g]) => `('${topic}', ${k}, ${second}, ${g === null ? 'NULL' : `'${g}'`}, ${offset++})`
    )
    await runner.step(
      ({ table }) => `SELECT k::BIGINT AS k, g::VARCHAR AS g, epoch_ms(s * 1000) AS t, epoch_ms(0) AS _timestamp,
        k::VARCHAR AS _key, g::VARCHAR AS _value, 0 AS _partition, _offset
        FROM (VALUES ${values.join()}) v(topic, k, s, g, _offset) WHERE topic = '${table.topic}'`,
      'epoch_ms(100000)'
    )
    await runner.commit()
    return runner.results.map((row) => JSON.parse(row) as unknown)
  }
  const tableOf = (purpose: string) => plan.state.find(({ name }) => name.endsWith(`_${purpose}`))!
  return { step, runner, plan, tableOf }
}

const revenue = 'SELECT c.g, sum(a.g::INT) AS total FROM a JOIN c USING (k) GROUP BY ALL'

test('a late, a renamed and a deleted table row move the earlier records', async () => {
  const { step } = await start(revenue)
  expect(await step(['a', 1, 0, '10'], ['a', 2, 0, '5'], ['c', 2, 0, 'south'])).toEqual([['south', 5]])
  expect(await step(['c', 1, 0, 'south'])).toEqual([['south', 15]])
  expect(await step(['c', 1, 0, 'north'], ['a', 1, 0, '1'], ['c', 2, 0, null])).toEqual([['north', 11]])
})

test('the state of an aggregate over a join with a table does not grow with the number of records', async () => {
  const { step, runner, plan } = await start(
    `SELECT c.g, a.t::DATE AS day, avg(a.g::INT) AS mean, any_value(c.k) AS k
    FROM a JOIN c ON c._key = left(a.g, 1) GROUP BY ALL`
  )
  await step(['c', 1, 0, 'north'], ['a', 0, 0, '100'])
  const rows = await runner.stateRows()
  expect(await step(['a', 1, 1, '110'], ['a', 2, 2, '150'])).toEqual([['north', '1970-01-01', 120, 1]])
  expect(await runner.stateRows()).toBe(rows)
  expect(plan.state.filter(({ aging }) => aging)).toEqual([])
})

test('new rows and exact subtractions do not read the retained rows', async () => {
  const { step, tableOf } = await start(
    `SELECT b.g, count(*) AS n, sum(a.g::DOUBLE) AS total, max(a.g) AS top
    FROM a LEFT JOIN b ON a.k = b.k AND b.t BETWEEN a.t AND a.t + INTERVAL 1 SECOND GROUP BY ALL`
  )
  await step(['a', 1, 1, '9.5'], ['a', 2, 50, '0.1'])
  // A step that computed the group from its rows would now miss the first one.
  await db.run(`DELETE FROM disk_${tableOf('left_rows').name} WHERE __c0 = 1`)
  expect(await step(['b', 2, 50, 'sent'], ['a', 3, 60, '1'])).toEqual([
    ['sent', 1, 0.1, '0.1'],
    [null, 2, 10.5, '9.5']
  ])
})

test.each(['4e9', '1e30', 'inf', 'nan'])('a sum of doubles keeps no trace of %s once it is gone', async (value) => {
  const { step } = await start('SELECT sum(g::DOUBLE)::VARCHAR AS total FROM c')
  await step(['c', 1, 0, '0.1'], ['c', 2, 0, value])
  expect(await step(['c', 2, 0, null])).toEqual([['0.1']])
  expect(await step(['c', 1, 0, null])).toEqual([[null]])
})

test('a late or corrected version joins the rows of its time again', async () => {
  const { step } = await start('SELECT c.g, count(*) AS n FROM a ASOF LEFT JOIN history(c) c USING (k, t) GROUP BY ALL')
  await step(['c', 1, 3, 'first'], ['c', 1, 8, 'third'], ['a', 1, 5, ''], ['a', 1, 7, ''], ['a', 1, 9, ''])
  await step(['c', 1, 6, 'wrong'])
  expect(await step(['c', 1, 6, 'second'], ['a', 1, 4, ''], ['a', 1, null, ''])).toEqual([
    ['first', 2],
    ['second', 1],
    ['third', 1],
    [null, 1]
  ])
})

test('a join of two streams with a bound can forget its old rows, and keeps what they added', async () => {
  const { step, runner, plan, tableOf } = await start(
    'SELECT count(*) AS n, count(b.g) AS matched FROM a LEFT JOIN b ON b.t BETWEEN a.t AND a.t + INTERVAL 5 SECONDS'
  )
  expect(plan.canForget).toBe(true)
  await step(['a', 1, 1, ''], ['b', 1, 2, ''], ['a', 1, 16, ''])
  await runner.forget('epoch_ms(20000)')
  expect(await step(['b', 1, 20, ''])).toEqual([[2, 2]])
  expect(await db.rows(`SELECT count(*)::INT FROM disk_${tableOf('left_rows').name}`)).toEqual([[1]])
})

test.each([
  ['a LEFT JOIN b', 2],
  ['a SEMI JOIN b', 1],
  ['b FULL JOIN a', 2]
])('in %s, a row does not count as unmatched once its first match is old', async (join, rows) => {
  const { step, runner, plan } = await start(
    `SELECT count(*) AS n FROM ${join} ON b.t BETWEEN a.t AND a.t + INTERVAL 30 SECONDS`
  )
  expect(plan.canForget).toBe(true)
  await step(['a', 1, 1, ''], ['b', 1, 2, ''])
  await runner.forget('epoch_ms(20000)')
  expect(await step(['b', 1, 25, ''])).toEqual([[rows]])
})

test('sessions that are named by their start can be joined and grouped again', async () => {
  const { step } = await start(
    `SELECT k, window_start, c.g, sum(n) AS n FROM (SELECT k, window_start, count(*) AS n
    FROM session(a, t, INTERVAL 3 SECONDS, k) GROUP BY ALL) JOIN c USING (k) GROUP BY ALL`
  )
  await step(['c', 1, 0, 'north'], ['a', 1, 1, ''], ['a', 1, 5, ''])
  expect(await step(['a', 1, 3, ''])).toEqual([[1, '1970-01-01 00:00:01', 'north', 3]])
})

test('a constant that is also a group can be an argument that must be constant', async () => {
  const { step } = await start('SELECT 1 AS version, round(sum(g::DECIMAL(4, 2)), 1) AS total FROM a GROUP BY 1')
  expect(await step(['a', 1, 0, '1.25'], ['a', 1, 0, '1.01'])).toEqual([[1, 2.3]])
})

const insert = (table: StateTable, values: string) =>
  db.run(inserting(table, `(FROM (VALUES ${values}) v(${table.columns.map(({ name }) => name).join()}))`))

test('totals that were saved without their rows stay a part of their groups', async () => {
  const { step, tableOf } = await start(
    'SELECT c.g, sum(a.g::INT) AS total, max(a.g) AS top, count(DISTINCT a.g) AS n FROM a JOIN c USING (k) GROUP BY ALL'
  )
  await insert(tableOf('carried_groups'), "('north', 100, '7', 2)")
  await insert(tableOf('carried_distinct'), "('north', '7', true), ('north', '3', true)")
  expect(await step(['c', 1, 0, 'north'], ['a', 1, 0, '7'], ['a', 1, 0, '9'])).toEqual([['north', 116, '9', 3]])
  expect(await step(['c', 1, 0, 'south'])).toEqual([
    ['north', 100, '7', 2],
    ['south', 16, '9', 2]
  ])
})

test('top rows that were saved without the other rows keep competing', async () => {
  const { step, tableOf } = await start('SELECT DISTINCT ON (c.g) c.g, a.k FROM a JOIN c USING (k) ORDER BY a.k DESC')
  await insert(tableOf('carried_top'), "('north', 1, 5, 0)")
  expect(await step(['c', 9, 0, 'north'], ['c', 2, 0, 'north'], ['a', 9, 0, ''], ['a', 2, 0, ''])).toEqual([
    ['north', 9]
  ])
  expect(await step(['c', 9, 0, null])).toEqual([['north', 5]])
})

test('a group of a table that was saved with its results alone is computed again when it changes', async () => {
  const { step, tableOf } = await start('SELECT g, avg(k) AS mean FROM c GROUP BY g')
  await step(['c', 1, 0, 'x'], ['c', 2, 0, 'x'])
  const { name, columns } = tableOf('results')
  const cleared = columns.filter(({ isOptional }) => isOptional).map((column) => `${column.name} = NULL`)
  await db.run(`UPDATE ${name} SET ${cleared.join(', ')}`)
  expect(await step(['c', 6, 0, 'x'])).toEqual([['x', 3]])
})
