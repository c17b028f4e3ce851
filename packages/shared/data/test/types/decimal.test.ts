import { expect, test } from '@jest/globals'
import { decimalBytes, decimalIn, printDecimal, rescaled } from '../../src/index.ts'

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
  expect(printDecimal(rescaled(decimalIn(Buffer.from(hex, 'hex'), scale)!, Math.max(scale, 0))!)).toBe(text)
})

test.each(['1.234', 'NaN', '', '1e999999999'])('cannot convert %j to a decimal with the scale 2', (text) => {
  expect(decimalBytes(text, 2)).toBeUndefined()
})
