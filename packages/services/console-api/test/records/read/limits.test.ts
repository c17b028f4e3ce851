import { expect, test } from '@jest/globals'
import { Throttle, ScanSlots } from '../../../src/records/read/limits.ts'

/** Creates a reader that needs 2 ms per slice. Meanwhile, producers write `recordsPerMs` records per millisecond. */
function readerOf(recordsPerMs: number, isSearch: boolean) {
  const throttle = new Throttle()
  const reader = {
    nowMs: 0,
    sliceBytes: 0,
    work(slices: number): void {
      for (let slice = 0; slice < slices; slice++) {
        const endMs = reader.nowMs + 2
        const stride = throttle.after({ startMs: reader.nowMs, endMs, recordsIn: endMs * recordsPerMs, isSearch })
        reader.nowMs = endMs + stride.delayMs
        reader.sliceBytes = stride.sliceBytes
      }
    }
  }
  return reader
}

test.each([
  ['reading a page on an idle broker', 0, false, 1 / 5],
  ['searching on an idle broker', 0, true, 1 / 5],
  ['reading a page on a busy broker', 10, false, 1 / 30]
])('%s starts at full speed but is throttled if it keeps running', (_, recordsPerMs, isSearch, share) => {
  const reader = readerOf(recordsPerMs, isSearch)
  reader.work(50)
  expect(reader).toMatchObject({ nowMs: 100, sliceBytes: 256 << 10 })
  reader.work(5000)
  expect(10_000 / reader.nowMs).toBeCloseTo(share, 2)
})

test('a search on a busy broker is throttled immediately and uses small slices', () => {
  const reader = readerOf(10, true)
  reader.work(1)
  expect(reader).toMatchObject({ nowMs: 62, sliceBytes: 64 << 10 })
  reader.work(5000)
  expect(10_000 / reader.nowMs).toBeCloseTo(1 / 30, 2)
})

test('limits long scans to one per user and two in total', () => {
  const slots = new ScanSlots()
  const [older, newer, second, third] = [{}, {}, {}, {}]
  expect([slots.claim('a', older), slots.claim('b', second), slots.claim('c', third)]).toEqual([
    undefined,
    undefined,
    'busy'
  ])
  expect([slots.claim('a', newer), slots.claim('a', older)]).toEqual([undefined, 'replaced'])
  slots.leave('a', older)
  expect(slots.claim('c', third)).toBe('busy')
  slots.leave('a', newer)
  expect(slots.claim('c', third)).toBeUndefined()
})
