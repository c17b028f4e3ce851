import { expect, test } from '@jest/globals'
import { numericIntervalType, textIntervalType } from '../../../../src/connectors/postgres/types/times.ts'

test.each([
  ['00:00:01.001', 1_001_000, 'P0Y0M0DT0H0M1.001S'],
  ['-1 days -00:00:01.001', -86_401_001_000, 'P0Y0M-1DT0H0M-1.001S'],
  ['-1 mons +1 day', -2_543_400_000_000, 'P0Y-1M1DT0H0M0S'],
  ['1000 years 00:00:00.000001', 31_557_600_000_000_001n, 'P1000Y0M0DT0H0M0.000001S']
])('keeps every microsecond of the interval %s', (text, micros, iso) => {
  expect([numericIntervalType(true).parse(text), textIntervalType.parse(text)]).toEqual([micros, iso])
})

test('an infinite interval has only a text form', () => {
  expect(textIntervalType.parse('-infinity')).toBe('-infinity')
  expect(() => numericIntervalType(true).parse('infinity')).toThrow('interval.handling.mode')
})
