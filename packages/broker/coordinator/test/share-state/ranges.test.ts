import { expect, test } from '@jest/globals'
import fc from 'fast-check'
import { mergeRanges, toBatches, toRanges } from '../../src/share/coordinator/ranges.ts'
import { fromSnapshot, merged, type StoredState, withUpdate } from '../../src/share/coordinator/stored-state.ts'
import type { StateBatch } from '../../src/share/share-states.ts'
import { batch, keyOf, ticketOf } from '../support/share-state-story.ts'

/** The base is above 2^32, so any bitwise arithmetic would give wrong results. */
const BASE = 2 ** 40

const extras = { logEpochs: [], notes: [], ticket: ticketOf() }
const stateBatchesOf = (state: StoredState): StateBatch[] => toBatches(merged(state).ranges)

const batches = fc.array(
  fc
    .tuple(fc.nat(120), fc.nat(6), fc.constantFrom(0, 2, 3, 4), fc.constantFrom(0, 1, 2, 32_767))
    .map(([first, more, state, count]) => batch(BASE + first, BASE + first + more, state, count)),
  { maxLength: 25 }
)
const changes = fc.array(fc.record({ startOffset: fc.nat(30).map((offset) => BASE + offset), stateBatches: batches }))

const stageOf = ({ deliveryState }: StateBatch): number => [0, 0, 2, 1, 2][deliveryState]!
const byProgress = (left: StateBatch, right: StateBatch): number =>
  stageOf(left) - stageOf(right) || left.deliveryCount - right.deliveryCount || left.deliveryState - right.deliveryState

/**
 * A reference model. It computes the state of each offset separately and merges adjacent offsets with the same state.
 */
function model(all: readonly StateBatch[], startOffset: number): StateBatch[] {
  const expected: StateBatch[] = []
  for (let offset = startOffset; offset < BASE + 130; offset++) {
    const covering = all.filter(({ firstOffset, lastOffset }) => firstOffset <= offset && offset <= lastOffset)
    const winner = covering.toSorted(byProgress).at(-1)
    if (winner === undefined) continue
    const before = expected.at(-1)
    const joins = before?.lastOffset === offset - 1 && byProgress(before, winner) === 0
    expected.push({ ...winner, firstOffset: joins ? expected.pop()!.firstOffset : offset, lastOffset: offset })
  }
  return expected
}

test('each offset gets its most advanced state, regardless of the order or repetition of changes', () => {
  const header = { snapshotEpoch: 0, leaderEpoch: 0, deliveryCompleteCount: 0, ...extras }
  const empty = { ...header, stateEpoch: 1, startOffset: BASE, createTimestamp: 0, writeTimestamp: 0, stateBatches: [] }
  const arrivals = changes.chain((sent) =>
    fc.tuple(fc.constant(sent), fc.shuffledSubarray([...sent, ...sent], { minLength: 2 * sent.length }))
  )
  fc.assert(
    fc.property(arrivals, ([sent, arrived]) => {
      let state = fromSnapshot(keyOf(), empty, 0)
      for (const change of arrived) state = withUpdate(state, { ...header, ...change })
      const startOffset = Math.max(BASE, ...sent.map((change) => change.startOffset))
      expect(state.startOffset).toBe(startOffset)
      expect(stateBatchesOf(state)).toEqual(
        model(
          sent.flatMap(({ stateBatches }) => stateBatches),
          startOffset
        )
      )
    }),
    { numRuns: 300 }
  )
})

test('completed ranges are merged when there are many of them, but never across a gap or an incomplete record', () => {
  const done = Array.from({ length: 3000 }, (_, offset) =>
    batch(offset, offset, offset % 2 === 0 ? 2 : 4, 1 + (offset % 3))
  )
  const ranges = toRanges([
    ...done.slice(0, 1000),
    batch(1000, 1000, 3),
    ...done.slice(1001, 2000),
    ...done.slice(2002)
  ])
  expect(toBatches(mergeRanges(ranges, [], 0))).toEqual([
    batch(0, 999, 2, 1),
    batch(1000, 1000, 3, 1),
    batch(1001, 1999, 4, 3),
    batch(2002, 2999, 2, 2)
  ])
})

test('a small update reuses the existing ranges of a large state', () => {
  const stateBatches = Array.from({ length: 1000 }, (_, index) => batch(2 * index, 2 * index, 2))
  const header = { snapshotEpoch: 0, leaderEpoch: 0, startOffset: 0, deliveryCompleteCount: 0, ...extras }
  const large = fromSnapshot(
    keyOf(),
    { ...header, stateEpoch: 1, createTimestamp: 0, writeTimestamp: 0, stateBatches },
    0
  )
  const next = withUpdate(large, { ...header, stateBatches: [batch(1, 1, 2)] })
  expect(next.ranges).toBe(large.ranges)
  expect(stateBatchesOf(next)[0]).toEqual(batch(0, 2, 2))
  expect(stateBatchesOf(large)).toEqual(stateBatches)
})
