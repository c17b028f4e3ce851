import { expect, test } from '@jest/globals'
import { compactionLimit } from '../../src/mirror/compaction-limit.ts'

test('compaction stays before the transactions that were open at the cut', () => {
  let cut = 10
  const limit = compactionLimit(() => cut)
  expect(limit(10, 7)).toBe(7)
  // The transaction from offset 7 is committed beyond the cut.
  expect(limit(20, 20)).toBe(7)
  cut = 15
  expect(limit(30, 25)).toBe(7)
  cut = 22
  expect(limit(40, 40)).toBe(20)
  cut = Infinity
  expect(limit(50, 45)).toBe(45)
})
