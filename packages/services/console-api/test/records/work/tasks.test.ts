import { err, ok, type Result } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import type { FoundSchema } from '../../../src/records/work/schema-decoder.ts'
import { runTask, type Task } from '../../../src/records/work/tasks.ts'
import { batchOf, sliceOf } from '../support.ts'

const schemas = new Map<number, Result<FoundSchema, string>>([
  [1, ok({ id: 1, source: { type: 'AVRO', text: '["null","string"]', references: [] } })],
  [
    2,
    ok({
      id: 2,
      source: { type: 'PROTOBUF', text: 'syntax = "proto3"; message A {} message B { string b = 1; }', references: [] }
    })
  ],
  [42, err('id 42 is not in the registry')]
])
const sifting = { kind: 'sift', order: 'oldest', rowsMax: 10, filter: { search: '', scope: 'all' } } as const
const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex')

function run(values: readonly Buffer[], task: Partial<Task> = {}) {
  const slice = sliceOf(...values.map((value, offset) => batchOf([{ offset, value }])))
  return runTask({
    job: { kind: 'open' },
    slice,
    schemas,
    readAs: { key: 'auto', value: 'auto' },
    batchBytesMax: 1 << 20,
    ...task
  })
}

describe('opening a record', () => {
  test.each([
    ['00 00000001 02 02 61', { format: 'Avro', text: '"a"' }, { schemaId: 1, text: '"a"' }],
    ['00 00000002 02 02 0a 01 61', { format: 'Protobuf', text: '{\n  "b": "a"\n}' }, { schemaId: 2, message: 'B' }],
    [
      '00 00000001 09',
      { format: 'hex', note: expect.stringContaining('does not match the Avro of id 1') },
      { encoding: 'hex' }
    ],
    ['00 0000002a', { format: 'hex', note: 'id 42 is not in the registry' }, { text: '00 00 00 00 2a' }]
  ])('shows %s as %j', async (digits, value, draft) => {
    expect((await run([hex(digits)])).result).toMatchObject(ok({ value, draft: { value: draft } }))
  })

  test("shows the payload of Kafka Connect's JSON, and keeps the whole envelope in the form", async () => {
    const text = '{"schema":{"type":"int32","optional":false,"name":"io.debezium.time.Date"},"payload":1}'
    expect((await run([Buffer.from(text)])).result).toMatchObject(
      ok({ value: { format: 'Connect JSON', text: '"1970-01-02"' }, draft: { value: { encoding: 'text', text } } })
    )
  })

  test('takes the schema id from a header and keeps that header in the form', async () => {
    const headers = [{ key: '__value_schema_id', value: hex('00 00000001') }]
    const { result } = await run([hex('')], {
      slice: sliceOf(batchOf([{ offset: 0, value: hex('02 02 61'), headers }]))
    })
    expect(result).toMatchObject(
      ok({
        value: { text: '"a"' },
        headerCount: 1,
        draft: { value: { prefix: '' }, headers: [{ key: '__value_schema_id' }] }
      })
    )
  })

  test('the form gets the complete data, even if some of it is lost when the record is displayed as text', async () => {
    const { result } = await run([hex('61 ff')], { readAs: { key: 'text', value: 'text' } })
    expect(result).toMatchObject(
      ok({ value: { text: 'a\ufffd' }, draft: { key: { isNull: true }, value: { text: '61 ff' } } })
    )
  })

  test('truncates the text to 256 KiB and the row to 300 characters', async () => {
    const values = [Buffer.alloc(300_000, 'x')]
    expect((await run(values)).result).toMatchObject(
      ok({ value: { isCut: true, text: 'x'.repeat(256 << 10) }, draft: null })
    )
    expect((await run(values, { job: sifting })).result).toMatchObject(
      ok({ rows: [{ value: { text: 'x'.repeat(300) } }] })
    )
  })
})

test('a header name that is not UTF-8 keeps its bytes when the record is resent, and the record cannot be loaded into the form', async () => {
  const headers = [{ key: '\ufffd', rawKey: hex('ff'), value: null }]
  const slice = sliceOf(batchOf([{ offset: 0, headers }]))
  expect((await run([hex('')], { slice, job: { kind: 'copy' } })).result).toMatchObject(ok({ headers }))
  expect((await run([hex('')], { slice })).result).toMatchObject(ok({ draft: null }))
})

describe('filtering a slice', () => {
  test('requests the most frequent unknown schemas first', async () => {
    const { wanted } = await run(['0000000007', '0000000008', '0000000008', '0000000000'].map(hex), { job: sifting })
    expect(wanted).toEqual([{ id: 8 }, { id: 7 }])
  })

  test('skips and reports a batch that is too large', async () => {
    const { result } = await run([Buffer.alloc(2000), hex('61')], { job: sifting, batchBytesMax: 1000 })
    expect(result).toMatchObject(
      ok({
        notes: [expect.stringContaining('Offsets 0 to 0 of partition 0 were skipped')],
        edge: 1,
        coverage: { skipped: 1 }
      })
    )
  })

  test('a very long batch is read in parts when the newest records are requested first', async () => {
    const slice = sliceOf(batchOf([{ offset: 0 }, { offset: 59_999 }]))
    const { result } = await run([hex('')], { slice, job: { ...sifting, order: 'newest' } })
    expect(result).toMatchObject(ok({ rows: [{ offset: '59999' }], edge: 10_000 }))
  })
})
