import { expect, test } from '@jest/globals'
import { YoungPacer } from '../../src/node/young-pacer.ts'

const MIB = 1024 * 1024

/** Simulates a 4 MiB read for each buffer size (in MiB). Returns the sizes that triggered a garbage collection. */
function dueAt(sizes: readonly number[]): number[] {
  let size = 0
  const pacer = new YoungPacer(() => size * MIB)
  return sizes.filter((next) => {
    size = next
    return pacer.isDue(4 * MIB)
  })
}

test('the young generation is collected whenever reads have produced 8 MiB of garbage', () => {
  expect(dueAt([20, 24, 28, 24, 28, 32, 21])).toEqual([28, 32])
})

test('buffers that are still in use do not trigger repeated garbage collections', () => {
  expect(dueAt([20, 28, 29, 30, 35, 36])).toEqual([28, 36])
})

test('repeatedly reading into the same buffer does not trigger a garbage collection', () => {
  expect(dueAt([20, 20, 20, 20, 20])).toEqual([])
})

test('buffer memory is measured only occasionally if reads are small', () => {
  let looks = 0
  const pacer = new YoungPacer(() => looks++)
  for (let read = 0; read < 2048; read++) pacer.isDue(4096)
  expect(looks).toBe(2)
})
