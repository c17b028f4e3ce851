import { type PartitionLag, positionText } from '@gregor/cli/commands/groups/lag'
import { expect, test } from '@jest/globals'
import { readingOrder } from '../../src/groups/lag-seconds.ts'
import { groupRow, lagTotal } from '../../src/groups/lag-total.ts'
import { readersByTopic } from '../../src/groups/lags.ts'

function behind(topic: string, lag: number | null, lagSeconds: number | null = null): PartitionLag {
  return { topic, partition: 0, committedOffset: 100 - (lag ?? 0), endOffset: 100, stableOffset: 100, lag, lagSeconds }
}

test('records add up, and the partition with the oldest unread record is the worst', () => {
  expect(lagTotal([behind('a', 90, 2), behind('b', 1, 60), behind('c', 0, 0)])).toMatchObject({
    lag: 91,
    lagSeconds: 60,
    worst: { topic: 'b' }
  })
})

test('what is unknown never counts as up to date', () => {
  expect(lagTotal([behind('a', null)])).toMatchObject({ lag: null, lagSeconds: null, worst: null })
  expect(lagTotal([behind('a', 0, 0), behind('b', 5)])).toMatchObject({ lag: 5, lagSeconds: null })
  const total = lagTotal([behind('a', 0, 0), behind('b', null)])
  expect(groupRow({ id: 'g', state: 'Empty', type: 'classic', ...total })).toMatchObject({ lag: '0', isPartial: true })
})

test('each group gets a read before any gets two, and a shared position is read once', () => {
  const wide = [behind('a', 70), behind('b', 90), behind('c', 80)]
  expect(readingOrder([wide, [behind('d', 1)], [behind('b', 90)]]).map(positionText)).toEqual([
    'b-0@10',
    'd-0@99',
    'c-0@20',
    'a-0@30'
  ])
})

test('the readers of a topic have only their lag in that topic', () => {
  const readers = readersByTopic([
    { id: 'billing', partitions: [behind('orders', 1, 1), behind('refunds', 50, 900)] },
    { id: 'search', partitions: [behind('orders', 7, 30)] }
  ])
  expect(readers.get('orders')).toMatchObject([
    { group: 'search', lag: 7 },
    { group: 'billing', lag: 1, lagSeconds: 1 }
  ])
})
