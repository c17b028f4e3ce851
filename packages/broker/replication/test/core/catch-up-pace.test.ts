import { describe, expect, test } from '@jest/globals'
import { CatchUpPace } from '../../src/core/catch-up-pace.ts'
import { UsualLatency } from '../../src/core/usual-latency.ts'

const MB = 1_000_000

describe('the usual latency', () => {
  const observe = (latency: UsualLatency, count: number, ms: number): void => {
    for (let index = 0; index < count; index++) latency.observe(ms)
  }
  const quiet = (): UsualLatency => {
    const latency = new UsualLatency()
    observe(latency, 980, 2)
    observe(latency, 20, 10)
    latency.judge({ learn: true })
    return latency
  }

  test('is the 99th percentile', () => {
    expect(quiet().usualMs).toBeGreaterThanOrEqual(10)
    expect(quiet().usualMs).toBeLessThan(12)
  })

  test.each([
    ['a request in a hundred of over twice that', 1, 25, false],
    ['two in a hundred', 2, 25, true],
    ['many that take almost twice that', 30, 18, false]
  ])('%s', (_, count, ms, isSlow) => {
    const latency = quiet()
    observe(latency, 100 - count, 2)
    observe(latency, count, ms)
    expect(latency.judge({ learn: false })).toBe(isSlow)
    observe(latency, 100, 2)
    expect(latency.judge({ learn: false })).toBe(false)
  })

  test('is learned from the first requests, whatever they take', () => {
    const latency = new UsualLatency()
    observe(latency, 200, 50)
    expect(latency.judge({ learn: false })).toBe(false)
    expect(latency.usualMs).toBeGreaterThanOrEqual(50)
  })

  test('forgets an earlier peak, once enough requests have come after it', () => {
    const latency = quiet()
    observe(latency, 99, 2)
    expect(latency.renew()).toBe(false)
    observe(latency, 1, 2)
    expect(latency.renew()).toBe(true)
    observe(latency, 100, 10)
    expect(latency.judge({ learn: false })).toBe(true)
  })

  test('excuses a hiccup after good seconds, as long as one request in a hundred is slow at most', () => {
    const latency = quiet()
    const verdicts = [0, 0, 0, 4, 4].map((slow) => {
      observe(latency, 100 - slow, 2)
      observe(latency, slow, 50)
      return latency.judge({ learn: false })
    })
    expect(verdicts).toEqual([false, false, false, false, true])
  })

  test('follows when it is to be learned anew', () => {
    const latency = quiet()
    for (let round = 0; round < 3; round++) {
      observe(latency, 1000, 100)
      latency.judge({ learn: true })
    }
    observe(latency, 1000, 100)
    expect(latency.judge({ learn: false })).toBe(false)
  })
})

describe('the pace of catching up', () => {
  test('halves while producers wait, and grows by a tenth while it is used', () => {
    const pace = new CatchUpPace(2 ** 63)
    const first = pace.bytesPerSecond
    pace.adjust(true, first)
    expect(pace.bytesPerSecond).toBe(first / 2)
    pace.adjust(false, first / 2)
    expect(pace.bytesPerSecond).toBeCloseTo((first / 2) * 1.1)
    pace.adjust(false, 0)
    expect(pace.bytesPerSecond).toBeCloseTo((first / 2) * 1.1)
  })

  test('halves what went, not what might have', () => {
    const pace = new CatchUpPace(2 ** 63)
    pace.adjust(true, 10 * MB)
    expect(pace.bytesPerSecond).toBe(5 * MB)
  })

  test('never stops, and says when it is at its least', () => {
    const pace = new CatchUpPace(2 ** 63)
    for (let second = 0; second < 60; second++) pace.adjust(true, pace.bytesPerSecond)
    expect(pace.bytesPerSecond).toBeGreaterThan(MB)
    expect(pace.isLeast).toBe(true)
    pace.adjust(false, pace.bytesPerSecond)
    expect(pace.isLeast).toBe(false)
  })

  test('stays below the limit of the operator, and goes on as before when that is raised', () => {
    const pace = new CatchUpPace(2 ** 63)
    const first = pace.bytesPerSecond
    pace.bytesPerSecondMax = MB
    for (let second = 0; second < 60; second++) pace.adjust(false, pace.bytesPerSecond)
    expect(pace.bytesPerSecond).toBe(MB)
    pace.bytesPerSecondMax = 100 * MB
    expect(pace.bytesPerSecond).toBe(first)
  })
})
