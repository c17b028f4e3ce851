import { describe, expect, test } from '@jest/globals'
import { ByteRate } from '../src/index.ts'

describe('the rate of bytes', () => {
  test.each([1, 1000, 100_000])('holds for pieces of %i bytes, looked at every few milliseconds', (piece) => {
    const rate = new ByteRate(100_000, 0)
    let sent = 0
    for (let nowMs = 0; nowMs < 20_000; nowMs += 3) {
      while (rate.waitMs(nowMs) === 0) {
        rate.spend(piece, nowMs)
        sent += piece
      }
    }
    expect(Math.abs(sent - 20 * 100_000)).toBeLessThanOrEqual(piece + 100_000 * 0.05)
  })

  test('is over after the time that it names', () => {
    const rate = new ByteRate(1000, 0)
    rate.spend(5000, 0)
    const waitMs = rate.waitMs(0)
    expect(waitMs).toBeGreaterThan(4900)
    expect(rate.waitMs(waitMs - 10)).toBeGreaterThan(0)
    expect(rate.waitMs(waitMs)).toBe(0)
  })

  test('forgets a long debt when it changes', () => {
    const rate = new ByteRate(10, 0)
    rate.spend(1_000_000, 0)
    rate.setRate(1000, 0)
    expect(rate.waitMs(0)).toBeLessThanOrEqual(1002)
  })
})
