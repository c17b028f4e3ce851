import { expect, test } from '@jest/globals'
import { nextActivity } from '../../src/topics/activity.ts'

const before = { end: 100, atMs: 0, recordsPerSecond: 7, lastWriteMs: 5 }

test.each([
  ['new records update the rate and clear the last write time', 130, 3000, 10, undefined],
  ['an idle partition keeps its last write time', 100, 600_000, 0, 5],
  ['a second sample taken immediately does not change the rate', 101, 10, 7, undefined],
  ['a sample after a long interval gives no rate', 130, 600_000, undefined, undefined],
  ['a truncated log resets the activity', 90, 3000, undefined, undefined]
])('%s', (_, end, atMs, recordsPerSecond, lastWriteMs) => {
  expect(nextActivity(before, end, atMs)).toMatchObject({ recordsPerSecond, lastWriteMs })
})
