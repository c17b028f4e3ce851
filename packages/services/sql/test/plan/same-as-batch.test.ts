import { afterAll, beforeAll, expect, test } from '@jest/globals'
import fc from 'fast-check'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { PlanInput } from '../../src/continuous/plan/plan.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { PlanRunner } from './harness.ts'
import { cases } from './queries.ts'
import { tables } from './tables.ts'

/** A run takes about a second for each query. The quick suite does only one run. */
const RUNS = Number(process.env['GREGOR_SQL_RUNS'] ?? 3)

/** The quick suite tests only every nth query. */
const QUERY_STEP = Number(process.env['SQL_QUERY_STEP'] ?? 1)
const chosen = cases.filter((_, index) => index % QUERY_STEP === 0)

const orNull = <T>(values: fc.Arbitrary<T>): fc.Arbitrary<T | null> => fc.option(values, { freq: 8 })
const record = fc.record({
  k: orNull(fc.nat(3)),
  g: orNull(fc.constantFrom('x', 'y', 'z')),
  v: orNull(fc.nat(5)),
  // Seconds relative to the step's clock, so that some records are late and some are far ahead.
  t: orNull(fc.oneof({ arbitrary: fc.integer({ min: -6, max: 14 }), weight: 3 }, fc.integer({ min: -40, max: 0 }))),
  tags: orNull(fc.array(fc.record({ n: fc.nat(2) }), { maxLength: 2 })),
  key: fc.nat(5),
  isTombstone: fc.nat(4).map((value) => value === 0)
})
const records = fc.array(record, { maxLength: 14, size: 'max' })
const steps = fc.array(
  fc.record({
    topics: fc.record({ a: records, b: records, c: records, d: records }),
    advance: fc.nat(9),
    next: fc.constantFrom('continue', 'commit', 'restart'),
    forgets: fc.nat(3).map((value) => value === 0)
  }),
  { minLength: 3, maxLength: RUNS > 10 ? 10 : 3, size: 'max' }
)
type Step = (typeof steps extends fc.Arbitrary<infer Steps> ? Steps : never)[number]

/** The clock starts before 1970, where timestamps are negative and so have negative remainders. */
const timeOf = (seconds: number): string => new Date((seconds - 12) * 1000).toISOString()

function recordsSql({ table }: PlanInput, all: Step['topics'][], clock: number, firstOffset: number): string {
  const rows = all
    .flatMap((topics) => topics[table.topic as 'a'])
    .map(({ key, isTombstone, t, ...values }, index) => ({
      ...(!isTombstone && { ...values, t: t === null ? null : timeOf(clock + t), _value: '{}' }),
      _key: String(key),
      _partition: 0,
      _offset: firstOffset + index,
      _timestamp: timeOf(clock + (t ?? 0))
    }))
  const columns = `${table.columns.map(({ name, type }) => `${name} ${type}`).join()}, _value VARCHAR, _key VARCHAR, _partition INT, _offset BIGINT, _timestamp TIMESTAMP`
  return `SELECT unnest(r) FROM (SELECT unnest(from_json('${JSON.stringify(rows)}', '["STRUCT(${columns})"]')) AS r)`
}

let db: DuckDatabase
beforeAll(async () => {
  db = await DuckDatabase.open()
})
afterAll(() => db.close())

test.each(chosen)('a $kind equals a batch run of its SELECT: $select', async (query) => {
  const plan = await planQuery(db, query, tables)
  // Every other run uses the version of the step that sets failing rows aside. With a single run, every other query does.
  const versions = [plan, { ...plan, step: (plan.failures ?? plan).step }]
  let runs = chosen.indexOf(query)
  // A version of a table's row that is older than the horizon is reported, and counts only for some records.
  const mayForget = plan.canForget && plan.inputs.every(({ role }) => role === 'stream')
  const property = fc.asyncProperty(steps, async (all) => {
    const runner = new PlanRunner(db, versions[runs++ % 2]!, query.kind)
    await runner.start()
    let clock = 0
    for (const [index, { topics, advance, next, forgets }] of all.entries()) {
      const preloaded = index === 0 ? all.map((step) => step.topics) : []
      const recordsOf = (input: PlanInput): string =>
        recordsSql(input, query.loadsTablesFirst && input.role === 'table' ? preloaded : [topics], clock, index * 1000)
      await runner.step(recordsOf, `'${timeOf(clock + advance)}'::TIMESTAMP`)
      clock += advance
      if (query.kind === 'view') expect(runner.results).toEqual(await runner.expected(query.select, tables))
      if (forgets && mayForget) await runner.forget(`'${timeOf(clock - 3)}'::TIMESTAMP`)
      if (next !== 'continue') await runner[next]()
    }
    await runner.step((input) => recordsSql(input, [], 0, 0), "'2000-01-01'::TIMESTAMP")
    expect(runner.results).toEqual(await runner.expected(query.select, tables))
    if (!query.drains) return
    await runner.restart()
    expect(await runner.stateRows()).toBe(0)
    if (!plan.canForget) return
    await runner.forget("'2000-01-01'::TIMESTAMP")
    await runner.commit()
    expect(await runner.savedRows()).toBe(0)
  })
  await fc.assert(property, { numRuns: RUNS, seed: 23, unbiased: true, endOnFailure: true })
})
