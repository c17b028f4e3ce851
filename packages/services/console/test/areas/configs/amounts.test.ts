import { expect, test } from '@jest/globals'
import { amountText } from '../../../src/areas/configs/amounts.ts'

test('an amount is shown with a unit only if the unit makes it easier to read', () => {
  const texts = ['604800000', '-1', '9223372036854775807', '0'].map((value) => amountText('retention.ms', value))
  expect(texts).toEqual(['7 d', 'no limit', 'no limit', undefined])
})
