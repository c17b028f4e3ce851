// kafka-replica-verification compares the records of all replicas. It uses a special replica id to fetch from them.
import { beforeAll, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { FullCluster } from './full-cluster.ts'

let full: FullCluster
beforeAll(async () => {
  full = await FullCluster.start()
  // The last transaction marker may not have reached the follower yet.
  await full.cluster.run(500, () => false)
}, 60_000)

test.each([
  [4, { replicaId: -2 }],
  [18, { replicaState: { replicaId: -2 } }]
])('v%i: every replica, including followers, responds from its own log', async (version, who) => {
  const partitions = [{ partition: 1, fetchOffset: 0, partitionMaxBytes: 1_000_000 }]
  const topic = { topic: 'full', topicId: full.topicId }
  const copies: Buffer[] = []
  await full.live(async () => {
    for (const link of full.links.values()) {
      const { responses } = await link.request(FetchApi, version, {
        ...who,
        maxWaitMs: 100,
        minBytes: 1,
        maxBytes: 1_000_000,
        topics: [{ ...topic, partitions }]
      })
      const { errorCode, records } = responses[0]!.partitions[0]!
      expect(errorCode).toBe(ErrorCode.NONE)
      copies.push(records!)
    }
  })
  expect(copies[0]!.length).toBeGreaterThan(0)
  expect(copies[1]).toEqual(copies[0])
})
