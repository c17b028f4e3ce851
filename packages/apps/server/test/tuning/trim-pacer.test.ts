import { expect, test } from '@jest/globals'
import { DELAY_MS_MAX, IDLE_MS, TRIMMED_BYTES_MIN, TrimPacer } from '../../src/tuning/trim-pacer.ts'

const idleSeconds = Math.ceil(IDLE_MS / 1000)
const delaySeconds = Math.ceil(DELAY_MS_MAX / 1000)
const trimSecond = 2 * idleSeconds

/** Polls once a second, and returns the seconds at which garbage is collected. */
function collections(busySeconds: number, trimmedAt: (second: number) => number): number[] {
  const pacer = new TrimPacer()
  const seconds: number[] = []
  for (let second = 1; second <= 10 * delaySeconds; second++) {
    if (second <= busySeconds) pacer.notePoolUse()
    if (!pacer.isDue(trimmedAt(second), second * 1000)) continue
    pacer.collected()
    seconds.push(second)
  }
  return seconds
}

const oneTrim = (bytes: number) => (second: number) => (second === trimSecond ? bytes : 0)

test('an idle broker collects the dropped buffers immediately', () => {
  expect(collections(1, oneTrim(TRIMMED_BYTES_MIN))).toEqual([trimSecond])
})

test('a small trim causes no collection', () => {
  expect(collections(1, oneTrim(TRIMMED_BYTES_MIN - 1))).toEqual([])
})

test('a busy broker collects the dropped buffers once it has become idle', () => {
  const busySeconds = trimSecond + 1
  expect(collections(busySeconds, oneTrim(TRIMMED_BYTES_MIN))).toEqual([busySeconds + idleSeconds])
})

test('a broker that stays busy collects the dropped buffers after the maximum delay, even if more trims follow', () => {
  const frequentTrims = (second: number) => (second < 2 * delaySeconds ? 5 * TRIMMED_BYTES_MIN : 0)
  expect(collections(Infinity, frequentTrims)).toEqual([1 + delaySeconds, 2 + 2 * delaySeconds])
})
