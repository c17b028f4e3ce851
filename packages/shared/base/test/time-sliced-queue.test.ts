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

/** Measures how many items a time slice processes if they take no time. */
function measureItemsPerSlice(): number {
  const { items, done } = worked()
  for (let item = 0; item < 10_000; item++) items.add(item)
  return done.length
}

/** Measures how long the first item can take without ending its time slice. */
function measureSliceMs(): number {
  for (let ms = 1; ms <= 1000; ms++) {
    const { items } = worked((_, clock) => clock.advance(ms))
    items.add(0)
    items.add(1)
    if (!items.idle) return ms - 1
  }
  throw new Error('a slow item does not end its time slice')
}

test('a short queue is processed immediately, while a long queue is processed in order over several time slices', () => {
  const perSlice = measureItemsPerSlice()
  const { items, done, idleTimes, pass } = worked()
  items.add(0)
  expect([done, items.idle]).toEqual([[0], true])
  pass()
  const all = Array.from({ length: 3 * perSlice + 1 }, (_, index) => index)
  for (const item of all) items.add(item)
  expect([done.length, items.idle, idleTimes()]).toEqual([1 + perSlice, false, 0])
  // If an item is added again while it is queued, it is processed only once.
  items.add(all.at(-1)!)
  for (const expected of [1 + 2 * perSlice, 1 + 3 * perSlice, 1 + all.length]) {
    pass()
    expect(done).toHaveLength(expected)
  }
  expect([done, items.idle, idleTimes()]).toEqual([[0, ...all], true, 1])
})

test('runNow processes a queued item immediately', () => {
  const perSlice = measureItemsPerSlice()
  const { items, done, idleTimes, pass } = worked()
  const [firstQueued, lastQueued] = [perSlice, perSlice + 1]
  for (let item = 0; item <= lastQueued; item++) items.add(item)
  items.runNow(lastQueued)
  items.runNow(lastQueued)
  items.runNow(0)
  expect([done.length, done.at(-1), idleTimes()]).toEqual([perSlice + 1, lastQueued, 0])
  items.runNow(firstQueued)
  expect([done.length, done.at(-1), idleTimes()]).toEqual([perSlice + 2, firstQueued, 1])
  pass()
  expect([done.length, idleTimes()]).toEqual([perSlice + 2, 1])
})

test('a time slice processes as many slow items as time allows, but always at least one', () => {
  const sliceMs = measureSliceMs()
  const { items, done, pass } = worked((slices, clock) => clock.advance(slices * sliceMs))
  for (const slices of [0.75, 0.75, 0.75, 10, 0.25, 0.5]) items.add(slices)
  expect(done).toEqual([0.75, 0.75])
  for (const expected of [4, 6]) {
    pass()
    expect(done).toHaveLength(expected)
  }
})
