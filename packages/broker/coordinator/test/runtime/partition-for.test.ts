import { describe, expect, test } from '@jest/globals'
import { partitionFor } from '../../src/runtime/partition-for.ts'

describe('with 50 partitions', () => {
  // The expected values were computed with Kafka 4.3.1's Utils.abs and with a bit mask. test/interop/placement.test.ts
  // checks many more keys.
  test.each([
    ['', 0, 0],
    ['hello', 22, 22],
    ['test-group', 12, 12],
    ['Größe ☃', 18, 18],
    ['😀-readers', 28, 28],
    ['my-group', 12, 36],
    ['orders-consumer', 40, 8],
    // The hash of this string is Integer.MIN_VALUE.
    ['polygenelubricants', 0, 0]
  ])('%j maps to partition %i in Kafka, and to partition %i with the masked hash', (key, kafka, masked) => {
    expect(partitionFor(key, 50, 'kafka')).toBe(kafka)
    expect(partitionFor(key, 50, 'masked')).toBe(masked)
  })
})
