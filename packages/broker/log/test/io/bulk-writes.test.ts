import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { BULK_BYTES_PER_PERIOD, BulkWrites, PERIOD_MS } from '../../src/io/bulk-writes.ts'

beforeEach(() => void jest.useFakeTimers({ now: 0 }))
afterEach(() => void jest.useRealTimers())

test.each([
  [[0.99, 0.99, 0.99], []],
  [
    [1, 1, 1],
    ['on at 0', 'off at 4']
  ],
  [
    [1.5, 0.2, 0.2],
    ['on at 0', 'off at 2']
  ],
  [
    [1.5, 0, 0, 3],
    ['on at 0', 'off at 2', 'on at 3', 'off at 5']
  ]
])('writes of %j times the bulk volume in consecutive periods switch the setting %j', (volumes, expected) => {
  const changes: string[] = []
  const writes = new BulkWrites(() => {
    changes.push(`on at ${Date.now() / PERIOD_MS}`)
    return () => changes.push(`off at ${Date.now() / PERIOD_MS}`)
  })
  for (const volume of [...volumes, 0]) {
    if (volume > 0) for (let part = 0; part < 4; part++) writes.add((volume * BULK_BYTES_PER_PERIOD) / 4)
    jest.advanceTimersByTime(PERIOD_MS)
  }
  expect(changes).toEqual(expected)
  expect(jest.getTimerCount()).toBe(0)
})
