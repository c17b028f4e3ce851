import { expect, test } from '@jest/globals'
import { murmur2, partitionOfKey } from '../../src/producer/partitioner.ts'

/** The expected values come from Kafka's own murmur2 tests. */
test.each([
  ['21', -973932308],
  ['foobar', -790332482],
  ['a-little-bit-long-string', -985981536],
  ['a-little-bit-longer-string', -1486304829],
  ['lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8', -58897971],
  ['abc', 479470107]
])('murmur2 of %s is %d', (text, hash) => {
  expect(murmur2(Buffer.from(text))).toBe(hash)
})

test('maps a negative hash to a valid partition', () => {
  expect(partitionOfKey(Buffer.from('21'), 7)).toBe((-973932308 & 0x7fffffff) % 7)
})
