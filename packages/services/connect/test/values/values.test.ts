import { expect, test } from '@jest/globals'
import { decimalBytes, decimalText, javaFloatText, temporalText } from '../../src/values/index.ts'

test.each([
  ['0.00', 2, '00'],
  ['1.27', 2, '7f'],
  ['1.28', 2, '0080'],
  ['-1.28', 2, '80'],
  ['-0.129', 3, 'ff7f'],
  ['1500', -2, '0f'],
  ['-9223372036854775809', 0, 'ff7fffffffffffffff']
])('converts the decimal %s with the scale %i to bytes and back', (text, scale, hex) => {
  expect(decimalBytes(text, scale)?.toString('hex')).toBe(hex)
  expect(decimalText(Buffer.from(hex, 'hex'), scale)).toBe(text)
})

test.each(['1.234', 'NaN', '', '1e999999999'])('cannot convert %j to a decimal with the scale 2', (text) => {
  expect(decimalBytes(text, 2)).toBeUndefined()
})

test.each([
  ['date', 86_400_000_000_000n, -719_529, '-0001-12-31'],
  ['date', 86_400_000_000_000n, 2_145_042_905, '+5874897-12-31'],
  ['time', 1000n, 86_400_000_000, '24:00:00'],
  ['timestamp', 1000n, -1, '1969-12-31T23:59:59.999999'],
  ['timestamp', 1n, 1_700_000_000_123_456_789n, '2023-11-14T22:13:20.123456789']
] as const)('prints a %s (case %#)', (kind, nanos, amount, text) => {
  expect(temporalText({ kind, nanos }, amount)).toBe(text)
})

test.each([
  [-0, 64, '-0.0'],
  [2e23, 64, '2.0E23'],
  [2 ** -149, 32, '1.4E-45'],
  [0.1, 32, '0.1']
] as const)('prints the float %d as Java does', (value, bits, text) => {
  expect(javaFloatText(value, bits)).toBe(text)
})
