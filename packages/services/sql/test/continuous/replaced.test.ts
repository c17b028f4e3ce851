import { expect, test } from '@jest/globals'
import { buildRecordBatch, readBatchHeader } from '@gregor/protocol'
import type { PlanInput } from '../../src/continuous/plan/plan.ts'
import { counting, type Ledger } from '../../src/continuous/replay/ledger.ts'
import { ReplacedRows } from '../../src/continuous/replay/replaced.ts'
import { Settler } from '../../src/continuous/replay/settler.ts'
import type { Portion } from '../../src/continuous/run/input-partition.ts'

type Record = readonly [key: string | null, value: string | null]
const table = { role: 'table', table: { topic: 't' } }

/** Returns a function that runs a step, in which the records with the value `bad` are rejected. */
function viewOver(...inputs: object[]) {
  const settler = new Settler(new ReplacedRows({ inputs: inputs as PlanInput[] }))
  let [ledger, baseOffset]: [Ledger, number] = [{ rejectedRecords: 0 }, 0]
  return (...all: Record[]): Ledger => {
    const bytesOf = (text: string | null) => (text === null ? null : Buffer.from(text))
    const records = all.map(([key, value]) => ({ key: bytesOf(key), value: bytesOf(value), timestamp: 0 }))
    const bytes = buildRecordBatch({ baseOffset, records })
    const slice = { records: { bytes, batches: [readBatchHeader(bytes)], fromOffset: baseOffset }, endOffset: Infinity }
    const partition = { place: { topic: 't', partition: 0 }, input: inputs[0] }
    const portion = { partition, slices: [slice] } as unknown as Portion
    const rejections = all.flatMap(([, value], index) =>
      value === 'bad' ? { portion, offset: baseOffset + index, cause: 'unreadable' as const, message: '' } : []
    )
    baseOffset += all.length
    const causes = rejections.map(({ cause }) => cause)
    return (ledger = settler.after({ portions: [portion], rejections }, counting(ledger, causes)))
  }
}

test('a rejected row counts until a later record of its key is accepted', () => {
  const step = viewOver(table)
  expect(step(['a', 'good'], ['a', 'bad'], ['b', 'bad'], ['a', 'bad'], ['c', 'good']).rejectedRecords).toBe(3)
  expect(step(['a', 'good'], ['d', 'bad'], ['d', 'good'])).toEqual({
    rejectedRecords: 1,
    rejectedByCause: { unreadable: 1 },
    replaced: ['offset 1 of t-0', 'offset 3 of t-0', 'offset 6 of t-0']
  })
  expect(step(['b', null])).toEqual({ rejectedRecords: 0, rejectedByCause: {} })
  expect(step([null, 'bad'], [null, 'good']).rejectedRecords).toBe(1)
})

test.each([
  ['the versions of an ASOF JOIN', [{ ...table, readsVersions: true }]],
  ['a table that is also read as a stream', [table, { ...table, role: 'stream' }]]
])('a rejected record of %s is still missing', (_, inputs) => {
  expect(viewOver(...inputs)(['a', 'bad'], ['a', 'good']).rejectedRecords).toBe(1)
})

test.each(['"__debezium_unavailable_value"', '"X19kZWJleml1bV91bmF2YWlsYWJsZV92YWx1ZQ=="', '[95, 95, 100, 101]'])(
  'an update that leaves out a value as %s does not replace a rejected one',
  (placeholder) => {
    const step = viewOver({ ...table, table: { topic: 't', envelope: 'debezium' } })
    expect(step(['a', 'bad'], ['a', `{"after":{"text":${placeholder}}}`]).rejectedRecords).toBe(1)
    expect(step(['a', '{"after":{"text":"whole"}}']).rejectedRecords).toBe(0)
  }
)

test('more corrections than a checkpoint can list are settled when the last one arrives', () => {
  const step = viewOver(table)
  const rows = (value: string) => Array.from({ length: 1500 }, (_, key): Record => [String(key), value])
  step(['last', 'bad'], ...rows('bad'))
  expect(step(...rows('good')).replaced).toBeUndefined()
  expect(step(['last', 'good']).rejectedRecords).toBe(0)
})
