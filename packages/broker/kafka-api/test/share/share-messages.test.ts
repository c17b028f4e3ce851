import { BrokerId, LeaderEpoch, PartitionIndex, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { PartitionResponse } from '@gregor/share'
import { expect, test } from '@jest/globals'
import { type ShareMessagePorts, shareResponses } from '../../src/share/share-messages.ts'

test('records name the leader that locked them, even if it refused the acknowledgements of the same request', () => {
  const nodeId = BrokerId(1)
  const image = { partition: () => ({ leader: nodeId, leaderEpoch: 5 }) }
  const ports = { nodeId, metadata: { image } } as unknown as ShareMessagePorts
  const refused: PartitionResponse = {
    topicId: TopicId('MkU3OEVBNTcwNTJENDM2Qg'),
    partition: PartitionIndex(0),
    leaderEpoch: LeaderEpoch(5),
    acknowledgeRefusal: { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, errorMessage: 'not the leader yet' }
  }
  const answers = [refused, { ...refused, acquired: [{ firstOffset: 3, lastOffset: 3, deliveryCount: 1 }] }]
  const { responses } = shareResponses(ports, { answers, listener: 'PLAINTEXT' }, (_, leader) => leader)
  expect(responses[0]!.partitions).toEqual([
    { leaderId: -1, leaderEpoch: -1 },
    { leaderId: 1, leaderEpoch: 5 }
  ])
})
