import { expect, test } from '@jest/globals'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { DueHeap } from '../../src/core/due-heap.ts'
import { RangeList } from '../../src/core/range-list.ts'
import { RecordRange } from '../../src/core/record-range.ts'

test('RangeList behaves like a sorted array, even when it spans many chunks', () => {
  const random = seededRandom()
  const list = new RangeList()
  const slots: (RecordRange | undefined)[] = Array.from({ length: 2000 })
  for (let step = 0; step < 10_000; step++) {
    const slot = random.int(slots.length)
    const there = slots[slot]
    slots[slot] = there === undefined ? new RecordRange(slot * 3, slot * 3 + 1, 0) : undefined
    if (there === undefined) list.add(slots[slot]!)
    else list.delete(there)
    const offset = random.int(slots.length * 3)
    expect(list.from(offset)).toBe(slots.find((range) => range !== undefined && range.lastOffset >= offset))
  }
  const ranges = slots.filter((range) => range !== undefined)
  expect([list.size, list.first, list.toArray()]).toEqual([ranges.length, ranges[0], ranges])
})

test('DueHeap returns the earliest due item first, even after removals', () => {
  const random = seededRandom()
  const heap = new DueHeap<number>()
  const times = Array.from({ length: 1000 }, () => random.int(500))
  for (const time of times) heap.add(time, time)
  heap.keep((time) => time % 3 > 0)
  const due = []
  for (let item = heap.takeDue(400); item !== undefined; item = heap.takeDue(400)) due.push(item)
  const kept = times.filter((time) => time % 3 > 0).sort((left, right) => left - right)
  expect(due).toEqual(kept.filter((time) => time <= 400))
  expect(heap.nextMs).toBe(kept[due.length])
})
