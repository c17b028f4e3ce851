import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { type ShareOffsetPorts, sharePositions } from '../../src/lag/share-offsets.ts'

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
        logEpochs: []
      })
  }
}

test.each([
  ['mail', ['0@7', '1@unknown', '2@unknown']],
  ['mail.redrive', ['0@7', '2@unknown']]
])('a partition without a start offset is omitted only for a redrive group: %s', async (group, expected) => {
  const positions = await sharePositions(ports, group, new Map([[topicId, [0, 1, 2]]]))
  expect(positions.map(({ partition, offset }) => `${partition}@${offset ?? 'unknown'}`)).toEqual(expected)
})
