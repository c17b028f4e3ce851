import { describe, expect, test } from '@jest/globals'
import { type CompactionRules, planCompaction, type SegmentToCompact } from '../../src/compact/compaction-plan.ts'
import { at } from '../support/logs.ts'

/** Each segment has 100 bytes and ten offsets. The segments were written one minute apart. */
const segments: readonly SegmentToCompact[] = [0, 1, 2, 3].map((index) => ({
  baseOffset: at(index * 10),
  sizeBytes: 100,
  newestMs: 1_000_000 - (3 - index) * 60_000,
  oldestMs: 1_000_000 - (4 - index) * 60_000
}))

interface Given extends Partial<Omit<CompactionRules, 'config'>> {
  readonly minLagMs?: number
  readonly maxLagMs?: number
  readonly ratio?: number
}

function plan({ minLagMs = 0, maxLagMs = Infinity, ratio = 0.5, ...rules }: Given) {
  return planCompaction(segments, {
    isUnfinished: false,
    cleanedOffset: at(0),
    activeOffset: at(40),
    stableOffset: at(1000),
    nowMs: 1_000_000,
    ...rules,
    config: { 'min.compaction.lag.ms': minLagMs, 'max.compaction.lag.ms': maxLagMs, 'min.cleanable.dirty.ratio': ratio }
  })
}

describe('the compaction plan', () => {
  test.each<readonly [string, Given, Partial<ReturnType<typeof plan>>]>([
    ['covers all but the last segment', {}, { endOffset: at(40), dirtyRatio: 1, isDue: true, waitMs: Infinity }],
    ['is not due if no segment is dirty', { cleanedOffset: at(40) }, { dirtyRatio: 0, isDue: false, waitMs: Infinity }],
    ['is not due if half of the log is dirty', { cleanedOffset: at(20) }, { dirtyRatio: 0.5, isDue: false }],
    [
      'is due if more than half of the log is dirty',
      { cleanedOffset: at(20), ratio: 0.49 },
      { endOffset: at(40), isDue: true }
    ],
    // If the last pass stopped inside a segment, that segment counts as both clean and dirty.
    [
      'includes the rest of a partially compacted segment',
      { cleanedOffset: at(25) },
      { dirtyRatio: 2 / 5, isDue: false }
    ],
    [
      'covers only segments below the stable offset',
      { stableOffset: at(25) },
      { endOffset: at(20), isDue: true, waitMs: 0 }
    ],
    [
      'covers nothing while the first segment is unstable',
      { stableOffset: at(5) },
      { endOffset: at(0), isDue: false, waitMs: 0 }
    ],
    ['covers only segments that are old enough', { minLagMs: 60_001 }, { endOffset: at(20), isDue: true, waitMs: 1 }],
    [
      'covers nothing while all segments are too recent',
      { minLagMs: 300_000 },
      { endOffset: at(0), isDue: false, waitMs: 120_000 }
    ],
    [
      'is due if records are overdue, even with a low dirty ratio',
      { cleanedOffset: at(30), maxLagMs: 59_999 },
      { endOffset: at(40), isDue: true }
    ],
    [
      'is not due until some records are overdue',
      { cleanedOffset: at(30), maxLagMs: 60_000 },
      { isDue: false, waitMs: 1 }
    ]
  ])('%s', (_, given, expected) => {
    expect(plan(given)).toMatchObject(expected)
  })
})
