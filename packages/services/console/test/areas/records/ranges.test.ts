import { expect, test } from '@jest/globals'
import { endsLater } from '../../../src/areas/records/ranges.ts'

test.each([
  ['0:0-10,1:0-5', '0:0-10,1:0-5', false],
  ['0:8-10', '0:0-10,1:0-5', false],
  ['0:0-10,1:0-6', '0:0-10,1:0-5', true],
  ['0:0-10,2:0-1', '0:0-10', true],
  ['0:0-9007199254740993', '0:0-9007199254740992', true]
])('%s ends later than %s: %p', (range, other, expected) => {
  expect(endsLater(range, other)).toBe(expected)
})
