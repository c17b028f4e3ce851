import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { LeftOutRecords } from '../../src/continuous/rebuild/left-out.ts'
import { isRebuilt } from '../../src/continuous/replay/ledger.ts'
import type { Portion } from '../../src/continuous/run/input-partition.ts'
import { recordsSelect } from '../../src/continuous/run/output-rows.ts'
import { Stepper } from '../../src/continuous/run/stepper.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { table } from '../plan/tables.ts'
import { contextOf, sliceOf } from '../tables/query-rig.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const place = { topic: 't', partition: 0 }

test('a rejected record stays out of the rebuilt state, so that its row is written once afterwards', async () => {
  const select = 'SELECT DISTINCT v FROM t'
  const plan = await planQuery(db, { kind: 'stream', select }, new Map([table('t', { v: 'BIGINT' })]))
  const stepper = new Stepper(contextOf(), db, { plan, select: recordsSelect(plan, 'stream'), rowBytesMax: Infinity })
  await stepper.createTables()
  const step = async (...values: unknown[]) => {
    const slices = values.map((v, offset) => ({
      ...sliceOf({ value: JSON.stringify({ v }), offset }),
      endOffset: offset + 1
    }))
    const portion = { partition: { input: plan.inputs[0], place }, slices } as unknown as Portion
    const { rejections } = await stepper.run([portion], -Infinity, () => -Infinity)
    expect(rejections).toEqual([])
    return (await db.rows<[bigint]>(`SELECT v FROM (${plan.output.select}) ORDER BY v`)).map(([v]) => Number(v))
  }
  const leftOut = new LeftOutRecords(plan)
  for (const [offset, cause, timestamp] of [
    [1, 'expression', 1000],
    // Release 0.3.0 did not copy the timestamp.
    [2, 'expression', undefined],
    // This record was in an earlier topic of the same name.
    [3, 'expression', 999],
    [4, 'rebuild', 1000],
    [5, 'unreadable', 1000]
  ] as const)
    leftOut.add({ origin: { ...place, offset }, cause, timestamp })
  stepper.leftOutOf = (portion) => leftOut.offsetsIn(portion)
  expect(await step(0, 1, 2, 3, 4, 'five')).toEqual([0, 3, 4])
  stepper.leftOutOf = () => []
  expect(await step(0, 1, 2, 3, 4)).toEqual([1, 2])
  expect(await step(1, 2)).toEqual([])
})

test.each([
  [true, 'expression', false],
  [true, 'rebuild', true],
  [undefined, 'expression', true]
])(
  'after a build with leavesOut %s, whether the state has a record with the cause %s',
  (leavesOut, cause, expected) => {
    const ledger = { rejectedRecords: 1, rebuiltRanges: [{ ...place, from: 0, to: 5, rejected: [], leavesOut }] }
    expect(isRebuilt(ledger, { origin: { ...place, offset: 1 }, cause })).toBe(expected)
  }
)
