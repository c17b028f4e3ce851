import { expect, test } from '@jest/globals'
import { buildRecordBatch, firstTimestampFrom, readBatchHeader } from '../../src/index.ts'

/** Looks up a timestamp in a batch that spans offsets 0 to 9, where compaction has kept only the first few records. */
function timestampAt(offset: number, timestamps: readonly number[]): number | undefined {
  const bytes = buildRecordBatch({ records: timestamps.map((timestamp) => ({ key: null, value: null, timestamp })) })
  return firstTimestampFrom(bytes, { ...readBatchHeader(bytes), lastOffset: 9 }, offset)
}

test('returns the timestamp of the record at the offset', () => {
  expect(timestampAt(1, [1000, 5000, 9000])).toBe(5000)
})

test.each([[[1000, 1001]], [[1000, 9000]]])(
  'finds no record at offsets that compaction has removed from the end of a batch with the timestamps %j',
  (timestamps) => {
    expect([2, 9, 10].map((offset) => timestampAt(offset, timestamps))).toEqual([undefined, undefined, undefined])
  }
)
