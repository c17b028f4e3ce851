import { expect, test } from '@jest/globals'
import { chunksOf, countLeading, entryOf } from '../src/collections.ts'

test('entryOf creates a value only for a key that has none', () => {
  const counts = new Map([['a', 0]])
  expect([entryOf(counts, 'a', () => 1), entryOf(counts, 'b', () => 2)]).toEqual([0, 2])
  expect(Object.fromEntries(counts)).toEqual({ a: 0, b: 2 })
})

test('only the last chunk is short, and none is empty', () => {
  expect(chunksOf([1, 2, 3, 4, 5], 2)).toEqual([[1, 2], [3, 4], [5]])
  expect(chunksOf([1, 2], 2)).toEqual([[1, 2]])
  expect(chunksOf([], 2)).toEqual([])
})

test('countLeading finds every boundary in lists of every small length', () => {
  for (let length = 0; length <= 9; length++) {
    const items = Array.from({ length }, (_, index) => index)
    for (let bound = 0; bound <= length; bound++) expect(countLeading(items, (item) => item < bound)).toBe(bound)
  }
})
