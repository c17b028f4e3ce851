import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { partitionOfKey } from '@gregor/client'
import { type CompareOptions, compareView } from '../../src/continuous/compare/compare.ts'
import type { PartitionPiece } from '../../src/continuous/compare/held-records.ts'
import { rowMatcher } from '../../src/continuous/compare/same-row.ts'
import { DuckDatabase } from '../../src/io/duckdb.ts'

let db: DuckDatabase
beforeAll(async () => void (db = await DuckDatabase.open()))
afterAll(() => db.close())

const columns = [
  { name: 'n', type: 'BIGINT' },
  { name: 'x', type: 'DOUBLE' }
]
const bytes = (text: string): Buffer => Buffer.from(text, 'latin1')
const text = (value: Uint8Array | null): string | null => value && Buffer.from(value).toString('latin1')

const piece = (partition: number, ...records: [key: string, value: string | null, timestamp?: number][]) => ({
  partition,
  records: records.map(([key, value, timestamp = 1], offset) => ({
    offset,
    timestamp,
    key: bytes(key),
    value: value === null ? null : bytes(value)
  }))
})

async function compare(rows: string, held: CompareOptions['held'], output: object = {}) {
  await db.run(`CREATE OR REPLACE TABLE wanted AS FROM (${rows}) t(key, value)`)
  const written: unknown[] = []
  let calls = 0
  const differences = await compareView(db, {
    view: { select: 'SELECT sum(x)', output: { topicId: '', columns, key: [], partitions: 1, ...output } },
    wanted: 'wanted',
    held,
    purpose: 'write',
    async correct(corrections) {
      calls++
      for (const { partition, key, value } of corrections) written.push([partition, text(key), text(value)])
    }
  })
  return { ...differences, written, calls }
}

test('only missing, changed and extra rows are written', async () => {
  const held = piece(0, ['a', '0'], ['a', '1'], ['b', '0'], ['c', '3'], ['c', null], ['\xFF', '4'], ['e', null])
  const result = await compare("VALUES ('a', '1'), ('b', '2'), ('c', '3')", [held])
  expect(result).toMatchObject({ rows: 3, missing: 1, changed: 1, extra: 1 })
  expect(new Set(result.written)).toEqual(
    new Set([
      [0, 'b', '2'],
      [0, 'c', '3'],
      [0, '\xFF', null]
    ])
  )
  expect(result.examples).toContainEqual({ kind: 'changed', partition: 0, key: 'b', wanted: '2', actual: '0' })
})

test('a record in the wrong partition is deleted, and the row that it hid is written again', async () => {
  const home = partitionOfKey(bytes('a'), 2)
  const withStray = (value: string | null, timestamp: number) =>
    compare("VALUES ('a', '1')", [piece(home, ['a', '1', 5]), piece(1 - home, ['a', value, timestamp])], {
      partitions: 2
    })
  const written = [
    [1 - home, 'a', null],
    [home, 'a', '1']
  ]
  expect(await withStray('9', 1)).toMatchObject({ extra: 1, changed: 0, written })
  expect(await withStray(null, 6)).toMatchObject({ extra: 1, changed: 0, written })
  expect(await withStray(null, 4)).toMatchObject({ extra: 0, written: [] })
})

test('a value must have the schema id of the view', async () => {
  const held = piece(0, ['a', '\0\0\0\0\x071'], ['b', '2'])
  const { written } = await compare("VALUES ('a', '1'), ('b', '2')", [held], { schemaId: 7 })
  expect(written).toEqual([[0, 'b', '\0\0\0\0\x072']])
})

test('two wanted rows with one key are an error', async () => {
  await expect(compare("VALUES ('a', '1'), ('a', '2')", [])).rejects.toThrow('Two rows of the view have the same value')
})

test('where the order of the input decides, any value of the query is right, but a foreign one is not', async () => {
  const row = (n: number, x: number): string => JSON.stringify({ n, x })
  const table = (x: number): string => `SELECT unnest(['a', 'b', 'c', 'd', 'e']) AS key, '${row(1, x)}' AS value`
  await db.run(`CREATE OR REPLACE TABLE wanted AS ${table(1)}; CREATE OR REPLACE TABLE reversed AS ${table(2)}`)
  const differences = await compareView(db, {
    view: { select: 'SELECT any_value(x)', output: { topicId: '', columns, key: [], partitions: 1 } },
    wanted: 'wanted',
    alternative: 'reversed',
    held: [
      piece(0, ['a', row(1, 2)], ['b', row(1, 3)], ['c', row(2, 1)]),
      {
        partition: 0,
        isForeign: true,
        records: piece(0, ['', ''], ['', ''], ['', ''], ['d', row(1, 3)], ['e', null]).records.slice(3)
      }
    ],
    purpose: 'check'
  })
  expect(differences).toMatchObject({ undecided: 1, changed: 2, missing: 1, extra: 0, foreign: 2 })
  expect(differences.examples.map(({ key }) => key).sort()).toEqual(['c', 'd', 'e'])
})

test('a long topic is folded while it is read, and the corrections come in pages', async () => {
  function* versions(): Generator<PartitionPiece> {
    for (let round = 0; round < 5; round++) {
      const value = round === 4 ? null : bytes(String(round).repeat(1000))
      const records = Array.from({ length: round === 4 ? 100 : 10_000 }, (_, index) => ({
        offset: round * 10_000 + index,
        timestamp: 1,
        key: bytes(String(index)),
        value
      }))
      yield { partition: 0, records }
    }
  }
  const result = await compare(
    'SELECT i::VARCHAR, repeat((2 + i % 2)::VARCHAR, 1000) FROM range(10000) t(i)',
    versions()
  )
  expect(result).toMatchObject({ rows: 10_000, missing: 100, changed: 4950, extra: 0 })
  expect(result.calls).toBeGreaterThan(1)
})

test.each([
  ['sum(x)', '{"n":1,"x":0.6}', '{"n":1,"x":0.6000000000000001}', true, true],
  ['sum(x)', '{"n":1,"x":0.0}', '{"n":1,"x":5.5e-17}', false, true],
  ['sum(x)', '{"n":1,"x":1234567.89}', '{"n":1,"x":1234567.9}', false, false],
  ['sum(x)', '{"n":1,"x":1e15}', '{"n":1,"x":1000000000000001.0}', false, false],
  ['sum(x)', '{"n":9007199254740993,"x":1}', '{"n":9007199254740992,"x":1}', false, false],
  ['sum(x)', '{"n":1,"x":0.6}', '{"n":1,"x":"0.6"}', false, false],
  ['max(x)', '{"n":1,"x":0.6}', '{"n":1,"x":0.6000000000000001}', false, false],
  ['round(x)', '{"n":1,"x":-0.0}', '{"n":1,"x":0.0}', false, true],
  ['round(x)', '{"n":1,"x":-0.5}', '{"n":1,"x":0.5}', false, false],
  ['max(x)', '{"n":1.50}', '{"n":1.5}', false, true],
  ['max(x)', '{"n":null,"x":{"a":1,"b":null}}', '{"x":{"a":1}}', false, true],
  ['max(x)', '{"n":1,"x":null}', '{"x":null}', false, false],
  ['max(x)', '{"n":100}', '{"n":1}', false, false]
])('with %s, %s and %s are the same for a write: %s, and for a check: %s', (select, wanted, actual, ...expected) => {
  const purposes = ['write', 'check'] as const
  expect(purposes.map((purpose) => rowMatcher(select, columns, purpose)(wanted, actual))).toEqual(expected)
})
