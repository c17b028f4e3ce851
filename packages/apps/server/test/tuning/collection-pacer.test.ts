import { expect, test } from '@jest/globals'
import { CHECK_INTERVAL, CollectionPacer, FULL, GROWTH } from '../../src/tuning/collection-pacer.ts'

const limit = 1_000_000
const full = Math.floor(limit * FULL)
const growth = Math.floor(limit * GROWTH)

test('garbage is collected when buffers approach their limit', () => {
  const pacer = new CollectionPacer(limit)
  expect([pacer.isDue(full), pacer.isDue(full + 1)]).toEqual([false, true])
})

test('the next garbage collection is not due until buffer memory has grown enough', () => {
  const pacer = new CollectionPacer(limit)
  pacer.collected(limit)
  expect([pacer.isDue(limit + growth), pacer.isDue(limit + growth + 1)]).toEqual([false, true])
})

test('takes into account the garbage collections that V8 starts on its own', () => {
  const pacer = new CollectionPacer(limit)
  pacer.collected(limit)
  expect([pacer.isDue(full - growth), pacer.isDue(full + 1)]).toEqual([false, true])
})

test('buffer memory is measured each time a fixed fraction of the limit has been read', () => {
  const pacer = new CollectionPacer(limit)
  const interval = Math.ceil(limit * CHECK_INTERVAL)
  const reads = [interval - 2, 1, 1, interval - 1, 50 * interval, 1]
  expect(reads.map((bytes) => pacer.isCheckDue(bytes))).toEqual([false, false, true, false, true, false])
})
