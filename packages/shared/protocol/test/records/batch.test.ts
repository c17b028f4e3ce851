import { describe, expect, test } from '@jest/globals'
import {
  baseOffsetOf,
  batchesOf,
  crcOfBatches,
  hasLogAppendTime,
  hasValidCrc,
  hasWholeBatch,
  lastOffsetOf,
  leaderEpochOf,
  maxTimestampOf,
  attributesOf,
  setBaseOffset,
  setLeaderEpoch,
  setLogAppendTime
} from '../../src/records/batch.ts'
import { crc32c } from '../../src/crc32c.ts'
import { buildRecordBatch } from '../../src/records/build.ts'

const batchAt = (baseOffset: number, count = 2): Buffer =>
  buildRecordBatch({
    baseOffset,
    records: Array.from({ length: count }, (_value, index) => ({
      key: null,
      value: Buffer.from(`value ${index}`),
      timestamp: 1_700_000_000_000 + index
    }))
  })

describe('a batch in a buffer', () => {
  test('still has a valid CRC after its base offset and leader epoch are changed in place', () => {
    const buffer = Buffer.concat([batchAt(0), batchAt(0)])
    const second = batchAt(0).length
    const before = Buffer.from(buffer)
    setBaseOffset(buffer, second, 2 ** 45 + 1)
    setLeaderEpoch(buffer, second, 12)
    expect(baseOffsetOf(buffer, second)).toBe(2 ** 45 + 1)
    expect(lastOffsetOf(buffer, second)).toBe(2 ** 45 + 2)
    expect(leaderEpochOf(buffer, second)).toBe(12)
    expect(hasValidCrc(buffer, second)).toBe(true)
    expect(buffer.subarray(0, second)).toEqual(before.subarray(0, second))
    expect(buffer.subarray(second + 16)).toEqual(before.subarray(second + 16))
  })

  test('can be stamped with the append time, which updates its CRC', () => {
    const buffer = batchAt(0)
    setLogAppendTime(buffer, 0, 1_800_000_000_123)
    expect(maxTimestampOf(buffer)).toBe(1_800_000_000_123)
    expect(hasLogAppendTime(attributesOf(buffer))).toBe(true)
    expect(hasValidCrc(buffer)).toBe(true)
  })

  test('fails its CRC check if any byte that the CRC covers is changed', () => {
    const buffer = batchAt(0)
    for (let at = 17; at < buffer.length; at++) {
      buffer[at]! ^= 1
      expect(hasValidCrc(buffer)).toBe(false)
      buffer[at]! ^= 1
    }
    expect(hasValidCrc(buffer)).toBe(true)
  })
})

describe('iterating over batches', () => {
  test('yields their headers in order and stops before a truncated batch', () => {
    const whole = Buffer.concat([batchAt(0), batchAt(2, 1), batchAt(3)])
    const offsets = (records: Buffer): number[] => [...batchesOf(records)].map(({ baseOffset }) => baseOffset)
    expect(offsets(whole)).toEqual([0, 2, 3])
    expect(offsets(whole.subarray(0, -1))).toEqual([0, 2])
    expect(offsets(whole.subarray(0, 30))).toEqual([])
  })

  test.each([0, 48, -1, -2147483648, 2147483647])('stops at a batch whose length is %i', (length) => {
    const buffer = batchAt(0)
    buffer.writeInt32BE(length, 8)
    expect(hasWholeBatch(buffer, 0)).toBe(false)
    expect([...batchesOf(buffer)]).toEqual([])
  })
})

test('a combined checksum can be derived from the stored CRCs of batches of any size', () => {
  const batchOf = (valueBytes: number): Buffer =>
    buildRecordBatch({ records: [{ key: null, value: Buffer.alloc(valueBytes, valueBytes), timestamp: 0 }] })
  const sizes = [0, 5000, 1, 4027, 4028, 70_000, 1_000_000, 3]
  for (let count = 0; count <= sizes.length; count++) {
    const batches = Buffer.concat(sizes.slice(0, count).map(batchOf))
    expect(crcOfBatches(batches)).toBe(crc32c(batches))
    expect(crcOfBatches(batches, 0xfedc_ba98)).toBe(crc32c(batches, 0xfedc_ba98))
  }
})
