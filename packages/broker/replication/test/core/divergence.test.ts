import { describe, expect, test } from '@jest/globals'
import { LeaderEpoch, Offset } from '@gregor/base'
import { compareLogs, truncationPoint, type EpochHistory } from '../../src/core/divergence.ts'

/** Creates a log from its ordered `[epoch, startOffset]` pairs and its end offset. */
function log(epochs: readonly (readonly [number, number])[], end: number, start = 0): EpochHistory {
  return {
    logStartOffset: Offset(start),
    localStartOffset: Offset(start),
    logEndOffset: Offset(end),
    endOffsetForEpoch: (wanted) => {
      const at = epochs.findLastIndex(([epoch]) => epoch <= wanted)
      const found = epochs[at]
      if (found === undefined) return undefined
      return { epoch: LeaderEpoch(found[0]), endOffset: Offset(epochs[at + 1]?.[1] ?? end) }
    }
  }
}

const follower = (lastEpoch: number, end: number): { logEndOffset: Offset; lastEpoch: LeaderEpoch } => ({
  lastEpoch: LeaderEpoch(lastEpoch),
  logEndOffset: Offset(end)
})

describe('compareLogs handles', () => {
  test.each([
    ['equal end offsets', log([[1, 0]], 10), follower(1, 10), { kind: 'equal', nextOffset: 10 }],
    [
      'a follower that is behind in the same epoch',
      log([[1, 0]], 10),
      follower(1, 4),
      { kind: 'equal', nextOffset: 4 }
    ],
    [
      'a follower that is several epochs behind',
      log(
        [
          [1, 0],
          [3, 5]
        ],
        10
      ),
      follower(1, 5),
      { kind: 'equal', nextOffset: 5 }
    ],
    ['two empty logs', log([], 0), follower(-1, 0), { kind: 'equal', nextOffset: 0 }],
    ['an empty follower', log([[1, 0]], 10), follower(-1, 0), { kind: 'equal', nextOffset: 0 }],
    [
      'a follower that appended more in an epoch (KIP-101)',
      log(
        [
          [1, 0],
          [2, 6]
        ],
        10
      ),
      follower(1, 9),
      { kind: 'diverged', epochEnd: { epoch: 1, endOffset: 6 } }
    ],
    [
      'a follower with a longer log than the leader',
      log([[1, 0]], 5),
      follower(1, 9),
      { kind: 'diverged', epochEnd: { epoch: 1, endOffset: 5 } }
    ],
    [
      'an epoch that the leader never saw (KIP-279, B14)',
      log(
        [
          [1, 0],
          [3, 6]
        ],
        10
      ),
      follower(2, 6),
      { kind: 'diverged', epochEnd: { epoch: 1, endOffset: 6 } }
    ],
    [
      'a follower with a later epoch',
      log([[1, 0]], 10),
      follower(5, 7),
      { kind: 'diverged', epochEnd: { epoch: 1, endOffset: 10 } }
    ],
    ['a follower below the log start', log([[4, 50]], 90, 50), follower(1, 20), { kind: 'reset', startOffset: 50 }],
    [
      'a follower whose epochs the leader no longer has',
      log([[4, 50]], 90, 50),
      follower(1, 60),
      { kind: 'reset', startOffset: 50 }
    ],
    [
      "a follower that has older epochs and ends at the leader's log start offset, even in the middle of a batch",
      log([[4, 50]], 90, 50),
      follower(1, 50),
      { kind: 'reset', startOffset: 50 }
    ],
    [
      'a follower with older epochs when the leader has no records',
      log([[4, 50]], 50, 50),
      follower(1, 50),
      { kind: 'equal', nextOffset: 50 }
    ],
    [
      "an empty follower beyond the leader's end offset",
      log([[1, 0]], 10),
      follower(-1, 40),
      { kind: 'reset', startOffset: 0 }
    ]
  ])('%s', (_, leader, end, verdict) => {
    expect(compareLogs(leader, end)).toEqual(verdict)
  })
})

describe('truncationPoint', () => {
  const leader = (epoch: number, endOffset: number, logStartOffset = 0): Parameters<typeof truncationPoint>[1] => ({
    epochEnd: { epoch: LeaderEpoch(epoch), endOffset: Offset(endOffset) },
    logStartOffset: Offset(logStartOffset)
  })

  test.each([
    [
      'P11: uses the leader’s epoch end if it is earlier',
      log([[1, 0]], 9),
      leader(1, 6),
      { kind: 'truncate', offset: 6 }
    ],
    [
      'P11: uses the follower’s epoch end if it is earlier',
      log(
        [
          [1, 0],
          [2, 4]
        ],
        9
      ),
      leader(1, 6),
      { kind: 'truncate', offset: 4 }
    ],
    [
      'B14: uses the previous epoch if the leader’s epoch is unknown',
      log(
        [
          [1, 0],
          [4, 5]
        ],
        9
      ),
      leader(3, 8),
      { kind: 'truncate', offset: 5 }
    ],
    [
      'B13: also truncates an empty epoch at the end of the log',
      log(
        [
          [1, 0],
          [4, 9]
        ],
        9
      ),
      leader(3, 20),
      { kind: 'truncate', offset: 9 }
    ],
    [
      "restarts at the leader's log start if the logs have nothing in common",
      log([[4, 2]], 9, 2),
      leader(3, 8),
      { kind: 'reset', offset: 0 }
    ],
    [
      'B16: handles a truncation below the log start',
      log([[4, 50]], 90, 50),
      leader(4, 40, 30),
      { kind: 'reset', offset: 30 }
    ],
    [
      "keeps the committed position if the logs diverge at the follower's log start",
      log([[4, 0]], 90, 50),
      leader(4, 50, 30),
      { kind: 'reset', offset: 50 }
    ],
    [
      "restarts at the leader's log start if the leader has deleted more records than the follower",
      log([[4, 0]], 90, 50),
      leader(4, 50, 50),
      { kind: 'reset', offset: 50 }
    ]
  ])('%s', (_, own, theirs, cut) => {
    expect(truncationPoint(own, theirs)).toEqual(cut)
  })
})
