import { expect, test } from '@jest/globals'
import { RestartPauses } from '../../src/host/restart-pauses.ts'

test('pauses grow while a process fails at once, until it is given up; a long run begins anew', () => {
  const pauses = new RestartPauses()
  expect([10, 10, 10].map((ranMs) => pauses.next(ranMs))).toEqual([1000, 2000, 4000])
  expect(pauses.next(3_600_000)).toBe(1000)
  const rest = Array.from({ length: 10 }, () => pauses.next(10))
  expect(rest.slice(3)).toEqual([16_000, 30_000, 30_000, 30_000, 30_000, 30_000, undefined])
})
