import { expect, test } from '@jest/globals'
import { parseTime, time } from '../../src/format/times.ts'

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
