import { expect, test } from '@jest/globals'
import { Pace, Seats } from '../../../src/records/read/limits.ts'

/** A reader whose slices take 2 ms, beside producers that write so many records a millisecond. */
function readerOf(recordsPerMs: number, isSearch: boolean) {
  const pace = new Pace()
  const reader = {
    nowMs: 0,
    sliceBytes: 0,
    work(slices: number): void {
      for (let slice = 0; slice < slices; slice++) {
        const endMs = reader.nowMs + 2
        const stride = pace.after({ startMs: reader.nowMs, endMs, recordsIn: endMs * recordsPerMs, isSearch })
        reader.nowMs = endMs + stride.restMs
        reader.sliceBytes = stride.sliceBytes
      }
    }
  }
  return reader
}

test.each([
  ['a page alone', 0, false, 1 / 5],
  ['a search alone', 0, true, 1 / 5],
  ['a page beside producers', 10, false, 1 / 30]
])('%s begins without rests, and rests most of the time if it is long', (_, recordsPerMs, isSearch, share) => {
  const reader = readerOf(recordsPerMs, isSearch)
  reader.work(50)
  expect(reader).toMatchObject({ nowMs: 100, sliceBytes: 256 << 10 })
  reader.work(5000)
  expect(10_000 / reader.nowMs).toBeCloseTo(share, 2)
})

test('a search beside producers rests from its beginning, and takes small slices', () => {
  const reader = readerOf(10, true)
  reader.work(1)
  expect(reader).toMatchObject({ nowMs: 62, sliceBytes: 64 << 10 })
  reader.work(5000)
  expect(10_000 / reader.nowMs).toBeCloseTo(1 / 30, 2)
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
