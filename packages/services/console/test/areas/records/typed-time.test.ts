import { expect, test } from '@jest/globals'
import { parseTypedTime } from '../../../src/areas/records/typed-time.ts'

const nowMs = Date.parse('2026-03-01T12:00Z')

test.each([
  ['2026-02-03', '2026-02-03T00:00Z'],
  ['2026-02-03 04:05:06.789', '2026-02-03T04:05:06.789Z'],
  ['2026-02-03T04:05+01:00', '2026-02-03T03:05Z'],
  ['3:12', '2026-03-01T03:12Z'],
  ['15 min ago', '2026-03-01T11:45Z'],
  [String(nowMs), '2026-03-01T12:00Z']
])('%s is parsed as %s', (typed, time) => {
  expect(parseTypedTime(typed, 'utc', nowMs)).toBe(Date.parse(time))
})

test('a date without a time is also interpreted in the selected time zone', () => {
  expect(parseTypedTime('2026-02-03', 'local', nowMs)).toBe(new Date(2026, 1, 3).getTime())
})

test.each(['', 'noon', '2026-02-30', '25:00', '03/01/2026', '1969-01-01'])('%j is rejected as a time', (typed) => {
  expect(parseTypedTime(typed, 'utc', nowMs)).toBeUndefined()
})
