import { describe, expect, test } from '@jest/globals'
import { CatchUpPace } from '../../src/core/catch-up-pace.ts'
import { UsualLatency } from '../../src/core/usual-latency.ts'

const MB = 1_000_000

describe('the latency baseline', () => {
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
    ['is not exceeded if only one request in a hundred takes more than twice the usual time', 1, 25, false],
    ['is exceeded if two requests in a hundred take more than twice the usual time', 2, 25, true],
    ['is not exceeded if many requests take almost twice the usual time', 30, 18, false]
  ])('%s', (_, count, ms, isSlow) => {
    const latency = quiet()
    observe(latency, 100 - count, 2)
    observe(latency, count, ms)
    expect(latency.judge({ learn: false })).toBe(isSlow)
    observe(latency, 100, 2)
    expect(latency.judge({ learn: false })).toBe(false)
  })

  test('is learned from the first requests, however slow they are', () => {
    const latency = new UsualLatency()
    observe(latency, 200, 50)
    expect(latency.judge({ learn: false })).toBe(false)
    expect(latency.usualMs).toBeGreaterThanOrEqual(50)
  })

  test('forgets an earlier peak after enough newer requests', () => {
    const latency = quiet()
    observe(latency, 99, 2)
    expect(latency.renew()).toBe(false)
    observe(latency, 1, 2)
    expect(latency.renew()).toBe(true)
    observe(latency, 100, 10)
    expect(latency.judge({ learn: false })).toBe(true)
  })

  test('tolerates a spike that follows a few quiet seconds, as long as no more than one request in a hundred is slow', () => {
    const latency = quiet()
    const verdicts = [0, 0, 0, 4, 4].map((slow) => {
      observe(latency, 100 - slow, 2)
      observe(latency, slow, 50)
      return latency.judge({ learn: false })
    })
    expect(verdicts).toEqual([false, false, false, false, true])
  })

  test('adapts to new latencies in learning mode', () => {
    const latency = quiet()
    for (let round = 0; round < 3; round++) {
      observe(latency, 1000, 100)
      latency.judge({ learn: true })
    }
    observe(latency, 1000, 100)
    expect(latency.judge({ learn: false })).toBe(false)
  })
})

describe('the catch-up rate', () => {
  test('is halved while produce latency is high, and grows by 10 percent while the full rate is in use', () => {
    const pace = new CatchUpPace(2 ** 63)
    const first = pace.bytesPerSecond
    pace.adjust(true, first)
    expect(pace.bytesPerSecond).toBe(first / 2)
    pace.adjust(false, first / 2)
    expect(pace.bytesPerSecond).toBeCloseTo((first / 2) * 1.1)
    pace.adjust(false, 0)
    expect(pace.bytesPerSecond).toBeCloseTo((first / 2) * 1.1)
  })

  test('drops to half of the actual throughput, not to half of the limit', () => {
    const pace = new CatchUpPace(2 ** 63)
    pace.adjust(true, 10 * MB)
    expect(pace.bytesPerSecond).toBe(5 * MB)
  })

  test('never drops to zero, and reports when it is at its minimum', () => {
    const pace = new CatchUpPace(2 ** 63)
    for (let second = 0; second < 60; second++) pace.adjust(true, pace.bytesPerSecond)
    expect(pace.bytesPerSecond).toBeGreaterThan(MB)
    expect(pace.isLeast).toBe(true)
    pace.adjust(false, pace.bytesPerSecond)
    expect(pace.isLeast).toBe(false)
  })

  test('is capped at the configured limit, and returns to its previous value when the limit is raised', () => {
    const pace = new CatchUpPace(2 ** 63)
    const first = pace.bytesPerSecond
    pace.bytesPerSecondMax = MB
    for (let second = 0; second < 60; second++) pace.adjust(false, pace.bytesPerSecond)
    expect(pace.bytesPerSecond).toBe(MB)
    pace.bytesPerSecondMax = 100 * MB
    expect(pace.bytesPerSecond).toBe(first)
  })
})
