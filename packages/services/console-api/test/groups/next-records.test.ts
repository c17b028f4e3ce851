import { expect, test } from '@jest/globals'
import { glimpse } from '../../src/groups/next-records.ts'

test('a record excerpt distinguishes null from empty, truncates between characters, and shows only the size of binary data', () => {
  expect([glimpse(null), glimpse(Buffer.alloc(0))]).toEqual([null, ''])
  expect(glimpse(Buffer.from('€'.repeat(100)))).toBe(`${'€'.repeat(26)}…`)
  expect(glimpse(Buffer.of(0, 0, 0, 0, 1, 65))).toBe('(6 bytes)')
  expect(glimpse(Buffer.of(255, 254))).toBe('(2 bytes)')
})
