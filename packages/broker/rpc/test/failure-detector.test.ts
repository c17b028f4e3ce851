import { BrokerEpoch, BrokerId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { FailureDetector } from '../src/failure-detector.ts'

const peer = BrokerId(2)
const other = BrokerId(3)

describe('the liveness timeout of a peer', () => {
  test('stays at its default while heartbeats arrive on time', () => {
    const detector = new FailureDetector()
    for (let nowMs = 200; nowMs <= 60_000; nowMs += 200) {
      detector.heard(peer, { gapMs: 200, nowMs })
      detector.delayed(1)
    }
    expect(detector.slowness(peer, 60_000)).toBeLessThan(1.1)
  })

  test('grows after late heartbeats, and returns to its default after a minute of timely ones', () => {
    const detector = new FailureDetector()
    detector.heard(peer, { gapMs: 450, nowMs: 100 })
    detector.heard(peer, { gapMs: 900, nowMs: 1_000 })
    expect(detector.slowness(peer, 1_000)).toBe(3)
    expect(detector.slowness(other, 1_000)).toBe(1)
    expect(detector.slowness(peer, 30_000)).toBe(3)
    expect(detector.slowness(peer, 61_000)).toBe(1)
  })

  test('grows for all peers if this process stalls repeatedly, but not after a single pause', () => {
    const detector = new FailureDetector()
    detector.delayed(2_000)
    for (let timers = 0; timers < 100; timers++) detector.delayed(1)
    expect(detector.slowness(peer, 0)).toBeLessThan(1.1)
    for (let timers = 0; timers < 40; timers++) detector.delayed(100)
    expect(detector.slowness(peer, 0)).toBeGreaterThan(4)
    expect(detector.slowness(other, 0)).toBeGreaterThan(4)
  })

  test('grows after a false alarm, where a peer that was considered dead responds on a new stream', () => {
    const detector = new FailureDetector()
    detector.gaveUp(peer, 1_000)
    detector.heard(peer, { gapMs: 5, nowMs: 2_500 })
    expect(detector.slowness(peer, 2_500)).toBe(2)
  })

  test('grows by at most a factor of two per gap, no matter how many channels report the gap', () => {
    const detector = new FailureDetector()
    const slowness = [10_000, 13_000, 16_000, 19_000].map((nowMs) => {
      for (const lateMs of [0, 150, 900]) detector.heard(peer, { gapMs: 2_000 + lateMs, nowMs: nowMs + lateMs })
      return detector.slowness(peer, nowMs + 900)
    })
    expect(slowness).toEqual([2, 4, 8, 2_900 / 300])
  })

  test('doubles only once across several outages if the peer responded promptly between the outages', () => {
    const detector = new FailureDetector()
    for (const nowMs of [10_000, 25_000, 40_000]) detector.heard(peer, { gapMs: 9_000, nowMs })
    expect(detector.slowness(peer, 40_000)).toBe(2)
  })

  test('at most doubles after a single pause of this process', () => {
    const detector = new FailureDetector()
    detector.delayed(9_000)
    expect(detector.slowness(peer, 0)).toBe(2)
  })

  test('does not grow while one channel is cut and another one works', () => {
    const detector = new FailureDetector()
    for (let nowMs = 1_000; nowMs < 9_000; nowMs += 1_000) {
      detector.gaveUp(peer, nowMs - 800, 'leader')
      detector.heard(peer, { gapMs: 200, nowMs, channel: 'follower' })
    }
    expect(detector.slowness(peer, 9_000)).toBe(1)
  })

  test("stays at its default if the peer's process was stopped or replaced", () => {
    const detector = new FailureDetector()
    detector.gaveUp(peer, 1_000)
    detector.heard(peer, { gapMs: 5, nowMs: 21_000 })
    expect(detector.slowness(peer, 21_000)).toBe(1)
    detector.registered(other, BrokerEpoch(7))
    detector.heard(other, { gapMs: 1_500, nowMs: 21_000 })
    detector.registered(other, BrokerEpoch(7))
    expect(detector.slowness(other, 21_000)).toBe(2)
    detector.registered(other, BrokerEpoch(8))
    expect(detector.slowness(other, 21_000)).toBe(1)
  })

  test('is capped at ten times its default', () => {
    const detector = new FailureDetector()
    for (let timers = 0; timers < 100; timers++) detector.delayed(60_000)
    expect(detector.slowness(peer, 0)).toBe(10)
  })
})

test('can tell whether only one peer is silent or all peers are', () => {
  const detector = new FailureDetector()
  detector.heard(peer, { gapMs: 200, nowMs: 1_000 })
  expect(detector.othersAreSilent(peer, 1_000)).toBe(false)
  detector.heard(other, { gapMs: 200, nowMs: 1_000 })
  expect(detector.othersAreSilent(peer, 1_000)).toBe(true)
  detector.heard(other, { gapMs: 200, nowMs: 1_200 })
  expect(detector.othersAreSilent(peer, 1_000)).toBe(false)
  // A peer that has been down for a long time does not indicate a local problem.
  expect(detector.othersAreSilent(peer, 60_000)).toBe(false)
})

test.each([
  [2, 600],
  [80, 920],
  [5_000, 1_600]
])(
  'a round trip of %d ms extends a timeout of 600 ms to %d ms, even after the peer restarts',
  (roundTripMs, timeoutMs) => {
    const detector = new FailureDetector()
    detector.measured(BrokerId(2), roundTripMs, 0)
    detector.registered(BrokerId(2), BrokerEpoch(7))
    expect([2, 3].map((peer) => detector.timeoutMs(BrokerId(peer), 600, 0))).toEqual([timeoutMs, 600])
  }
)
