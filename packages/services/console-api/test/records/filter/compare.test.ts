import { expect, test } from '@jest/globals'
import { valueTest } from '../../../src/records/filter/compare.ts'

test('an infinite time is later or earlier than any other', () => {
  const times = ['-infinity', '2026-02-28T23:59:59.999999Z', '2026-03-01T00:00:01Z', 'infinity']
  const operand = { text: '2026-03-01', isQuoted: false }
  expect(times.filter(valueTest('<', operand, 'UTC'))).toEqual(times.slice(0, 2))
  expect(times.filter(valueTest('>', operand, 'UTC'))).toEqual(times.slice(2))
})
