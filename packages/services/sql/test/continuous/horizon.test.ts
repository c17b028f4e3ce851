import { expect, test } from '@jest/globals'
import { type Checkpoint, horizonOf } from '../../src/continuous/run/checkpoint.ts'
import { type Horizon, horizonAt, needsMark, withMark } from '../../src/continuous/run/horizon.ts'

const RETENTION_MS = 1600
const START_MS = 1_000_000

/** Every 100 ms, the query has reached the next of these times. */
function after(timesMs: readonly number[]): Horizon {
  let horizon = horizonOf(undefined)
  for (const [index, timeMs] of timesMs.entries()) horizon = withMark(horizon, START_MS + 100 * index, timeMs)
  return horizon
}
const timeAt = (horizon: Horizon, elapsedMs: number) => horizonAt(horizon, START_MS + elapsedMs, RETENTION_MS).timeMs

test('history is kept for the retention from when it was read, however old its event times are', () => {
  const horizon = after([10, 20, 30])
  expect([1699, 1700, 1800, 1e9].map((elapsedMs) => timeAt(horizon, elapsedMs))).toEqual([null, 10, 20, 20])
})

test('a mark from a wrong clock neither moves the horizon ahead nor holds it back', () => {
  expect(timeAt(after([900_000]), 1e9)).toBeNull()
  expect(timeAt(after([10, 900_000, 20]), 1e9)).toBe(20)
  expect(timeAt(after([10, 20, -5, 30, 40]), 1e9)).toBe(30)
})

test('the horizon never passes what was the present one retention ago', () => {
  expect(timeAt(after([5e6, 6e6]), 1e9)).toBe(START_MS)
})

test('marks are spread over the retention, and an endless retention needs none', () => {
  const horizon = after([10])
  expect([99, 100].map((elapsedMs) => needsMark(horizon, START_MS + elapsedMs, RETENTION_MS))).toEqual([false, true])
  expect(needsMark(horizonOf(undefined), START_MS, Infinity)).toBe(false)
})

test('a checkpoint of release 0.3.0 has forgotten everything up to its watermark', () => {
  expect(horizonOf({ watermarkMs: 77 } as Checkpoint).timeMs).toBe(77)
  expect(horizonOf({ watermarkMs: 77, horizon: horizonOf(undefined) } as Checkpoint).timeMs).toBeNull()
})
