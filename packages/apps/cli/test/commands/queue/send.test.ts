import { expect, test } from '@jest/globals'
import { timeHeaders } from '../../../src/commands/queue/send.ts'
import { timeSpan } from '../../../src/program/shared.ts'

test('a relative delay starts when each message is read, whereas an absolute time is left unchanged', () => {
  const headersAt = timeHeaders({ delay: 500, expiresAt: '1970-01-01T00:01:00Z' }, 1000)
  expect(headersAt(7000)).toEqual([
    ['deliver-at', '7500'],
    ['expires-at', '60000']
  ])
  expect(timeHeaders({}, 1000)(7000)).toEqual([])
})

test.each([{ expiresAt: '1970-01-01T00:00:00Z' }, { delay: 2000, expiresIn: 2000 }])(
  'rejects messages that would expire before delivery: %j',
  (schedule) => {
    expect(() => timeHeaders(schedule, 1000)).toThrow('before they can be delivered')
  }
)

test('rejects a duration without a unit', () => {
  expect(['250ms', '1.5s', '5m', '5min', '2h', '1d'].map(timeSpan())).toEqual([
    250, 1500, 300_000, 300_000, 7_200_000, 86_400_000
  ])
  for (const text of ['30', '-1s', '1y', 's', '0s']) expect(() => timeSpan()(text)).toThrow('Expected')
})

test('rejects a delivery time that is specified in seconds instead of milliseconds', () => {
  expect(() => timeHeaders({ deliverAt: '2000000000' }, 0)).toThrow('like seconds')
})
