import { expect, test } from '@jest/globals'
import { RoundTrip } from '../src/round-trip.ts'

/** Adds one initial sample, followed by four seconds of samples with a different value. Returns the estimate. */
function estimateAfter(firstMs: number, laterMs: number): number {
  const roundTrip = new RoundTrip()
  roundTrip.note(firstMs, 0)
  for (let nowMs = 100; nowMs <= 4_000; nowMs += 100) roundTrip.note(laterMs, nowMs)
  return roundTrip.ms
}

test('a nearby follower still counts as nearby when load delays all messages by 15 ms', () => {
  expect(estimateAfter(0.5, 15.5)).toBe(0.5)
})

test('the estimate adapts when a route becomes slower or faster', () => {
  expect(estimateAfter(0.5, 80)).toBe(80)
  expect(estimateAfter(80, 0.5)).toBe(0.5)
})

test('the estimate is 0 for a follower that does not echo timestamps', () => {
  expect(new RoundTrip().ms).toBe(0)
})
