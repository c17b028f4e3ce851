import { expect, test } from '@jest/globals'
import { TimeSlicedQueue } from '../src/index.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

interface Worked {
  readonly items: TimeSlicedQueue<number>
  readonly done: number[]
  /** How many times the queue became idle. */
  readonly idleTimes: () => number
  /** Runs one event-loop iteration. */
  readonly pass: () => void
}

/** Creates a queue that records the items it processes. `work` may advance the clock. */
function worked(work: (item: number, clock: ManualTime) => void = () => {}): Worked {
  let tasks: (() => void)[] = []
  const clock = new ManualTime()
  const scheduler = { defer: (task: () => void) => void tasks.push(task), after: () => ({ cancel: () => {} }) }
  const done: number[] = []
  let idle = 0
  const items = new TimeSlicedQueue<number>(
    { scheduler, clock },
    (item) => {
      work(item, clock)
      done.push(item)
    },
    () => idle++
  )
  const pass = (): void => {
    const due = tasks
    tasks = []
    for (const task of due) task()
  }
  return { items, done, idleTimes: () => idle, pass }
}

test('a short queue is processed immediately, while a long queue is processed in order over several time slices', () => {
  const { items, done, idleTimes, pass } = worked()
  items.add(0)
  expect([done, items.idle]).toEqual([[0], true])
  pass()
  const all = Array.from({ length: 100 }, (_, index) => index)
  for (const item of all) items.add(item)
  expect([done.length, items.idle, idleTimes()]).toEqual([33, false, 0])
  // If an item is added again while it is queued, it is processed only once.
  items.add(99)
  for (const expected of [65, 97, 101]) {
    pass()
    expect(done).toHaveLength(expected)
  }
  expect([done, items.idle, idleTimes()]).toEqual([[0, ...all], true, 1])
})

test('runNow processes a queued item immediately', () => {
  const { items, done, idleTimes, pass } = worked()
  for (let item = 0; item < 34; item++) items.add(item)
  items.runNow(33)
  items.runNow(33)
  items.runNow(5)
  expect([done.length, done.at(-1), idleTimes()]).toEqual([33, 33, 0])
  items.runNow(32)
  expect([done.length, done.at(-1), idleTimes()]).toEqual([34, 32, 1])
  pass()
  expect([done.length, idleTimes()]).toEqual([34, 1])
})

test('a time slice processes as many slow items as time allows, but always at least one', () => {
  const { items, done, pass } = worked((item, clock) => clock.advance(item))
  for (const item of [3, 3, 3, 50, 1, 2]) items.add(item)
  expect(done).toEqual([3, 3])
  for (const expected of [4, 6]) {
    pass()
    expect(done).toHaveLength(expected)
  }
})
