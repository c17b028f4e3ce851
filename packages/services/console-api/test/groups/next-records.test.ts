import { expect, test } from '@jest/globals'
import { excerpt } from '../../src/groups/next-records.ts'

test('a record excerpt distinguishes null from empty, never splits a character, and shows only the size of binary data', () => {
  expect([excerpt(null), excerpt(Buffer.alloc(0))]).toEqual([null, ''])
  expect(excerpt(Buffer.from('€'.repeat(100)))).toBe(`${'€'.repeat(26)}…`)
  expect(excerpt(Buffer.of(0, 0, 0, 0, 1, 65))).toBe('(6 bytes)')
  expect(excerpt(Buffer.of(255, 254))).toBe('(2 bytes)')
})
