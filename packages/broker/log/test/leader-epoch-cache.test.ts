import { describe, expect, test } from '@jest/globals'
import { LeaderEpochCache } from '../src/leader-epoch-cache.ts'
import { at, epoch } from './support/logs.ts'

const cacheOf = (...entries: readonly (readonly [number, number])[]): LeaderEpochCache =>
  new LeaderEpochCache(entries.map(([number, startOffset]) => ({ epoch: epoch(number), startOffset: at(startOffset) })))

const entriesOf = (cache: LeaderEpochCache): [number, number][] =>
  cache.entries.map(({ epoch: number, startOffset }) => [number, startOffset])

describe('the epoch cache', () => {
  test('keeps the first offset of each epoch', () => {
    const cache = cacheOf([0, 0], [2, 10])
    expect(cache.assign(epoch(2), at(15))).toBe(false)
    expect(cache.assign(epoch(5), at(20))).toBe(true)
    expect(entriesOf(cache)).toEqual([
      [0, 0],
      [2, 10],
      [5, 20]
    ])
    expect(cache.latestEpoch).toBe(5)
  })

  test('replaces an empty epoch when the next epoch starts at the same offset', () => {
    const cache = cacheOf([1, 0], [3, 10])
    cache.assign(epoch(4), at(10))
    expect(entriesOf(cache)).toEqual([
      [1, 0],
      [4, 10]
    ])
  })

  test('drops entries that conflict with a new entry, so that epochs and offsets keep increasing', () => {
    const cache = cacheOf([1, 0], [3, 10], [5, 20])
    cache.assign(epoch(4), at(5))
    expect(entriesOf(cache)).toEqual([
      [1, 0],
      [4, 5]
    ])
  })

  test.each([
    [0, undefined],
    [1, [1, 10]],
    [2, [1, 10]],
    [3, [3, 20]],
    [4, [3, 20]],
    [5, [5, 33]],
    [9, [5, 33]]
  ])('for epoch %i, returns the epoch and end offset %j', (asked, expected) => {
    const end = cacheOf([1, 4], [3, 10], [5, 20]).endOffsetForEpoch(epoch(asked), at(33))
    expect(end === undefined ? undefined : [end.epoch, end.endOffset]).toEqual(expected)
  })

  test.each([
    [-1, [1, 4]],
    [0, [1, 4]],
    [1, [3, 10]],
    [4, [5, 20]],
    [5, undefined]
  ])('returns the epoch after %i as %j', (asked, expected) => {
    const next = cacheOf([1, 4], [3, 10], [5, 20]).nextEpoch(epoch(asked))
    expect(next === undefined ? undefined : [next.epoch, next.startOffset]).toEqual(expected)
  })

  test.each([
    [3, -1],
    [4, 1],
    [9, 1],
    [10, 3],
    [99, 5]
  ])('maps offset %i to epoch %i', (offset, expected) => {
    expect(cacheOf([1, 4], [3, 10], [5, 20]).epochForOffset(at(offset))).toBe(expected)
  })

  test('drops epochs that start at or after the truncation offset', () => {
    const cache = cacheOf([1, 4], [3, 10], [5, 20])
    expect(cache.truncateFromEnd(at(21))).toBe(false)
    expect(cache.truncateFromEnd(at(10))).toBe(true)
    expect(entriesOf(cache)).toEqual([[1, 4]])
  })

  test('starts with the epoch of the first remaining record after the log start offset advances', () => {
    const cache = cacheOf([1, 4], [3, 10], [5, 20])
    expect(cache.truncateFromStart(at(4))).toBe(false)
    expect(cache.truncateFromStart(at(15))).toBe(true)
    expect(entriesOf(cache)).toEqual([
      [3, 15],
      [5, 20]
    ])
  })
})
