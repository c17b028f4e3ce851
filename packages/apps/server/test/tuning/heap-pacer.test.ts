import { expect, test } from '@jest/globals'
import { HeapPacer } from '../../src/tuning/heap-pacer.ts'

test('a small heap may grow by a fixed amount, and a large heap by half', () => {
  const pacer = new HeapPacer(64)
  expect([30, 20, 84, 85].map((bytes) => pacer.isDue(bytes))).toEqual([false, false, false, true])
  pacer.collected(400)
  expect([600, 601].map((bytes) => pacer.isDue(bytes))).toEqual([false, true])
})
