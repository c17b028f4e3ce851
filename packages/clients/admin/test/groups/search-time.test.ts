import { expect, test } from '@jest/globals'
import { parsePastTime, parseSearchTime, requireTime } from '../../src/groups/search-time.ts'

const noon = Date.UTC(2026, 10, 21, 12)

test.each(['yesterday', '21.11.2026', '2026-13-01', '2026-02-30', '2026-11-21T25:00', '12:00', ''])(
  'rejects %j as a time',
  (text) => {
    expect(() => requireTime(text)).toThrow('is not a valid time')
  }
)

test('a search time is rejected if it looks like an offset or a timestamp in seconds, but an early date is accepted', () => {
  for (const text of ['1795262400', '5000000090', '99999999999'])
    expect(() => parseSearchTime(text)).toThrow('looks like an offset or like seconds')
  expect(parseSearchTime('1795262400000')).toBe(noon)
  expect(parseSearchTime('1970-01-02')).toBe(86_400_000)
})

test('a time in the past can also be given in the forms of the console', () => {
  const times = ['11:00', '1 h ago', '-1h', '2026-11-21 11:00'].map((text) => parsePastTime(text, noon))
  expect(new Set(times)).toEqual(new Set([noon - 3_600_000]))
  expect(() => parsePastTime('2026-02-30', noon)).toThrow('is not a valid time')
})
