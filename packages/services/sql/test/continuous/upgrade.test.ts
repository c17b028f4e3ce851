import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { ok } from '@gregor/base'
import { framePayload } from '@gregor/data'
import type { ChildContext } from '@gregor/runtime/child'
import type { SchemaSource } from '@gregor/schemas'
import { compileCodec } from '@gregor/schemas/engine'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import { savedState } from '../../src/continuous/run/checkpoint.ts'
import { withInference } from '../../src/continuous/upgrade/inference.ts'
import { movesOf } from '../../src/continuous/upgrade/mapping.ts'
import { inArrivalOrder } from '../../src/continuous/upgrade/migrate.ts'
import { migrationOf } from '../../src/continuous/upgrade/needs.ts'
import { rekeyingSelect } from '../../src/continuous/upgrade/record-keys.ts'
import { printsDifferently } from '../../src/continuous/upgrade/schemas.ts'
import { upgradedTable } from '../../src/continuous/upgrade/tables.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { PlanRunner } from '../plan/harness.ts'
import { table, tables } from '../plan/tables.ts'
import { load, parsed } from '../tables/load.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const record = (fields: Record<string, unknown>): SchemaSource => ({
  type: 'AVRO',
  text: JSON.stringify({
    type: 'record',
    name: 'R',
    fields: Object.entries(fields).map(([name, type]) => ({ name, type }))
  }),
  references: []
})
const message = (fields: string): SchemaSource => ({
  type: 'PROTOBUF',
  text: `syntax = "proto3"; message M { ${fields} }`,
  references: []
})
const debeziumTime = { type: 'long', 'connect.name': 'io.debezium.time.Timestamp' }

/** Reads a record of the last schema with the columns that release 0.3.0 stored. */
async function read(columns: Record<string, string>, schemas: readonly SchemaSource[], json: string) {
  const call = async (method: string, input: unknown) =>
    method === 'sql.schemas'
      ? ok({ key: null, versions: schemas.flatMap((_, index) => [index + 1, `guid ${index}`]) })
      : ok(ok(schemas[(input as { tag: { id: number } }).tag.id - 1]))
  const reader = { select: 'FROM t', positions: [] }
  const upgraded = await upgradedTable({ call } as unknown as ChildContext, table('t', columns)[1], reader)
  const codec = compileCodec(schemas.at(-1)!)
  const payload = codec.ok ? codec.value.encode(json) : codec
  if (!payload.ok) throw new Error(payload.error.message)
  const value = framePayload(schemas.length, payload.value)
  return parsed(await load(db, upgraded.table, [value], { schemas }))
}

test('Avro columns keep their types, although a new query would get others', async () => {
  const schema = record({ at: debeziumTime, exact: { type: 'long', logicalType: 'timestamp-nanos' } })
  expect(await read({ at: 'BIGINT', exact: 'TIMESTAMP' }, [schema], '{"at":1000,"exact":1000000001}')).toEqual([
    { at: 1000, exact: '1970-01-01T00:00:01Z', _error: null }
  ])
})

test('a Protobuf column follows a field that was renamed before the upgrade', async () => {
  const schemas = [message('int32 amount = 1;'), message('int32 cents = 1;')]
  expect(await read({ amount: 'INTEGER' }, schemas, '{"cents":5}')).toEqual([{ amount: 5, _error: null }])
})

test('a schema that lost a column before the upgrade stops the query', async () => {
  const schemas = [record({ id: 'int', amount: 'int' }), record({ id: 'int' })]
  await expect(read({ id: 'INTEGER', amount: 'INTEGER' }, schemas, '{"id":1}')).rejects.toThrow('has no field amount')
})

test('only the logical types of Kafka Connect change the JSON text of a record', async () => {
  const schemas = [
    record({ id: 'long', at: { type: 'long', logicalType: 'timestamp-millis' } }),
    message('int64 id = 1; string name = 2;'),
    record({ at: ['null', debeziumTime] })
  ]
  expect(await Promise.all(schemas.map(printsDifferently))).toEqual([false, false, true])
})

test('sampled columns keep their types and become able to widen', () => {
  const [, stored] = table('t', {
    n: 'BIGINT',
    x: 'DOUBLE',
    at: 'TIMESTAMP',
    any: 'JSON',
    items: 'STRUCT("name" VARCHAR, "isNew" BOOLEAN)[]',
    counts: 'MAP(VARCHAR, BIGINT)'
  })
  expect(withInference(stored)).toMatchObject({ columns: stored.columns, inferred: { profile: { kind: 'object' } } })
})

test.each([
  ['SELECT g, sum(v) FROM a GROUP BY ALL', undefined],
  ['SELECT g, sum(v) FROM c GROUP BY ALL', undefined],
  ['SELECT window_start, count(DISTINCT v) FROM tumble(a, t, INTERVAL 1 HOUR) GROUP BY ALL', undefined],
  ['SELECT tags, sum(v) FROM a GROUP BY ALL', 'the same key'],
  ['SELECT _key, sum(v) FROM b GROUP BY ALL', 'the keys of b']
])('with the same layout, the reason to migrate %s is %s', async (select, reason) => {
  const plan = await planQuery(db, { kind: 'view', select }, tables)
  const inputs = Array.from(tables.values(), (one) => ({ table: one, hasNewKeyText: one.topic === 'b' }))
  const saved = {
    version: 1,
    partitions: [],
    watermarkMs: null,
    rejectedRecords: 0,
    ...savedState(plan.state, [])
  } as const
  expect(migrationOf('view', plan, inputs, saved)?.reason).toEqual(reason && expect.stringContaining(reason))
})

test('last() by arrival keeps the rows of a window, and the name of its column', async () => {
  const select = 'SELECT window_start, last(v) FROM tumble(a, t, INTERVAL 1 MINUTE) GROUP BY ALL'
  const planOf = (text: string) => planQuery(db, { kind: 'stream', select: text }, tables)
  const { state, output } = await planOf(await inArrivalOrder(db, select))
  expect(state.map(({ name }) => name)).toEqual(['state_0_window_rows'])
  expect(output.columns).toEqual((await planOf(select)).output.columns)
})

/** The deleted keys are those that release 0.3.0 printed for these rows. */
test.each([
  ['to_hours(v)', '', ['24:00:00', '25:00:00'], ['1 day', '1 day 01:00:00']],
  ['12345678901234567 + v * 0.01', '', ['12345678901234568.0'], ['12345678901234567.24', '12345678901234567.25']],
  [`if(v = 24, '"1"', '1')::JSON`, '', [], ['"1"', '1']],
  [
    'to_hours(v)',
    ', window_start',
    ['["24:00:00","1970-01-01T00:00:00Z"]', '["25:00:00","1970-01-01T00:00:00Z"]'],
    ['["1 day","1970-01-01T00:00:00Z"]', '["1 day 01:00:00","1970-01-01T00:00:00Z"]']
  ]
])(
  'a converted view with the key %s%s writes its rows again, and deletes their earlier keys',
  async (key, more, deleted, written) => {
    const select = `SELECT ${key} AS x${more}, count(*) AS n FROM tumble(a, t, INTERVAL 1 HOUR) GROUP BY ALL`
    const plan = await planQuery(db, { kind: 'view', select, emitsAll: true }, tables)
    const runner = new PlanRunner(db, plan, 'view')
    await runner.start()
    const records = `SELECT v, TIMESTAMP 'epoch' AS t, t AS _timestamp, 0 AS _partition, v AS _offset FROM range(24, 26) r(v)`
    await runner.step(() => records, "TIMESTAMP 'epoch'")
    const rows = await db.rows<[string, string | null]>(rekeyingSelect(plan))
    const keysOf = (isDeleted: boolean) =>
      rows.flatMap(([text, value]) => ((value === null) === isDeleted ? [text] : [])).sort()
    expect([keysOf(true), keysOf(false)]).toEqual([deleted, written.toSorted()])
  }
)

// Release 0.3.0 kept the versions of a view's as-of join as a stream still keeps them.
test.each([
  ['view', 'right_rows'],
  ['stream', 'versions']
] as const)('the saved versions of an as-of join have a place in a %s', async (kind, purpose) => {
  const joined = 'SELECT a.g, b.v FROM a ASOF JOIN b ON a.g = b.g AND a.t >= b.t'
  const select = kind === 'view' ? `SELECT g, sum(v) FROM (${joined}) GROUP BY ALL` : joined
  const earlier = await planQuery(db, { kind: 'stream', select: joined }, tables)
  const saved = [{ ...savedState(earlier.state, []).state[0]!, rows: 1 }]
  const moves = movesOf({ kind, select }, await planQuery(db, { kind, select }, tables), saved)
  expect(moves.ok ? moves.value.map(({ to }) => to?.name.replace(/^state_\d+_/, '')) : moves.error).toEqual([purpose])
})
