import { expect, test } from '@jest/globals'
import { parseTime, parseTypedTime, time } from '../../src/format/times.ts'

const noon = Date.UTC(2026, 10, 21, 12)

test.each([
  '2026-11-21T12:00:00Z',
  '2026-11-21T12:00:00.000',
  '2026-11-21T12:00',
  '2026-11-21 12:00:00,000',
  '2026-11-21T13:00+01:00',
  '2026-11-21T13:00:00+0100',
  '2026-11-21T04:00-08',
  '1795262400000'
])('parses %s as noon UTC in any time zone', (text) => {
  expect(parseTime(text)).toBe(noon)
})

test('parses a date without a time as midnight', () => {
  expect(parseTime('2026-11-21')).toBe(Date.UTC(2026, 10, 21))
  expect(parseTime('2026-11-21T00:00')).toBe(Date.UTC(2026, 10, 21))
  expect(parseTime('2026-11')).toBe(Date.UTC(2026, 10, 1))
})

test('a timestamp is formatted as ISO 8601, or as null if it is negative or out of range', () => {
  expect([time(1_700_000_000_000), time(-1), time(Number.MAX_SAFE_INTEGER)]).toEqual([
    '2023-11-14T22:13:20.000Z',
    null,
    null
  ])
})

const nowMs = Date.parse('2026-03-01T12:00Z')

test.each([
  ['2026-02-03', '2026-02-03T00:00Z'],
  ['2026-02-03 04:05:06.789', '2026-02-03T04:05:06.789Z'],
  ['2026-02-03T04:05+01:00', '2026-02-03T03:05Z'],
  ['3:12', '2026-03-01T03:12Z'],
  ['2026-02-03 4:05', '2026-02-03T04:05Z'],
  ['now', '2026-03-01T12:00Z'],
  ['-1w', '2026-02-22T12:00Z'],
  ['15 min ago', '2026-03-01T11:45Z'],
  [String(nowMs), '2026-03-01T12:00Z']
])('%s is parsed as %s', (typed, time) => {
  expect(parseTypedTime(typed, 'utc', nowMs)).toBe(Date.parse(time))
})

test('a date without a time is also interpreted in the selected time zone', () => {
  expect(parseTypedTime('2026-02-03', 'local', nowMs)).toBe(new Date(2026, 1, 3).getTime())
})

test.each([
  '',
  'noon',
  '2026-02-30',
  '2026-02-29 9:00',
  '2026-04-31T10:00Z',
  '1772366400',
  '25:00',
  '03/01/2026',
  '1969-01-01'
])('%j is rejected as a time', (typed) => {
  expect(parseTypedTime(typed, 'utc', nowMs)).toBeUndefined()
})
