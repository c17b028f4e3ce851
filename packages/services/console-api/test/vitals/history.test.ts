import { expect, test } from '@jest/globals'
import { sum } from '@gregor/admin/health'
import { nowMs, past } from '../../../../clients/admin/test/health/support.ts'
import { combined, timesOf, valuesAt } from '../../src/vitals/history.ts'

test('the traffic of two brokers is summed even if one of them started later', () => {
  const histories = [past({ bytesIn: () => 5 }, 1).history, past({ bytesIn: () => 2 }, 0.5).history]
  const timesMs = timesOf(histories, nowMs + 5000)
  const lines = histories.map((history) => valuesAt(timesMs, history, 'bytesIn'))
  expect(combined(lines, sum)).toEqual([5, 5, 5, 7, 7, 7])
  expect(timesOf([], nowMs)).toEqual([])
})
