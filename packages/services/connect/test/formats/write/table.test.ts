import { describe, expect, test } from '@jest/globals'
import { parseBytes, type Schema, type StructSchema, textDecimalSchema, type Value } from '@gregor/data'
import type { Row } from '../../../src/formats/write/index.ts'
import { widened } from '../../../src/formats/write/known-columns.ts'
import { tableOf, typedRow } from '../../../src/formats/write/table.ts'
import { plainJson } from '../../../src/values/plain-json.ts'

/** Each row is an object with a single key. There are `keys` distinct keys in total. */
function sparseTable(count: number, keys: number) {
  const rows = Array.from({ length: count }, (_, at): Row => ({ schema: null, value: new Map([[`k${at % keys}`, 1]]) }))
  async function* chunks() {
    yield rows
  }
  return tableOf({ schemas: [null], chunks })
}

test('converts the rows of a wide table a few at a time', async () => {
  const { schema, chunks } = await sparseTable(1000, 1000)
  const lengths: number[] = []
  for await (const chunk of chunks) lengths.push(chunk.length)
  expect(schema.fields).toHaveLength(1000)
  expect(lengths).toEqual(Array(20).fill(50))
})

test.each([
  ['too many different keys', 1001, 1001],
  ['many rows that each have few of the keys', 11_000, 1000]
])('stores whole objects as JSON if there are %s', async (_, count, keys) => {
  const { schema, chunks } = await sparseTable(count, keys)
  const rows: unknown[] = []
  for await (const chunk of chunks) rows.push(...chunk)
  expect(schema.fields.map(({ name }) => name)).toEqual(['value'])
  expect([rows.length, rows[1]]).toEqual([count, ['{"k1":1}']])
})

describe('a field whose shape changes', () => {
  const int: Schema = { type: 'int32', optional: true }
  const text: Schema = { type: 'string', optional: true }
  const list = (items: Schema): Schema => ({ type: 'array', optional: true, items })
  const struct = (a: Schema): Schema => ({ type: 'struct', optional: true, fields: [{ name: 'a', schema: a }] })
  const typed = (schema: Schema, value: Value): Row => ({ schema: struct(schema), value: [value] })
  const json = (source: string): Row => ({ schema: null, value: parseBytes(Buffer.from(source)) })

  /** Returns the rows of the last file. */
  async function lastOf(...files: Row[][]): Promise<unknown[]> {
    let known: StructSchema | undefined
    let result: unknown[] = []
    for (const rows of files) {
      async function* chunks() {
        yield rows
      }
      const table = await tableOf({ schemas: [...new Set(rows.map(({ schema }) => schema))], chunks, known })
      known = widened(known, table.schema) as StructSchema
      result = []
      for await (const chunk of table.chunks)
        result.push(...chunk.map((row) => JSON.parse(plainJson(table.schema, row))))
    }
    return result
  }

  test('moves only the values that have another shape to a sibling column', async () => {
    const rows = [typed(list(int), [1]), typed(text, '{{1},{2}}'), typed(list(int), [3])]
    const expected = [
      { a: [1], a__scalar: null },
      { a: null, a__scalar: '{{1},{2}}' },
      { a: [3], a__scalar: null }
    ]
    expect(await lastOf(rows)).toEqual(expected)
    expect(await lastOf([rows[0]!], rows)).toEqual(expected)
    expect(await lastOf([rows[0]!], [rows[1]!], rows)).toEqual(expected)
  })

  test('gives no row a default beside its own value', async () => {
    const [scalar, listed] = [typed({ ...int, default: 5 }, 1), typed(list(int), [2])]
    expect(await lastOf([scalar], [listed, scalar])).toEqual([
      { a: null, a__list: [2] },
      { a: 1, a__list: null }
    ])
    expect(await lastOf([listed, scalar])).toEqual([
      { a: [2], a__scalar: null },
      { a: null, a__scalar: 1 }
    ])
  })

  test.each([
    ['{"a":1}', '{"a":{"b":2}}', { a: null, a__struct: { b: 2 } }],
    ['{"a":[1]}', '{"a":[[2]]}', { a: null, a__list_of_list: [[2]] }],
    ['{"a":[{"b":[1]}]}', '{"a":[{"b":2}]}', { a: [{ b: null, b__scalar: 2 }] }],
    ['{"a":[1]}', '{"a":2,"a__scalar":3}', { a: null, a__scalar: 3, a__scalar__scalar: 2 }],
    ['{"a":null}', '{"a":[2]}', { a: [2] }]
  ])('from %s to %s keeps the first shape', async (first, second, expected) => {
    expect(await lastOf([json(first)], [json(second)])).toEqual([expected])
  })
})

test('names the column that cannot store a value', () => {
  const fields = [{ name: 'price', schema: textDecimalSchema({ precision: 10, scale: 2 }, true) }]
  expect(() => typedRow({ schema: { type: 'struct', optional: false, fields }, value: ['NaN'] })).toThrow(
    'The value of price does not fit its column'
  )
})
