import { expect, test } from '@jest/globals'
import { nextActivity } from '../../src/topics/activity.ts'

const before = { end: 100, atMs: 0, recordsPerSecond: 7, lastWriteMs: 5 }

test.each([
  ['new records update the rate and clear the time of the last write', 130, 3000, 10, undefined],
  ['an idle partition keeps the time of its last write', 100, 600_000, 0, 5],
  ['the rate does not change if a second sample immediately follows the first', 101, 10, 7, undefined],
  ['no rate is computed if the samples are too far apart', 130, 600_000, undefined, undefined],
  ['a truncated log resets the activity', 90, 3000, undefined, undefined]
])('%s', (_, end, atMs, recordsPerSecond, lastWriteMs) => {
  expect(nextActivity(before, end, atMs)).toMatchObject({ recordsPerSecond, lastWriteMs })
})
