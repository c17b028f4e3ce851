import { describe, expect, test } from '@jest/globals'
import { ByteRate } from '../src/index.ts'

describe('ByteRate', () => {
  test.each([1, 1000, 100_000])(
    'enforces the rate on transfers of %i bytes when it is polled every few milliseconds',
    (piece) => {
      const rate = new ByteRate(100_000, 0)
      let sent = 0
      for (let nowMs = 0; nowMs < 20_000; nowMs += 3) {
        while (rate.waitMs(nowMs) === 0) {
          rate.spend(piece, nowMs)
          sent += piece
        }
      }
      expect(Math.abs(sent - 20 * 100_000)).toBeLessThanOrEqual(piece + 100_000 * 0.05)
    }
  )

  test('allows more bytes once the returned delay has passed', () => {
    const rate = new ByteRate(1000, 0)
    rate.spend(5000, 0)
    const waitMs = rate.waitMs(0)
    expect(waitMs).toBeGreaterThan(4900)
    expect(rate.waitMs(waitMs - 10)).toBeGreaterThan(0)
    expect(rate.waitMs(waitMs)).toBe(0)
  })

  test('caps a large debt when the rate changes', () => {
    const rate = new ByteRate(10, 0)
    rate.spend(1_000_000, 0)
    rate.setRate(1000, 0)
    expect(rate.waitMs(0)).toBeLessThanOrEqual(1002)
  })
})
