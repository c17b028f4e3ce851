import { expect, test } from '@jest/globals'
import { javaFloatText } from '../../src/values/java-text.ts'

test.each([
  [-0, 64, '-0.0'],
  [2e23, 64, '2.0E23'],
  [2 ** -149, 32, '1.4E-45'],
  [0.1, 32, '0.1']
] as const)('prints the float %d as Java does', (value, bits, text) => {
  expect(javaFloatText(value, bits)).toBe(text)
})
