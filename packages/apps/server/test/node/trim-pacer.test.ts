import { expect, test } from '@jest/globals'
import { TrimPacer } from '../../src/node/trim-pacer.ts'

const MEBIBYTE = 1024 * 1024

/** Polls once a second for an hour, and returns the seconds at which garbage is collected. */
function collections(busySeconds: number, trimmedAt: (second: number) => number): number[] {
  const pacer = new TrimPacer()
  const seconds: number[] = []
  for (let second = 1; second <= 3600; second++) {
    if (second <= busySeconds) pacer.notePoolUse()
    if (!pacer.isDue(trimmedAt(second), second * 1000)) continue
    pacer.collected()
    seconds.push(second)
  }
  return seconds
}

const oneTrim = (bytes: number) => (second: number) => (second === 20 ? bytes : 0)

test('an idle broker collects the dropped buffers immediately', () => {
  expect(collections(5, oneTrim(8 * MEBIBYTE))).toEqual([20])
})

test('a trim of less than 8 MiB causes no collection', () => {
  expect(collections(5, oneTrim(8 * MEBIBYTE - 1))).toEqual([])
})

test('a busy broker collects the dropped buffers ten seconds after its traffic has stopped', () => {
  expect(collections(100, oneTrim(8 * MEBIBYTE))).toEqual([110])
})

test('a broker that stays busy collects the dropped buffers after five minutes, even if more trims follow', () => {
  const frequentTrims = (second: number) => (second % 20 === 0 && second < 600 ? 40 * MEBIBYTE : 0)
  expect(collections(Infinity, frequentTrims)).toEqual([320, 640])
})
