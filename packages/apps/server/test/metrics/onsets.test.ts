import { expect, test } from '@jest/globals'
import type { PartitionImage } from '@gregor/metadata'
import { Onsets } from '../../src/metrics/onsets.ts'

/** Applies these ISRs to a partition at times 1, 2 and so on, and returns the recorded onset times. */
function onsetAfter(...isrs: number[][]) {
  const onsets = new Onsets()
  const states = isrs.map((isr) => ({ replicas: [1, 2, 3], isr, leader: isr[0] ?? -1 }) as unknown as PartitionImage)
  for (let time = 1; time < states.length; time++) {
    onsets.apply(
      { partitions: [{ before: states[time - 1], after: states[time]! }], brokers: [] },
      { brokers: new Map() },
      time
    )
  }
  return onsets.partitions.get(states.at(-1)!)
}

test('records the times of both the first and the most recent replica loss', () => {
  expect(onsetAfter([1, 2, 3], [1, 2], [1], [1, 3])).toEqual({ lackingMs: 1, worseMs: 2 })
})

test('clears both onset times when the ISR is complete again', () => {
  expect(onsetAfter([1, 2, 3], [1], [1, 2, 3])).toBeUndefined()
  expect(onsetAfter([1, 2, 3], [1], [1, 2, 3], [2, 3])).toEqual({ lackingMs: 3, worseMs: 3 })
})

test('does not record a time for a replica that was lost before this broker started', () => {
  expect(onsetAfter([1, 2], [])).toEqual({ worseMs: 1 })
})
