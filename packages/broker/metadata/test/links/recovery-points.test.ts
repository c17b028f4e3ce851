import { expect, test } from '@jest/globals'
import { TopicId } from '@gregor/base'
import { MetadataStore } from '../../src/image/metadata-store.ts'
import { recoveryPointRecords, storedRecoveryPointOf } from '../../src/links/recovery-points.ts'

test('one record updates the recovery points of hundreds of topics, and no stored time is later than the actual one', () => {
  const image = new MetadataStore()
  const topicIds = Array.from({ length: 300 }, (_, index) => TopicId(`topic-${index}`))
  const store = (timeOf: (index: number) => number, ids = topicIds): number => {
    const points = ids.map((topicId, index) => ({ topicId, partitions: 3, atMs: timeOf(index) }))
    const records = recoveryPointRecords(image, 'dr', points)
    image.replay(image.appliedIndex + 1, records)
    return records.length
  }
  const timeOf = (index: number) => storedRecoveryPointOf(image, 'dr', topicIds[index]!)?.atMs
  store(() => 1000)
  expect([store((index) => 31_000 + index), timeOf(299)]).toEqual([1, 31_000])
  expect([store((index) => (index === 7 ? 31_007 : 61_000)), timeOf(7), timeOf(8)]).toEqual([2, 31_007, 61_000])
  store(() => 0, [])
  expect(image.toRecords()).toEqual([])
})
