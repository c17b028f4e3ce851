import { expect, test } from '@jest/globals'
import { crc32c, crc32cOfRange } from '../src/crc32c.ts'

test('crc32cOfRange matches the native checksum at every length, with or without an initial value', () => {
  const bytes = Buffer.from(Array.from({ length: 600 }, (_, index) => (index * index + 7 * index) >>> 1))
  const ends = Array.from({ length: 597 }, (_, length) => 3 + length)
  for (const before of [0, 0xfedc_ba98]) {
    const expected = ends.map((end) => crc32c(bytes.subarray(3, end), before))
    expect(ends.map((end) => crc32cOfRange(bytes, 3, end, before))).toEqual(expected)
  }
})
