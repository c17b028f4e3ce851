import { expect, test } from '@jest/globals'
import { coordinatorLog } from '../../../src/node/coordinators/coordinator-log.ts'

test('a coordinator inherits the partitions that it leads, except for new partitions and offline replicas', () => {
  const partitions = [
    { partition: 0, leader: 1, leaderEpoch: 3 },
    { partition: 1, leader: 2, leaderEpoch: 3 },
    { partition: 2, leader: 1, leaderEpoch: 0 },
    { partition: 3, leader: 1, leaderEpoch: 3 },
    { partition: 4, leader: 1, leaderEpoch: 1 }
  ]
  const log = coordinatorLog({
    topic: '__consumer_offsets',
    nodeId: 1,
    image: { topicByName: () => ({ partitions }) } as never,
    replicas: { isOffline: (_topicId: unknown, partition: number) => partition === 3 } as never,
    timeoutMs: 5000
  })

  expect(log.inheritedPartitions()).toEqual([0, 4])
})
