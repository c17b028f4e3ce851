import { expect, test } from '@jest/globals'
import { progressBefore, type QueueOffset } from '../../../src/state/queues/progress.ts'

const done = (firstOffset: number, lastOffset: number) => ({
  firstOffset,
  lastOffset,
  deliveryState: 2,
  deliveryCount: 1
})
const note = (offset: number) => ({
  offset,
  revision: 1,
  failedAttempt: 1,
  errorText: 'x',
  cause: '',
  undeliveredAttempt: 0
})
const state = { stateBatches: [done(11, 14), done(16, 19)], notes: [note(10), note(15)] }
const found: QueueOffset = {
  topic: 'jobs',
  partition: 0,
  offset: 10,
  leaderEpoch: -1,
  metadata: '',
  progress: { revision: 'a', seenEnd: 20, state }
}

test('a state within the log is kept as it is', () => {
  expect(progressBefore(found, 20)).toBe(found)
})

test('records beyond the end are not finished, and the cut state does not pass for the whole', () => {
  expect(progressBefore(found, 13).progress).toEqual({
    revision: 'a 13',
    seenEnd: 13,
    state: { stateBatches: [done(11, 12)], notes: [note(10)] }
  })
  expect(progressBefore(found, 10).progress).toBeUndefined()
})

test('a state that the source has already limited keeps its revision', () => {
  const limited = { ...found, progress: { revision: 'a', seenEnd: 13, state } }
  expect(progressBefore(limited, 13).progress).toMatchObject({ revision: 'a', state: { stateBatches: [done(11, 12)] } })
})
