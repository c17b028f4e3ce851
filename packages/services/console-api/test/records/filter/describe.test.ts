import { expect, test } from '@jest/globals'
import { describeFilter } from '../../../src/records/filter/describe.ts'

const read = (search: string) => describeFilter({ search, scope: 'all' })!

test.each([
  ['total>100', '`total` is greater than `100`, or the record contains the text `total>100` as whole words'],
  [
    'at>2026-03-01',
    '`at` is greater than `2026-03-01`, or the record contains the text `at>2026-03-01` as whole words (times are in UTC)'
  ],
  ['"a = b"', 'the record contains the text `a = b`'],
  [
    '(a OR b) AND c',
    '(the record contains the text `a`, or the record contains the text `b`) and the record contains the text `c`'
  ],
  ['/^a/i', 'the record matches the regular expression `^a`']
])('describes %s', (search, text) => {
  expect(read(search)).toMatchObject({ text, problem: undefined })
})

test.each([
  'https://a.example/?b=c',
  '12:30:45',
  'not found',
  'No such file or directory',
  '<b>bold</b>',
  "it's (here",
  'a::b',
  '(none)'
])('reads %s as plain text', (search) => {
  expect(read(search)).toEqual({ text: `the record contains the text \`${search}\``, fields: [] })
})

test.each([
  ['total >', 'a value is missing after `>`'],
  ['total => 5', '`=>` is not an operator'],
  ['total >> 5', '`>>` is not an operator'],
  ['name =~ a', '`=~` is not an operator'],
  ['total > 1,000', '`>` needs a number'],
  ['at > 2026-02-30', '`2026-02-30` is not a valid time'],
  ['at = 2026-04-31 10:00', '`2026-04-31 10:00` is not a valid time'],
  ['a = 1 and', 'a condition is missing'],
  ['(a = 1', 'a closing parenthesis is missing'],
  ['a = "b', 'a closing quote is missing'],
  ['a in (1, 2', 'the list of values is incomplete'],
  ['first name = Zoë', 'is not a field followed by an operator'],
  ['1 < a < 5', 'is not a field followed by an operator'],
  ["name like 'Z%'", 'is not a field followed by an operator'],
  ['total between 1 and 5', 'is not a field followed by an operator'],
  ['name.startsWith("Z")', 'is not a field followed by an operator']
])('says why %s was not understood', (search, cause) => {
  expect(read(search).problem).toContain(cause)
})

test('reads a long chain of quoted names without backtracking exponentially', () => {
  expect(read('"a".'.repeat(249)).fields).toEqual([])
})
