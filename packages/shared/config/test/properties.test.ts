import { describe, expect, test } from '@jest/globals'
import { parseProperties } from '../src/properties.ts'

const pairs = (text: string) => parseProperties(text).map(({ key, value, line }) => [line, key, value])

describe('properties files', () => {
  test('comments and empty lines are skipped, and line numbers are recorded', () => {
    expect(pairs('# one\n\n! two\na=1\n  b = 2 \n')).toEqual([
      [4, 'a', '1'],
      [5, 'b', '2 ']
    ])
  })

  test('a key ends at the first equals sign, colon or whitespace character', () => {
    expect(pairs('a:1\nb 2\nc==3\nd')).toEqual([
      [1, 'a', '1'],
      [2, 'b', '2'],
      [3, 'c', '=3'],
      [4, 'd', '']
    ])
  })

  test('one trailing backslash continues the line, but two do not', () => {
    expect(pairs('a=1,\\\n   2\nb=x\\\\\nc=3')).toEqual([
      [1, 'a', '1,2'],
      [3, 'b', 'x\\'],
      [4, 'c', '3']
    ])
  })

  test('escapes are decoded', () => {
    expect(pairs(String.raw`path=C\:\\x\u0041\ty`)).toEqual([[1, 'path', 'C:\\xA\ty']])
  })
})
