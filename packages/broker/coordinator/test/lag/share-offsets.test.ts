import { expect, test } from '@jest/globals'
import { ErrorCode, ShareDetail } from '@gregor/protocol'
import type { LagPorts } from '../../src/lag/ports.ts'
import { describeShareOffsets, type ShareOffsetPorts, sharePositions } from '../../src/lag/share-offsets.ts'
import { withoutState } from '../../src/share/share-key.ts'

const topicId = 'AAAAAAAAAAAAAAAAAAAAAQ'
/** Partition 0 has a start offset, partition 1 has none, and the state of partition 2 is unreadable. */
const ports: ShareOffsetPorts = {
  topics: { byName: () => undefined, nameOf: () => 't', names: () => [] },
  lag: undefined,
  states: {
    readSummary: ({ partition }) =>
      Promise.resolve({
        errorCode: partition === 2 ? ErrorCode.COORDINATOR_NOT_AVAILABLE : ErrorCode.NONE,
        errorMessage: null,
        stateEpoch: 0,
        leaderEpoch: 0,
        startOffset: partition === 0 ? 7 : -1,
        deliveryCompleteCount: 0,
        logEpochs: [],
        seenEndOffset: -1,
        revision: ''
      }),
    read: () => Promise.resolve(withoutState(0))
  }
}

test.each([
  ['mail', ['0@7', '1@unknown', '2@unknown']],
  ['mail.redrive', ['0@7', '2@unknown']]
])('a partition without a start offset is omitted only for a redrive group: %s', async (group, expected) => {
  const positions = await sharePositions(ports, group, new Map([[topicId, [0, 1, 2]]]))
  expect(positions.map(({ partition, offset }) => `${partition}@${offset ?? 'unknown'}`)).toEqual(expected)
})

test.each([
  ['has lost nothing', 2, 15, [10, 8]],
  ['has lost everything', 2, 0, [0, 20]],
  ['has lost everything after the start offset', 2, 10, [10, 10]],
  ['has lost only unfinished records', 0, 12, [10, 10]],
  ['may have lost some of the completed records', 2, 12, [10, -1]],
  ['cannot be checked', 2, undefined, [10, -1]]
])('a group at offset 10 that has seen 15 of 20 offsets, if the log %s', async (_, done, keptEnd, [start, lag]) => {
  const state = { leaderEpoch: 1, startOffset: 10, seenEndOffset: 15, logEpochs: [{ epoch: 1, startOffset: 0 }] }
  const leader: Partial<LagPorts> = {
    leaderOf: () => 1,
    leaderEpochOf: () => 2,
    ends: () => Promise.resolve([20]),
    keptEnds: () => (keptEnd === undefined ? Promise.reject(new Error('no response')) : Promise.resolve([keptEnd]))
  }
  const afterElection = {
    topics: { ...ports.topics, byName: () => ({ id: topicId, partitionCount: 1 }) },
    lag: leader,
    states: { readSummary: () => Promise.resolve({ ...withoutState(0), ...state, deliveryCompleteCount: done }) }
  } as unknown as ShareOffsetPorts
  const initialized = new Map([[topicId, [0]]])
  const [topic] = await describeShareOffsets(
    afterElection,
    { groupId: 'mail', topics: null },
    { initialized, added: new Map() }
  )
  expect(topic!.partitions).toMatchObject([{ startOffset: start, lag }])
  const [position] = await sharePositions(afterElection, 'mail', initialized)
  expect(position!.offset === undefined ? -1 : 20 - position!.offset - position!.doneCount!).toBe(lag)
})

test.each([
  ['has lost nothing', 15, { errorCode: 0, startOffset: 10, seenEndOffset: 15 }],
  ['has lost the last finished records', 12, { errorCode: 0, startOffset: 10, seenEndOffset: 12 }],
  ['has lost records before the start offset', 4, { errorCode: 0, startOffset: 4, seenEndOffset: 4 }],
  ['cannot be checked', undefined, { errorCode: ErrorCode.LEADER_NOT_AVAILABLE, stateBatches: undefined }]
])('a link learns how much of a state still holds, if the log %s', async (_, keptEnd, expected) => {
  const stateBatches = [{ firstOffset: 11, lastOffset: 14, deliveryState: 2, deliveryCount: 1 }]
  const state = { ...withoutState(0), leaderEpoch: 1, startOffset: 10, seenEndOffset: 15, revision: 'a', stateBatches }
  const afterElection = {
    topics: { ...ports.topics, byName: () => ({ id: topicId, partitionCount: 2 }) },
    lag: { leaderOf: () => 1, leaderEpochOf: () => 2, ends: async () => [20], keptEnds: async () => [keptEnd] },
    states: { readSummary: async () => ({ ...state, stateBatches: undefined }), read: async () => state }
  } as unknown as ShareOffsetPorts
  const partitions = { initialized: new Map([[topicId, [0]]]), added: new Map([[topicId, [1]]]) }
  const [topic] = await describeShareOffsets(
    afterElection,
    { groupId: 'g', topics: null },
    partitions,
    ShareDetail.state
  )
  expect(topic!.partitions.map((found) => ({ stateBatches: undefined, ...found }))).toMatchObject([
    { stateBatches, ...expected },
    { partitionIndex: 1, startOffset: 0 }
  ])
})
