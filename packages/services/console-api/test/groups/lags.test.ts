import { expect, test } from '@jest/globals'
import { lagSummary, type PartitionLag } from '@gregor/admin/groups'
import { groupFacts } from '../../src/groups/facts.ts'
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
  expect(groupRow({ id: 'g', state: 'Empty', type: 'classic', ...total })).toMatchObject({
    lag: '0',
    bound: 'unknown',
    isPartial: true
  })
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
  const times = new RecordTimes({ idOf: () => topicId, isCompacted: () => false, nowMs: () => 0 })
  const [record, marker] = [behind('a', 5), behind('a', 1)]
  times.set(record, 1000)
  times.set(marker, Infinity)
  expect(times.get(marker)).toBe(Infinity)
  expect([record, marker].map((lag) => times.get({ ...lag, endOffset: 101 }))).toEqual([1000, undefined])
  topicId = 'second'
  expect(times.get(record)).toBeUndefined()
})

test('the health checks distinguish between definite lag, possible lag and unmeasured partitions', () => {
  const partitions = [
    { ...behind('stuck', 5, 600), committedOffset: null, countedFrom: 95 },
    { ...behind('unplaced', 100, 9000), committedOffset: null, countedFrom: 0, isUpperBound: true },
    { ...behind('dropped', null), isUnsubscribed: true },
    { ...behind('marker', 1, 0), expired: 1 },
    behind('leaderless', null)
  ]
  expect(groupFacts({ id: 'g', state: 'Stable', partitions })).toMatchObject({
    lag: 6,
    lagSeconds: 600,
    isUncommitted: true,
    unmeasured: 1,
    expired: 0,
    unplaced: { lag: 100, worst: { topic: 'unplaced' }, isBeyondEnd: false }
  })
})

test('a cached timestamp is read again only if compaction may have removed its record', () => {
  let nowMs = 0
  const times = new RecordTimes({ idOf: (topic) => topic, isCompacted: (topic) => topic === 'a', nowMs: () => nowMs })
  const lags = [behind('a', 5), behind('b', 5)]
  for (const lag of lags) times.set(lag, 1000)
  expect(lags.map((lag) => times.isStale(lag))).toEqual([false, false])
  nowMs = 15_000
  expect(lags.map((lag) => [times.isStale(lag), times.get(lag)])).toEqual([
    [true, 1000],
    [false, 1000]
  ])
})
