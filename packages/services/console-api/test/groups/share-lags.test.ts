import { expect, test } from '@jest/globals'
import { shareLags } from '@gregor/admin/groups'
import type { LeaderReport } from '@gregor/admin/why'
import { emptiedTopics } from '../../src/groups/offset-store.ts'
import { withReadyLags } from '../../src/groups/share-lags.ts'

const at = (partition: number, startOffset: number | null, lag: number | null) => ({
  topic: 'jobs',
  partition,
  startOffset,
  lag,
  errorCode: 0
})
const report = (partition: number, readyOffset: number) =>
  ({ topic: 'jobs', partition, readyOffset, endOffset: 10, counts: { scheduled: 3 } }) as LeaderReport

test("a share group's time lag is measured from its first ready record, or from its start offset if no leader reports one", () => {
  const offsets = [at(0, 2, 5), at(1, 2, 3), at(2, 2, 8), at(3, 2, 8), at(4, null, null)]
  const reports = { partitions: [report(0, 8), report(1, 10), report(2, -1)], missing: [] }
  expect(withReadyLags({ partitions: shareLags(offsets, new Map()), reports })).toMatchObject([
    { committedOffset: 2, lag: 5, scheduled: 3, ready: { committedOffset: 8, lag: 2, lagSeconds: null } },
    { committedOffset: 2, lag: 3, scheduled: 3, ready: { lag: 0, lagSeconds: 0 } },
    { ready: { committedOffset: 2, lag: 8 } },
    { ready: { committedOffset: 2, lag: 8 } },
    { ready: { committedOffset: null, lag: null } }
  ])
})

test('a topic is removed from a share group only if the group has no offsets left in it', () => {
  const place = (topic: string, partition: number) => ({ topic, partition, from: 1, offset: 1, to: null })
  const before = [place('all', 0), place('all', 1), place('half', 0), place('half', 1), place('other', 0)]
  const moves = [...before.slice(0, 3), place('new', 0), { ...place('new', 1), to: 5 }]
  expect(emptiedTopics(moves, before)).toEqual(['all'])
})
