import { expect, test } from '@jest/globals'
import { listText } from '../../src/format/sentences.ts'

test('a list counts only the names that it leaves out', () => {
  expect(listText([], 2)).toBe('')
  expect(listText(['a', 'b'], 2)).toBe('a, b')
  expect(listText(['a', 'b', 'c', 'd', 'e'], 2)).toBe('a, b and 3 more')
})
