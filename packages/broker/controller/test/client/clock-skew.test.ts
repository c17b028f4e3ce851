import { expect, test } from '@jest/globals'
import { ClockSkew } from '../../src/client/clock-skew.ts'

const epoch = 1_700_000_000_000
const minute = 60_000

/**
 * Simulates a heartbeat that is sent at `atMs` and gets a response `tookMs` later. The controller's clock is correct.
 * The local clock is ahead by `aheadMs`.
 */
function beat(skew: ClockSkew, options: { atMs?: number; tookMs?: number; aheadMs: number }) {
  const { atMs = 0, tookMs = 2, aheadMs } = options
  skew.asked(atMs)
  const nowMs = atMs + tookMs
  return skew.answered({ nowMs, wallMs: epoch + nowMs + aheadMs, controllerMs: epoch + atMs + tookMs / 2 })
}

test.each([3_000, -3_000])('reports a clock that is off by %d ms', (aheadMs) => {
  expect(beat(new ClockSkew(), { aheadMs })).toEqual({ aheadMs, uncertainMs: 1 })
})

test('does not report a skew that is small or that a slow response could explain', () => {
  const skew = new ClockSkew()
  expect(beat(skew, { aheadMs: 1_500 })).toBeUndefined()
  expect(beat(skew, { aheadMs: 3_000, tookMs: 4_000 })).toBeUndefined()
})

test('reports a skew again after ten minutes, or immediately if the skew disappeared and came back', () => {
  const skew = new ClockSkew()
  const at = (minutes: number, aheadMs: number) => beat(skew, { atMs: minutes * minute, aheadMs }) !== undefined
  expect([at(0, 5_000), at(1, 5_000), at(11, 5_000), at(12, 0), at(13, 5_000)]).toEqual([
    true,
    false,
    true,
    false,
    true
  ])
})

test('ignores a response that matches no known request or has no timestamp', () => {
  const skew = new ClockSkew()
  skew.asked(0)
  skew.forget()
  expect(skew.answered({ nowMs: 10, wallMs: epoch + 9_000, controllerMs: epoch })).toBeUndefined()
  skew.asked(20)
  expect(skew.answered({ nowMs: 21, wallMs: epoch, controllerMs: 0 })).toBeUndefined()
})

test('matches the first response to the first of two heartbeats in flight', () => {
  const skew = new ClockSkew()
  skew.asked(0)
  skew.asked(9_000)
  const first = { nowMs: 9_001, wallMs: epoch + 4_500, controllerMs: epoch }
  // The uncertainty is four and a half seconds in either direction.
  expect(skew.answered(first)).toBeUndefined()
})

test('remembers a skew of any size for 15 to 30 minutes, without what the round trip explains', () => {
  const skew = new ClockSkew()
  const recent = [0, -500, 0, 0].map((aheadMs, at) => {
    beat(skew, { atMs: [0, 1, 16, 31][at]! * minute, aheadMs })
    return skew.recentMs
  })
  expect(recent).toEqual([0, 498, 498, 0])
})
