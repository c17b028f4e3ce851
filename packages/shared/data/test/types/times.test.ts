import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { isoText, parseTemporal, temporalText } from '../../src/index.ts'

test.each([
  ['date', 86_400_000_000_000n, -719_529, '-0001-12-31'],
  ['date', 86_400_000_000_000n, 2_145_042_905, '+5874897-12-31'],
  ['time', 1000n, 86_400_000_000, '24:00:00'],
  ['timestamp', 1000n, -1, '1969-12-31T23:59:59.999999'],
  ['timestamp', 1n, 1_700_000_000_123_456_789n, '2023-11-14T22:13:20.123456789']
] as const)('prints a %s (case %#)', (kind, nanos, amount, text) => {
  expect(temporalText({ kind, nanos }, amount)).toBe(text)
})

test('prints and parses timestamps as `Date` does', () => {
  const millis = { kind: 'timestamp', nanos: 1_000_000n } as const
  fc.assert(
    fc.property(fc.date({ noInvalidDate: true }), (date) => {
      const text = date.toISOString()
      const expected = text.replace(/\.?0{0,3}Z$/, '').replace(/^([+-])0{0,2}/, '$1')
      expect([isoText(millis, date.getTime()), isoText(millis, BigInt(date.getTime()))]).toEqual([expected, expected])
      expect(parseTemporal(millis, text)).toBe(BigInt(date.getTime()))
    }),
    { seed: 1, numRuns: 500 }
  )
})
