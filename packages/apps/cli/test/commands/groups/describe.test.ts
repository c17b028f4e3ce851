import { expect, test } from '@jest/globals'
import { notesOn } from '../../../src/commands/groups/describe.ts'

test('a note explains why the lag of a partition without a leader is unknown', () => {
  const known = { topic: 't', partition: 0, committedOffset: 5, endOffset: 5, stableOffset: 5, lag: 0, lagSeconds: 0 }
  const offline = { ...known, partition: 1, endOffset: null, stableOffset: null, lag: null, lagSeconds: null }
  expect(notesOn('g', [known])).toEqual([])
  expect(notesOn('g', [known, offline])).toEqual([
    'No leader responded for t-1, so the lag there is unknown. Run `gregor doctor` to see why.'
  ])
  expect(notesOn('g', [{ ...offline, isUnsubscribed: true }])).toEqual([
    expect.stringContaining('no longer subscribes')
  ])
})
