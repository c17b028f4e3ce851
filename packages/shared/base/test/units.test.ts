import { expect, test } from '@jest/globals'
import { sizeText } from '../src/index.ts'

test.each([
  [0, '0 B'],
  [1023, '1023 B'],
  [1536, '1.5 KiB'],
  [5 * 2 ** 40, '5.0 TiB']
])('%d bytes are %s', (amount, text) => {
  expect(sizeText(amount)).toBe(text)
})
