import { expect, test } from '@jest/globals'
import { indented } from '../../src/schemas/indented.ts'

test('each field gets a line, and numbers and the order of keys stay as written', () => {
  expect(
    indented('{"fields":[{"type":["long","null"],"default":9007199254740993},{"b":1.10,"1":{}}]}').split('\n')
  ).toEqual([
    '{',
    '  "fields": [',
    '    { "type": ["long", "null"], "default": 9007199254740993 },',
    '    { "b": 1.10, "1": {} }',
    '  ]',
    '}'
  ])
})

test('what is no JSON, or too deep, stays as it is', () => {
  for (const text of ['{"a"', '['.repeat(5000) + ']'.repeat(5000)]) expect(indented(text)).toBe(text)
})
