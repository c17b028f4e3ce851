import { expect, test } from '@jest/globals'
import { BATCH_HEADER_BYTES, buildRecordBatch, CompressionCodec, type NewBatch } from '@gregor/protocol'
import { readAcquired, UnpackBudget } from '../../src/share/acquired.ts'

const batch = (baseOffset: number, deltas: readonly number[], more: Partial<NewBatch> = {}): Buffer =>
  buildRecordBatch({
    baseOffset,
    records: deltas.map((offsetDelta) => ({ key: null, value: Buffer.from('job'), timestamp: 0, offsetDelta })),
    ...more
  })

function read(batches: readonly Buffer[], ranges: readonly (readonly [number, number, number])[]) {
  const acquired = ranges.map(([firstOffset, lastOffset, deliveryCount]) => ({
    firstOffset,
    lastOffset,
    deliveryCount
  }))
  const { records, ...rest } = readAcquired(Buffer.concat(batches), acquired, new UnpackBudget())
  return { records: records.map(({ offset, deliveryCount }) => `${offset}#${deliveryCount}`), ...rest }
}

test('returns only the acquired records of a batch, each with its delivery count', () => {
  expect(
    read(
      [batch(10, [0, 1, 2, 3, 4])],
      [
        [11, 11, 3],
        [13, 14, 1]
      ]
    )
  ).toEqual({ records: ['11#3', '13#1', '14#1'], gaps: [], unreadable: [] })
})

test('an offset is reported as a gap if its record was removed by compaction or is a transaction marker', () => {
  const batches = [batch(0, [0, 2]), batch(3, [0], { control: true, transactional: true }), batch(6, [0])]
  expect(read(batches, [[0, 6, 1]])).toEqual({ records: ['0#1', '2#1', '6#1'], gaps: [1, 3, 4, 5], unreadable: [] })
})

test('does not report the records of a corrupt batch as gaps, because gaps are discarded', () => {
  const damaged = batch(1, [0, 1, 2], { compression: CompressionCodec.GZIP }).fill(7, BATCH_HEADER_BYTES)
  expect(
    read(
      [batch(0, [0]), damaged, batch(4, [0])],
      [
        [0, 2, 1],
        [4, 4, 1]
      ]
    )
  ).toEqual({ records: ['0#1', '4#1'], gaps: [], unreadable: [1, 2] })
})

test('applies the budget to the total size of all batches', () => {
  const records = [{ key: null, value: Buffer.alloc(4000), timestamp: 0 }]
  const batches = [0, 1, 2].map((offset) => batch(offset, [], { records, compression: CompressionCodec.GZIP }))
  const budget = new UnpackBudget({ bytesMax: 10_000, headersMax: 10 })
  expect(
    readAcquired(Buffer.concat(batches), [{ firstOffset: 0, lastOffset: 2, deliveryCount: 1 }], budget)
  ).toMatchObject({ records: [{ offset: 0 }, { offset: 1 }], gaps: [], unreadable: [2] })
})
