import { expect, test } from '@jest/globals'
import { count, countText, plural, sizeText } from '../../src/format/amounts.ts'

test.each([
  [0, '0 B'],
  [1023, '1023 B'],
  [1536, '1.5 KiB'],
  [5 * 2 ** 40, '5.0 TiB']
])('formats %d bytes as %s', (amount, text) => {
  expect(sizeText(amount)).toBe(text)
})

test('uses the singular only for an amount of 1', () => {
  expect([count(1, 'partition'), count(0, 'partition'), count(2, 'replica')]).toEqual([
    '1 partition',
    '0 partitions',
    '2 replicas'
  ])
  expect([plural('1', 'copy', 'copies'), plural(1204, 'copy', 'copies')]).toEqual(['1 copy', '1,204 copies'])
})

test.each([999, -1204, 1234.56, 0.04, 1_000_000, 9_007_199_254_740_993n])(
  'groups the digits of %s the same way as Intl',
  (amount) => {
    expect(countText(amount)).toBe(amount.toLocaleString('en-US', { maximumFractionDigits: 1 }))
  }
)
