import { expect, test } from '@jest/globals'
import { indented } from '../../src/schemas/indented.ts'

test('puts each field on its own line, and preserves numbers and key order', () => {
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

test('leaves text unchanged if it is not JSON or is nested too deeply', () => {
  for (const text of ['{"a"', '['.repeat(5000) + ']'.repeat(5000)]) expect(indented(text)).toBe(text)
})
