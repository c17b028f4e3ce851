import { expect, test } from '@jest/globals'
import { Progress } from '../../src/tables/progress.ts'

const endingAt = (end: number, highWatermark = end) => ({ start: 0, end, highWatermark })

function loaded(): Progress {
  const progress = new Progress()
  progress.grow(2)
  for (const partition of [0, 1]) progress.checked(partition, endingAt(0), 100)
  return progress
}

test('a partition is current once its position reaches an end offset that is recent enough', () => {
  const progress = loaded()
  expect(progress.needsCheck(150)).toBe(true)
  for (const partition of [0, 1]) progress.checked(partition, endingAt(10), 200)
  progress.advance(0, 10)
  progress.advance(1, 9)
  expect([progress.needsCheck(150), progress.lag, progress.snapshot(150).covers(0)]).toEqual([false, 1, false])
  progress.advance(1, 10)
  expect([progress.snapshot(200).covers(undefined), progress.snapshot(201).covers(0)]).toEqual([true, false])
})

test('a table that is slower than its producers still finishes loading', () => {
  const progress = new Progress()
  progress.grow(1)
  for (let second = 1; second <= 100; second++) progress.checked(0, endingAt(1000 + second), second * 1000)
  expect(progress.isLoading).toBe(true)
  progress.advance(0, 1001)
  expect([progress.isLoading, progress.lag, progress.snapshot(95_000).covers(0)]).toEqual([false, 99, false])
})

test('an offline partition blocks lookups of its own keys and of missing keys, but not of keys in other partitions', () => {
  const progress = loaded()
  progress.checked(0, endingAt(0), 200)
  progress.checked(1, undefined, 200)
  const { covers } = progress.snapshot(150)
  expect([covers(0), covers(1), covers(undefined)]).toEqual([true, false, false])
  expect([progress.unreachable, progress.isStalled(150), progress.isStalled(100)]).toEqual([[1], true, false])
})

test('an offset behind an open transaction is pending only while its partition has a leader', () => {
  const progress = loaded()
  progress.checked(1, endingAt(3, 5), 200)
  progress.advance(1, 3)
  expect([2, 3, 4, 5].map(progress.snapshot(200).pendingAt)).toEqual([undefined, 1, 1, undefined])
  progress.checked(1, undefined, 300)
  expect(progress.snapshot(300).pendingAt(3)).toBeUndefined()
})
