import { expect, test } from '@jest/globals'
import type { Session } from '../../src/session.ts'
import { redrivePositions } from '../../src/queues/redrive-positions.ts'

test.each([
  ['the log still has the records', 3, 9, 5],
  ['the log has lost records', 3, 2, 2],
  ['the leader does not know the epoch yet', 3, -1, 5],
  ['no epoch was saved', -1, 2, 5]
])('a position that was saved at offset 5, if %s', async (_, leaderEpoch, endOffset, offset) => {
  const partitions = [{ partitionIndex: 0, startOffset: 5, leaderEpoch, lag: 0, errorCode: 0 }]
  const groups = [{ groupId: 'mail.redrive', errorCode: 0, topics: [{ topicName: 'dlq.mail', partitions }] }]
  const leader = { request: async () => ({ topics: [{ partitions: [{ errorCode: 0, endOffset }] }] }) }
  const cluster = {
    coordinator: async () => ({ request: async () => ({ groups }) }),
    withLeader: (_at: unknown, call: (connection: unknown) => unknown) => call(leader)
  }
  expect(await redrivePositions({ cluster } as unknown as Session, 'mail.redrive')).toEqual([
    { topic: 'dlq.mail', partition: 0, offset }
  ])
})
