import { expect, test } from '@jest/globals'
import { CHECK_INTERVAL_BYTES, GROWTH_BYTES, YoungPacer } from '../../src/tuning/young-pacer.ts'

/** Takes buffer sizes as multiples of `GROWTH_BYTES`, and returns those that triggered a garbage collection. */
function dueAt(sizes: readonly number[]): number[] {
  let size = 0
  const pacer = new YoungPacer(() => size * GROWTH_BYTES)
  return sizes.filter((next) => {
    size = next
    return pacer.isDue(CHECK_INTERVAL_BYTES)
  })
}

test('the young generation is collected whenever reads have produced enough garbage', () => {
  expect(dueAt([2, 2.5, 3, 2.5, 3, 3.5, 2.1])).toEqual([3, 3.5])
})

test('buffers that are still in use do not trigger repeated garbage collections', () => {
  expect(dueAt([2, 3, 3.1, 3.2, 3.9, 4])).toEqual([3, 4])
})

test('repeatedly reading into the same buffer does not trigger a garbage collection', () => {
  expect(dueAt([2, 2, 2, 2, 2])).toEqual([])
})

test('buffer memory is measured only occasionally if reads are small', () => {
  let looks = 0
  const pacer = new YoungPacer(() => looks++)
  for (let read = 0; read < 2048; read++) pacer.isDue(CHECK_INTERVAL_BYTES / 1024)
  expect(looks).toBe(2)
})
