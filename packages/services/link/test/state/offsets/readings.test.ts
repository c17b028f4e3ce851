import { describe, expect, test } from '@jest/globals'
import type { Mirror } from '@gregor/metadata'
import type { PartitionReport } from '../../../src/reports.ts'
import {
  applicableOffsets,
  type Progress,
  type Reading,
  type TopicCut,
  whatDelays,
  withReading
} from '../../../src/state/offsets/readings.ts'
import { mirrorTopic } from '../../support/state.ts'

function readingOf(ends: Record<string, number[]>, topicId?: string): Reading {
  const stateOf = (name: string) => ({ topicId: topicId ?? `${name}-id`, ends: ends[name]!, leaderEpochs: [500] })
  return {
    atMs: 0,
    endsMs: 0,
    kind: 'exact',
    groups: new Map(),
    topics: new Map(Object.keys(ends).map((name) => [name, stateOf(name)]))
  }
}

/** One mirror named `out`, with one partition that has copied 10 records. */
function progressOf(report: Partial<PartitionReport> = {}, state: Mirror['state'] = 'copying'): Progress {
  const full = {
    isVerified: true,
    stableOffset: 10,
    committedOffset: 10,
    topic: 'out',
    partition: 0,
    openTransactions: [],
    ...report
  } as PartitionReport
  return {
    atMs: 500,
    mirrors: new Map([['out', mirrorTopic('out', 1, { state })]]),
    reports: new Map([['out-0', full]]),
    isAwaited: (topic) => topic === 'new',
    cuts: new Map(),
    storesCuts: true
  }
}

const open = { stableOffset: 4, openTransactions: [{ producerId: '1', producerEpoch: 0, firstOffset: 4 }] }
const withCut = (progress: Progress, cut: Partial<TopicCut> | undefined): Progress => ({
  ...progress,
  cuts: new Map([['out', cut && { ends: [10], isExact: true, endsMs: 0, ...cut }]])
})
const noCut = 'the transactions of out wait for a consistent cut'

test.each<[Reading, Progress, string | undefined]>([
  [readingOf({ out: [10] }), progressOf(), undefined],
  [readingOf({ out: [11] }), progressOf(), 'out-0 is behind the source'],
  [readingOf({ out: [10] }), withCut(progressOf(open), {}), undefined],
  [readingOf({ out: [10] }), withCut(progressOf(open), undefined), noCut],
  [readingOf({ out: [10] }), withCut(progressOf(), { ends: [9], endsMs: -1 }), noCut],
  [readingOf({ out: [10] }), withCut(progressOf(), { endsMs: -1 }), undefined],
  [readingOf({ out: [10] }), withCut(progressOf(open), { endsMs: -1 }), noCut],
  [readingOf({ out: [10] }), withCut(progressOf(open), { isExact: false, endsMs: 999 }), noCut],
  [readingOf({ out: [10] }), withCut(progressOf(open), { isExact: false, endsMs: 1000 }), undefined],
  [readingOf({ out: [10] }), { ...progressOf(open), storesCuts: false }, 'out-0 has an open transaction'],
  [readingOf({ out: [10] }), progressOf({ isVerified: false }), 'out-0 is not being copied'],
  [readingOf({ out: [10] }), progressOf({ skippedPurgedAgeMs: 501 }), undefined],
  [
    readingOf({ out: [10] }),
    progressOf({ skippedPurgedAgeMs: 499 }),
    'the source has purged records of out-0 before they were copied'
  ],
  [readingOf({ out: [10, 1] }), progressOf(), 'out-1 is not being copied'],
  [readingOf({ out: [10, 0] }), progressOf(), undefined],
  [readingOf({ out: [Infinity] }), progressOf(), 'the source did not return the end of out-0'],
  [readingOf({ out: [3] }, 'other'), progressOf(), 'topic out is missing at the source'],
  [readingOf({ out: [10], new: [1] }), progressOf(), 'topic new has no mirror yet'],
  [readingOf({ out: [10], clashing: [1] }), progressOf(), undefined],
  [readingOf({ out: [99] }), progressOf({}, 'paused'), undefined],
  [readingOf({}), progressOf({}, 'stopped'), undefined]
])(
  'a snapshot of group offsets waits until every running mirror has copied the matching records, case %#',
  (reading, progress, expected) => {
    expect(whatDelays(reading, progress)).toBe(expected)
  }
)

test.each([1, 30, 3600])(
  'with a steady lag of %i seconds, the age of the applied offsets is at most twice the lag',
  (lag) => {
    let waiting: { atMs: number }[] = []
    let applied = 0
    let [oldest, longest] = [0, 0]
    for (let now = 1; now < 4 * lag + 10; now++) {
      waiting = withReading(waiting, { atMs: now })
      const index = waiting.findLastIndex(({ atMs }) => atMs <= now - lag)
      applied = waiting[index]?.atMs ?? applied
      waiting = waiting.slice(index + 1)
      oldest = Math.max(oldest, now - applied)
      longest = Math.max(longest, waiting.length)
    }
    expect(oldest).toBeLessThanOrEqual(2 * lag)
    expect(longest).toBeLessThanOrEqual(12)
  }
)

describe('the offset that is stored', () => {
  function stored(offset: number, leaderEpoch: number, state: Mirror['state'], sourceEnd: number) {
    const offsets = [{ topic: 'out', partition: 0, offset, leaderEpoch, metadata: 'note' }]
    const group = { group: 'g', isShareGroup: false, offsets }
    const [found] = applicableOffsets(readingOf({ out: [sourceEnd] }), group, progressOf({}, state))
    return found && [found.offset, found.leaderEpoch, found.metadata]
  }

  test('keeps its epoch and metadata', () => expect(stored(10, 500, 'copying', 10)).toEqual([10, 500, 'note']))
  test("is never beyond the source's end", () => expect(stored(99, 3, 'copying', 10)).toEqual([10, -1, '']))
  test("is never beyond a paused mirror's end", () => expect(stored(20, 3, 'paused', 50)).toEqual([10, -1, '']))
  test("is never beyond a paused mirror's cut", () => {
    const offsets = [{ topic: 'out', partition: 0, offset: 9, leaderEpoch: 1, metadata: '' }]
    const progress = withCut(progressOf({}, 'paused'), { ends: [7] })
    const applied = applicableOffsets(readingOf({ out: [50] }), { group: 'g', isShareGroup: false, offsets }, progress)
    expect(applied).toMatchObject([{ offset: 7 }])
  })
  test('has its leader epoch cleared if the source never had that epoch', () =>
    expect(stored(5, 2 ** 31 - 1, 'copying', 10)).toEqual([5, -1, 'note']))
  test('is not updated for a stopped mirror', () => expect(stored(5, 3, 'stopped', 10)).toBeUndefined())
})
