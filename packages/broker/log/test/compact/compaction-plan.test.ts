import { describe, expect, test } from '@jest/globals'
import { type CompactionRules, planCompaction, type SegmentToCompact } from '../../src/compact/compaction-plan.ts'
import { at } from '../support/logs.ts'

/** Segments of 100 bytes and ten offsets each, one a minute old, the next two … */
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

describe('what is compacted', () => {
  test.each<readonly [string, Given, Partial<ReturnType<typeof plan>>]>([
    ['all but the last segment', {}, { endOffset: at(40), dirtyRatio: 1, isDue: true, waitMs: Infinity }],
    ['nothing when nothing is new', { cleanedOffset: at(40) }, { dirtyRatio: 0, isDue: false, waitMs: Infinity }],
    ['nothing when half is new', { cleanedOffset: at(20) }, { dirtyRatio: 0.5, isDue: false }],
    ['all when more than that is new', { cleanedOffset: at(20), ratio: 0.49 }, { endOffset: at(40), isDue: true }],
    // A pass that ended within a segment has left it half new: it counts on both sides.
    ['the rest of a segment', { cleanedOffset: at(25) }, { dirtyRatio: 2 / 5, isDue: false }],
    ['segments below what is stable', { stableOffset: at(25) }, { endOffset: at(20), isDue: true, waitMs: 0 }],
    ['none while the first is not stable', { stableOffset: at(5) }, { endOffset: at(0), isDue: false, waitMs: 0 }],
    ['what is old enough', { minLagMs: 60_001 }, { endOffset: at(20), isDue: true, waitMs: 1 }],
    ['nothing while all is young', { minLagMs: 300_000 }, { endOffset: at(0), isDue: false, waitMs: 120_000 }],
    [
      'what is overdue, though little is new',
      { cleanedOffset: at(30), maxLagMs: 59_999 },
      { endOffset: at(40), isDue: true }
    ],
    ['nothing before it is overdue', { cleanedOffset: at(30), maxLagMs: 60_000 }, { isDue: false, waitMs: 1 }]
  ])('%s', (_, given, expected) => {
    expect(plan(given)).toMatchObject(expected)
  })
})
