import { batchesOf, buildRecordBatch } from '@gregor/protocol'
import type { ChildContext } from '@gregor/runtime/child'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { planQuery } from '../../src/continuous/plan/plan-query.ts'
import type { QueryText } from '../../src/continuous/plan/plan.ts'
import { InputPartition } from '../../src/continuous/run/input-partition.ts'
import { recordsSelect } from '../../src/continuous/run/output-rows.ts'
import { textOf } from '../../src/continuous/run/packed-rows.ts'
import { rejectedRow } from '../../src/continuous/run/rejected.ts'
import { StepError } from '../../src/continuous/run/step-error.ts'
import { Stepper } from '../../src/continuous/run/stepper.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'
import { table } from '../plan/tables.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const context = { clock: { wallMs: () => 0 } } as ChildContext
const tables = new Map([table('a', { k: 'VARCHAR', v: 'INTEGER', s: 'VARCHAR' })])

async function start(select: string, options: Partial<QueryText> = {}) {
  const { kind = 'view' } = options
  const plan = await planQuery(db, { ...options, kind, select }, tables)
  const open = () => new Stepper(context, db, { plan, select: recordsSelect(plan, kind), rowBytesMax: 100 })
  let stepper = open()
  await stepper.createTables()
  const view = new Map<string, unknown>()
  let offset = 0
  const feed = async (values: readonly { k: string; v?: number; s?: string }[], watermarkMs = -Infinity) => {
    const records = values.map((row) => ({
      key: Buffer.from(row.k),
      value: Buffer.from(JSON.stringify(row)),
      headers: [],
      timestamp: 0
    }))
    const bytes = buildRecordBatch({ records, baseOffset: offset })
    const partition = new InputPartition(plan.inputs[0]!, { partition: 0, topicId: '', offset })
    const fetch = {
      records: { bytes, batches: [...batchesOf(bytes)] },
      nextOffset: (offset += values.length),
      highWatermark: 0
    }
    partition.accept({ ...fetch, startedAtMs: 0, isCutShort: false })
    const outcome = await stepper.run([partition.peek(Infinity)], -Infinity, () => watermarkMs)
    outcome.rows.forEach(({ key, value }) => {
      const id = key === null ? String(view.size) : textOf(key)
      if (value === null) view.delete(id)
      else view.set(id, (JSON.parse(textOf(value)) as { r: unknown }).r)
    })
    return outcome
  }
  return {
    feed,
    restart: () => void (stepper = open()),
    seen: () => ({ rows: Object.fromEntries(view), ...stepper.missingRows })
  }
}

test.each([
  'SELECT k, 12 // sum(v) AS r FROM a GROUP BY k',
  'SELECT k, 12 // sum(v) AS r FROM a GROUP BY k HAVING 12 // sum(v) <> 0',
  "SELECT k, CASE WHEN sum(v) = 0 THEN error('secret ' || k) ELSE 12 // sum(v) END AS r FROM a GROUP BY k",
  'SELECT k, max(12 // n) AS r FROM (SELECT k, s, sum(v) AS n FROM a GROUP BY ALL) GROUP BY k',
  'SELECT k, 12 // n AS r FROM (SELECT k, sum(v) AS n FROM a GROUP BY k) QUALIFY row_number() OVER (PARTITION BY k ORDER BY 12 // n) = 1',
  'SELECT k, 12 // sum(v) AS r, window_end FROM tumble(a, _timestamp, INTERVAL 1 DAY) GROUP BY ALL'
])('a row of %s is absent while it cannot be computed', async (select) => {
  const { feed, restart, seen } = await start(select, { key: 'k' })
  await feed([
    { k: 'x', v: 2 },
    { k: 'y', v: 3 }
  ])
  await feed([
    { k: 'x', v: -2 },
    { k: 'y', v: 1 },
    { k: 'z', v: 0 }
  ])
  const error = expect.stringMatching(/^[\w ]+ Error in .*12 \/\/ /)
  expect(seen()).toEqual({ rows: { y: 3 }, failedRows: 2, failedRowError: error })
  expect(seen().failedRowError).not.toMatch(/secret [xz]/)
  restart()
  await feed([
    { k: 'x', v: 6 },
    { k: 'z', v: 0 }
  ])
  expect(seen()).toEqual({ rows: { x: 2, y: 3 }, failedRows: 1, failedRowError: error })
  await feed([{ k: 'z', v: 1 }])
  expect(seen()).toEqual({ rows: { x: 2, y: 3, z: 12 }, failedRows: 0, failedRowError: null })
})

test('joined rows that fail are counted by their records, although the view merges them', async () => {
  const { feed, seen } = await start(
    'SELECT k, sum(DISTINCT 12 // (n * length(k))) AS r FROM a JOIN (SELECT k, sum(v) AS n FROM a GROUP BY k) USING (k) GROUP BY k'
  )
  for (const v of [0, 0]) await feed([{ k: 'x', v }])
  expect(seen()).toMatchObject({ rows: {}, failedRows: 2 })
  await feed([{ k: 'x', v: 4 }])
  expect(seen()).toEqual({ rows: { x: 3 }, failedRows: 0, failedRowError: null })
})

test('a row that a condition protects has not failed, and a bad record is still to blame', async () => {
  const { feed, seen } = await start(
    'SELECT k, 12 // (sum(s::INTEGER) - 1) // count(v) AS r FROM a GROUP BY k HAVING count(v) > 0'
  )
  await feed([
    { k: 'x', s: '2' },
    { k: 'y', s: '1', v: 1 }
  ])
  expect(seen()).toMatchObject({ rows: {}, failedRows: 1 })
  await expect(feed([{ k: 'y', s: 'no' }])).rejects.toMatchObject({ blame: 'expression' })
})

test('a row that is too large is absent until it shrinks', async () => {
  const { feed, restart, seen } = await start("SELECT k, repeat('x', sum(v)::INTEGER) AS r FROM a GROUP BY k")
  await feed([{ k: 'x', v: 1 }])
  for (const v of [100, 100]) await feed([{ k: 'x', v }])
  expect(seen()).toEqual({ rows: {}, failedRows: 1, failedRowError: expect.stringContaining('max.message.bytes') })
  restart()
  await feed([{ k: 'x', v: -199 }])
  expect(seen()).toEqual({ rows: { x: 'xx' }, failedRows: 0, failedRowError: null })
})

test('a stream rejects the closed windows that fail, and writes the others', async () => {
  const select =
    "SELECT k, repeat('x', (200 // sum(v))::INTEGER) AS r FROM tumble(a, _timestamp, INTERVAL 1 SECOND) GROUP BY k, window_end"
  const { feed, seen } = await start(select, { kind: 'stream' })
  const { failedRows = [] } = await feed(
    [
      { k: 'x', v: 0 },
      { k: 'y', v: 100 },
      { k: 'z', v: 1 }
    ],
    1000
  )
  expect(seen().rows).toEqual({ 0: 'xx' })
  const rejected = failedRows
    .map((row) => rejectedRow(row, { timestamp: 0, bytesMax: 1000 }))
    .map(({ key, value, headers }) => [
      key && textOf(key),
      JSON.parse(textOf(value!)) as unknown,
      ...headers!.map((header) => textOf(header.value!))
    ])
  expect(rejected).toEqual([
    [
      '["x","1970-01-01T00:00:01Z"]',
      { k: 'x', window_end: '1970-01-01T00:00:01Z', 'sum(v)': 0 },
      'expression',
      expect.stringMatching(/by zero/i)
    ],
    [null, { k: 'z', r: 'x'.repeat(200) }, 'too-large', expect.stringContaining('max.message.bytes')]
  ])
})

test('a view follows a row whose chosen key changes, and stops if two rows have the same key', async () => {
  const { feed, seen } = await start('SELECT s, v AS r FROM latest(a)', { key: 'S' })
  await feed([
    { k: 'x', s: 'one', v: 1 },
    { k: 'y', s: 'two', v: 2 }
  ])
  await feed([
    { k: 'x', s: 'two', v: 1 },
    { k: 'y', s: 'three', v: 2 }
  ])
  expect(seen().rows).toEqual({ two: 1, three: 2 })
  const error = await feed([{ k: 'z', s: 'two', v: 3 }]).catch((thrown: unknown) => thrown)
  await db.run('ROLLBACK')
  expect(error).not.toBeInstanceOf(StepError)
  expect(error).toMatchObject({ message: expect.stringMatching(/^Two rows of the view .* key \(s\)/) })
})
