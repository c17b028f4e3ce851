import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { BulkWrites } from '../../src/io/bulk-writes.ts'

const MEBIBYTE = 1024 * 1024

beforeEach(() => void jest.useFakeTimers({ now: 0 }))
afterEach(() => void jest.useRealTimers())

test.each([
  [[60, 60, 60], []],
  [
    [100, 100, 100],
    ['on at 150', 'off at 3250']
  ],
  [
    [100, 10, 10],
    ['on at 150', 'off at 1250']
  ],
  [
    [100, 0, 200],
    ['on at 150', 'off at 1250', 'on at 2070', 'off at 3250']
  ]
])('writes of %j MiB in consecutive seconds switch the setting %j', (mebibytes, expected) => {
  const changes: string[] = []
  const writes = new BulkWrites(() => {
    changes.push(`on at ${Date.now()}`)
    return () => changes.push(`off at ${Date.now()}`)
  })
  for (const count of [...mebibytes, 0]) {
    for (let step = 0; step < 100; step++) {
      if (count > 0) writes.add((count * MEBIBYTE) / 100)
      jest.advanceTimersByTime(10)
    }
  }
  expect(changes).toEqual(expected)
  expect(jest.getTimerCount()).toBe(0)
})
