import { describe, expect, test } from '@jest/globals'
import { RecentUse } from '../../src/quotas/recent-use.ts'

const windows = { count: 11, lengthMs: 1000 }

describe('RecentUse', () => {
  // These numbers come from Apache Kafka's ClientQuotaManagerTest. 6300 bytes in 10.5 s is 600 bytes per second, and
  // the quota is 500.
  test('throttles a client until its burst has aged out of the measurement windows', () => {
    const use = new RecentUse(windows)
    let nowMs = 5000
    const step = (amount: number, ms: number): number => {
      use.add(amount, nowMs)
      const waitMs = use.waitMs(500, nowMs)
      nowMs += ms
      return waitMs
    }
    for (let second = 0; second < 10; second++) expect(step(400, 1000)).toBe(0)
    nowMs += 500
    expect(step(2300, 2100)).toBe(2100)
    for (let second = 0; second < 10; second++) step(400, 1000)
    expect(step(0, 0)).toBe(0)
  })

  test("allows a burst of ten seconds' worth of quota, and throttles in proportion to any excess", () => {
    const use = new RecentUse(windows)
    use.add(5000, 0)
    expect(use.waitMs(500, 0)).toBe(0)
    expect(use.waitMs(500, 0, 500)).toBe(1000)
    // Sends 100 MB with a quota of 1 MB per second.
    const large = new RecentUse(windows)
    large.add(100e6, 0)
    expect(large.waitMs(1e6, 0)).toBe(90_000)
  })

  test('forgets usage only after all measurement windows have expired', () => {
    const use = new RecentUse(windows)
    use.add(1, 0)
    expect(use.isOver(10_999)).toBe(false)
    expect(use.isOver(11_000)).toBe(true)
    expect(use.perSecond(11_000)).toBe(0)
  })

  test('measures usage over the configured windows', () => {
    const use = new RecentUse({ count: 3, lengthMs: 2000 })
    use.add(4000, 0)
    expect(use.perSecond(0)).toBe(1000)
    expect(use.waitMs(500, 0)).toBe(4000)
  })
})
