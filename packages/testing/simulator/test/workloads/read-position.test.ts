import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { PartitionData } from '@gregor/protocol/messages/fetch'
import { checkCode } from '../../src/workloads/history/codes.ts'
import { LogHistory } from '../../src/workloads/history/log-history.ts'
import { advance, ask, startOf } from '../../src/workloads/log/read-position.ts'
import { breaks, placed, Scenario } from './batches.ts'

const response = (more: Partial<PartitionData>): PartitionData => ({
  partitionIndex: 0,
  errorCode: ErrorCode.NONE,
  highWatermark: 1,
  lastStableOffset: 1,
  logStartOffset: 0,
  divergingEpoch: { epoch: -1, endOffset: -1 },
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
  snapshotId: { endOffset: -1, epoch: -1 },
  abortedTransactions: null,
  preferredReadReplica: -1,
  records: null,
  ...more
})

function verdictOn(data: Partial<PartitionData>): unknown {
  const position = { ...startOf(new Scenario().history), offset: 1, leaderEpoch: 2 }
  try {
    advance(position, ask('reader', position), response(data))
  } catch (error) {
    return error
  }
  return undefined
}

describe('the fetch response check', () => {
  test('advances the position and tracks the epoch of the records', () => {
    const scenario = new Scenario()
    const position = startOf(scenario.history)
    const records = placed(scenario.send('all', { records: 2 }), 0, 4)
    advance(position, ask('reader', position), response({ records, highWatermark: 2 }))
    expect(position).toMatchObject({ offset: 2, lastEpoch: 4 })
  })

  test('rejects an out-of-range error for a position that the consumer has already reached (B32)', () => {
    expect(verdictOn({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE })).toMatchObject(breaks('B32'))
  })

  test('rejects a diverging epoch that would discard records that were already read (P13)', () => {
    expect(verdictOn({ divergingEpoch: { epoch: 1, endOffset: 0 } })).toMatchObject(breaks('P13'))
  })

  test('rejects an increase in the log start offset if nothing was deleted (P15)', () => {
    expect(verdictOn({ logStartOffset: 1 })).toMatchObject(breaks('P15'))
  })

  test('allows a leader change', () => {
    expect(verdictOn({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })).toBeUndefined()
  })
})

describe('error codes (B24)', () => {
  test.each(['Produce', 'Fetch', 'ListOffsets', 'InitProducerId', 'JoinGroup', 'OffsetCommit'] as const)(
    '%s must never return UNKNOWN_SERVER_ERROR',
    (api) => {
      expect(() => checkCode(api, ErrorCode.UNKNOWN_SERVER_ERROR, 'client')).toThrow(/B24/)
      expect(() => checkCode(api, ErrorCode.NONE, 'client')).not.toThrow()
    }
  )
})

test('two producers must not get the same producer id (T1)', () => {
  const history = new LogHistory({ topics: [] })
  history.gotProducerId(5, 'one')
  expect(() => history.gotProducerId(5, 'other')).toThrow(/T1/)
})
