import { expect } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { type Client, ok } from './client.ts'

/** These groups cover most of the 50 partitions of `__consumer_offsets`. Some of their ids have negative hashes. */
const groups = Array.from({ length: 100 }, (_, index) => `${(index * 7919).toString(36)}-billing-service`)

/** Commits a different offset in partition 0 for each group: `first`, `first + 1` and so on. */
export async function commitOffsets(client: Client, name: string, first: number): Promise<void> {
  await forEachGroup((groupId, index) => {
    const partitions = [{ partitionIndex: 0, committedOffset: first + index, committedMetadata: '' }]
    const request = { groupId, memberId: '', topics: [{ name, topicId: ZERO_TOPIC_ID, partitions }] }
    return client.atCoordinator('group', groupId, async (connection) =>
      ok((await connection.request(OffsetCommitApi, 8, request)).topics[0]!.partitions[0]!)
    )
  })
}

/**
 * Checks that every group has the offset that `commitOffsets` committed. If `first` is undefined, no group may have an
 * offset.
 */
export async function expectOffsets(client: Client, name: string, first: number | undefined): Promise<void> {
  const offsets = await forEachGroup((groupId) =>
    client.atCoordinator('group', groupId, async (connection) => {
      const response = await connection.request(OffsetFetchApi, 7, {
        groupId,
        topics: [{ name, partitionIndexes: [0] }]
      })
      return ok(ok(response).topics[0]!.partitions[0]!).committedOffset
    })
  )
  expect(offsets).toEqual(groups.map((_, index) => (first === undefined ? -1 : first + index)))
}

/** Handles ten groups at a time, so that retries do not flood a cluster that is electing leaders. */
async function forEachGroup<Result>(work: (group: string, index: number) => Promise<Result>): Promise<Result[]> {
  const results: Result[] = []
  for (let from = 0; from < groups.length; from += 10) {
    results.push(...(await Promise.all(groups.slice(from, from + 10).map((group, index) => work(group, from + index)))))
  }
  return results
}
