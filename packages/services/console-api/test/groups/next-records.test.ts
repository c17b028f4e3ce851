import { expect, test } from '@jest/globals'
import { glimpse } from '../../src/groups/next-records.ts'

test('a glimpse keeps null and empty apart, cuts between characters, and shows no bytes as text', () => {
  expect([glimpse(null), glimpse(Buffer.alloc(0))]).toEqual([null, ''])
  expect(glimpse(Buffer.from('€'.repeat(100)))).toBe(`${'€'.repeat(26)}…`)
  expect(glimpse(Buffer.of(0, 0, 0, 0, 1, 65))).toBe('(6 bytes)')
  expect(glimpse(Buffer.of(255, 254))).toBe('(2 bytes)')
})
