import { expect, test } from '@jest/globals'
import { Pace, Seats } from '../../../src/records/read/limits.ts'

test.each([
  ['alone', 0, 1 / 5],
  ['beside producers', 10, 1 / 30]
])('%s, a page of records never rests, and a long scan rests most of the time', (_, recordsPerMs, share) => {
  const pace = new Pace()
  let nowMs = 0
  const work = (slices: number): void => {
    for (let slice = 0; slice < slices; slice++) nowMs += 2 + pace.restAfter(nowMs, nowMs + 2, nowMs * recordsPerMs)
  }
  work(50)
  expect(nowMs).toBe(100)
  work(5000)
  expect(10_000 / nowMs).toBeCloseTo(share, 2)
})

test('long scans have one seat for each user, and two in all', () => {
  const seats = new Seats()
  const [older, newer, second, third] = [{}, {}, {}, {}]
  expect([seats.claim('a', older), seats.claim('b', second), seats.claim('c', third)]).toEqual([
    undefined,
    undefined,
    'busy'
  ])
  expect([seats.claim('a', newer), seats.claim('a', older)]).toEqual([undefined, 'replaced'])
  seats.leave('a', older)
  expect(seats.claim('c', third)).toBe('busy')
  seats.leave('a', newer)
  expect(seats.claim('c', third)).toBeUndefined()
})
