import { expect, test } from '@jest/globals'
import type { PartitionLog } from '@gregor/log'
import type { MetadataImage } from '@gregor/metadata'
import { compactionLimit, cutLimitOf } from '../../src/mirror/compaction-limit.ts'

test.each([
  ['copying', 0, 0],
  ['copying', -1, Infinity],
  ['stopped', 0, Infinity]
])('without a cut, a %s mirror with coordinator epoch %d is compacted up to %d', (state, coordinatorEpoch, limit) => {
  const image = { mirrors: new Map([['id', { link: 'dr', state }]]), cuts: new Map() }
  const log = {
    identity: { topicId: 'id', partition: 0 },
    mirror: { history: { isCopying: true } },
    activeProducers: () => [{ coordinatorEpoch }]
  }
  expect(cutLimitOf(image as unknown as MetadataImage, log as unknown as PartitionLog)).toBe(limit)
})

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
