import { expect, test } from '@jest/globals'
import { rawBatches } from '../../../src/runtime/sink/batches.ts'

const fetched = (partition: number, count: number, bytes: number) => {
  const value = Buffer.alloc(bytes)
  const records = Array.from({ length: count }, (_, offset) => ({
    offset,
    timestamp: 0,
    key: null,
    value,
    headers: []
  }))
  // A transaction marker follows the records.
  return { place: { topic: 'orders', partition }, records, nextOffset: count + 1 }
}

test('rawBatches limits records and bytes, and reports the end offsets of each batch', () => {
  const batches = [...rawBatches([fetched(0, 3000, 1), fetched(1, 3, 1 << 20)])]
  expect(
    batches.map(({ origins, ends }) => [origins.length, ends.map(({ partition, offset }) => `${partition}@${offset}`)])
  ).toEqual([
    [2000, ['0@2000']],
    [1002, ['0@3001', '1@2']],
    [1, ['1@4']]
  ])
})
