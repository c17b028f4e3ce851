import { expect, test } from '@jest/globals'
import type { Row } from '../../../src/formats/write/index.ts'
import { tableOf } from '../../../src/formats/write/table.ts'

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
