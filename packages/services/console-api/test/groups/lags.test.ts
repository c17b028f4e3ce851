import { expect, test } from '@jest/globals'
import { lagSummary, type PartitionLag } from '@gregor/admin/groups'
import { groupRow, lateFirst } from '../../src/groups/lag-total.ts'
import { readersByTopic } from '../../src/groups/lags.ts'
import { RecordTimes } from '../../src/groups/record-times.ts'

function behind(topic: string, lag: number | null, lagSeconds: number | null = null): PartitionLag {
  return { topic, partition: 0, committedOffset: 100 - (lag ?? 0), endOffset: 100, stableOffset: 100, lag, lagSeconds }
}

test('an unknown lag is never reported as up to date', () => {
  expect(lagSummary([behind('a', null)])).toMatchObject({ lag: null, lagSeconds: null, worst: null })
  expect(lagSummary([behind('a', 0, 0), behind('b', 5)])).toMatchObject({ lag: 5, lagSeconds: null })
  const total = lagSummary([behind('a', 0, 0), behind('b', null)])
  expect(groupRow({ id: 'g', state: 'Empty', type: 'classic', ...total })).toMatchObject({ lag: '0', isPartial: true })
})

test("the list of a topic's consumer groups shows each group's lag in that topic only", () => {
  const readers = readersByTopic([
    { id: 'billing', partitions: [behind('orders', 1, 1), behind('refunds', 50, 900)] },
    { id: 'search', partitions: [behind('orders', 7, 30)] }
  ])
  expect(readers.get('orders')).toMatchObject([
    { group: 'search', lag: 7 },
    { group: 'billing', lag: 1, lagSeconds: 1 }
  ])
})

test('only groups that are at least a minute behind move to the top of the list', () => {
  const groups = [behind('a', 1, 1), behind('b', 9, 59), behind('c', 1, 60), behind('d', 1, 600)]
  expect(groups.sort(lateFirst).map(({ topic }) => topic)).toEqual(['d', 'c', 'a', 'b'])
})

test('a cached timestamp expires when its topic is recreated, and a cache entry for "no record" expires when the log grows', () => {
  let topicId = 'first'
  const times = new RecordTimes(() => topicId)
  const [record, marker] = [behind('a', 5), behind('a', 1)]
  times.set(record, 1000)
  times.set(marker, Infinity)
  expect(times.get(marker)).toBe(Infinity)
  expect([record, marker].map((lag) => times.get({ ...lag, endOffset: 101 }))).toEqual([1000, undefined])
  topicId = 'second'
  expect(times.get(record)).toBeUndefined()
})
