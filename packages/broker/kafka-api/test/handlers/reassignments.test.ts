import { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import { describe, expect, test } from '@jest/globals'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { ListPartitionReassignmentsApi } from '@gregor/protocol/messages/list-partition-reassignments'
import { Harness } from '../support/harness.ts'

/** The second partition of t is moving from brokers 1 and 2 to brokers 3 and 2. */
function moving(): Harness {
  const harness = new Harness()
  const topicId = TopicId(harness.cluster.addTopic({ name: 't', leaders: [1, 1], replicas: [1, 2] }))
  harness.cluster.addTopic({ name: 'u', leaders: [1] })
  const reassignment = { original: [1, 2].map(BrokerId), target: [3, 2].map(BrokerId) }
  harness.cluster.replay([{ type: 'reassignment', topicId, partition: PartitionIndex(1), reassignment }])
  return harness
}

describe('ListPartitionReassignments', () => {
  const partitions = [{ partitionIndex: 1, replicas: [1, 2], addingReplicas: [3], removingReplicas: [1] }]
  test.each([
    ['all', null, [{ name: 't', partitions }]],
    ['the requested partitions', [{ name: 't', partitionIndexes: [0, 1, 7] }], [{ name: 't', partitions }]],
    [
      'nothing for partitions that are not moving or do not exist',
      [
        { name: 't', partitionIndexes: [0] },
        { name: 'u', partitionIndexes: [0] },
        { name: 'unknown', partitionIndexes: [0] }
      ],
      []
    ]
  ])('returns %s', async (_, topics, listed) => {
    const response = await moving().call(ListPartitionReassignmentsApi, 0, { topics })
    expect(response).toMatchObject({ errorCode: ErrorCode.NONE, topics: listed })
  })
})

describe('canceling a reassignment that is no longer in progress', () => {
  const cancel = async (harness: Harness, partitionIndex: number): Promise<number> => {
    const over = { partitionIndex, errorCode: ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, errorMessage: 'none' }
    const responses = [{ name: 't', partitions: [over] }]
    const good = {
      throttleTimeMs: 0,
      allowReplicationFactorChange: true,
      errorCode: ErrorCode.NONE,
      errorMessage: null
    }
    harness.controller.answers.set(ApiKey.AlterPartitionReassignments, { ...good, responses })
    const topics = [{ name: 't', partitions: [{ partitionIndex, replicas: null }] }]
    const response = await harness.call(AlterPartitionReassignmentsApi, 1, { topics })
    return response.responses[0]!.partitions[0]!.errorCode
  }

  test('returns an error', async () => {
    expect(await cancel(moving(), 1)).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS)
  })

  test('succeeds on a retry if the previous controller had already canceled the reassignment', async () => {
    const harness = moving()
    harness.controller.moves = true
    expect(await cancel(harness, 1)).toBe(ErrorCode.NONE)
    expect(await cancel(harness, 0)).toBe(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS)
  })
})
