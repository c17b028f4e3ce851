import { expect, test } from '@jest/globals'
import { amountText, withoutUnit } from '../../../src/areas/configs/amounts.ts'

test.each([
  ['retention.ms', '1.5 h', '5400000'],
  ['retention.bytes', '2GiB', '2147483648'],
  ['retention.ms', '9007199254740993', '9007199254740993'],
  // `m` could mean minutes or months, so the value is passed on unchanged for the cluster to reject.
  ['retention.ms', '3 m', '3 m'],
  ['flush.messages', '1 h', '1 h']
])('for %s, the input %s is converted to %s', (key, typed, value) => {
  expect(withoutUnit(key, typed)).toBe(value)
})

test('an amount is shown with a unit only if the unit makes it easier to read', () => {
  const texts = ['604800000', '-1', '9223372036854775807', '0'].map((value) => amountText('retention.ms', value))
  expect(texts).toEqual(['7 d', 'no limit', 'no limit', undefined])
})
