import { expect, test } from '@jest/globals'
import { RestartBackoff } from '../../src/host/restart-backoff.ts'

test('the restart delay grows until the host gives up, but is reset if a process stays up long enough', () => {
  const backoff = new RestartBackoff()
  expect([10, 10, 10].map((ranMs) => backoff.next(ranMs))).toEqual([1000, 2000, 4000])
  expect(backoff.next(3_600_000)).toBe(1000)
  const rest = Array.from({ length: 10 }, () => backoff.next(10))
  expect(rest.slice(3)).toEqual([16_000, 30_000, 30_000, 30_000, 30_000, 30_000, undefined])
})
