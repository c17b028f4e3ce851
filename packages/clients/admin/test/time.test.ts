import { expect, test } from '@jest/globals'
import { parseSearchTime, parseTime } from '../src/time.ts'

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
])('%s is noon in UTC, wherever the host is', (text) => {
  expect(parseTime(text)).toBe(noon)
})

test('a date alone begins where it begins with 00:00', () => {
  expect(parseTime('2026-11-21')).toBe(Date.UTC(2026, 10, 21))
  expect(parseTime('2026-11-21T00:00')).toBe(Date.UTC(2026, 10, 21))
  expect(parseTime('2026-11')).toBe(Date.UTC(2026, 10, 1))
})

test.each(['yesterday', '21.11.2026', '2026-13-01', '2026-02-30', '2026-11-21T25:00', '12:00', ''])(
  '%s is refused',
  (text) => {
    expect(() => parseTime(text)).toThrow('is not a valid time')
  }
)

test('a search refuses a number that is an offset or seconds, and accepts an early date', () => {
  for (const text of ['1795262400', '5000000090', '99999999999'])
    expect(() => parseSearchTime(text)).toThrow('looks like an offset or like seconds')
  expect(parseSearchTime('1795262400000')).toBe(noon)
  expect(parseSearchTime('1970-01-02')).toBe(86_400_000)
})
