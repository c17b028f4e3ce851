import { randomBytes } from 'node:crypto'
import { ConsumerGroupHeartbeatApi } from '../../../../packages/shared/protocol/dist/messages/consumer-group-heartbeat.js'
import { OffsetCommitApi } from '../../../../packages/shared/protocol/dist/messages/offset-commit.js'
import { openConnection } from '../../connection.mjs'
import { createTopic } from '../../topics.mjs'
import { growth } from '../growth.mjs'
import { askUntilAnswered, coordinatorsOf } from './ask.mjs'
import { refused } from './refused.mjs'

const SIZES = [100, 300, 1000]
const LEAVES = -1

/** Many groups with one member each. Each member joins, commits an offset and leaves. */
export const groupsAtOnce = growth(SIZES, (cluster, size) =>
  joining(
    cluster,
    Array.from({ length: size }, (_, index) => `group-${size}-${index}`)
  )
)

/** Many members join one group. */
export const membersAtOnce = growth(SIZES, (cluster, size) =>
  joining(
    cluster,
    Array.from({ length: size }, () => `group-of-${size}`)
  )
)

/**
 * Runs one member per entry in `groups`, each on its own connection. Connections are opened on demand, because a broker
 * closes idle ones.
 */
async function joining(cluster, groups) {
  const { name, topicId } = await createTopic(cluster, { name: `read-by-${groups[0]}`, partitions: 12 })
  const coordinators = await coordinatorsOf(cluster.ports[0], [...new Set(groups)], 0)
  const members = groups.map((groupId) => ({ groupId, memberId: randomBytes(16).toString('base64url') }))
  const all = async (work) => refused(await Promise.all(members.map(work)), members.length)
  const beat = ({ groupId, memberId, connection }, memberEpoch) =>
    askUntilAnswered(() =>
      connection.request(ConsumerGroupHeartbeatApi, 1, {
        groupId,
        memberId,
        memberEpoch,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: [name],
        topicPartitions: []
      })
    )
  return {
    join: () =>
      all(async (member) => {
        member.connection = await openConnection(coordinators.get(member.groupId))
        const response = await beat(member, 0)
        member.memberEpoch = response.memberEpoch
        return response
      }),
    commit: () =>
      all(async ({ groupId, memberId, memberEpoch, connection }) => {
        const partitions = [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }]
        const topics = [{ name, topicId, partitions }]
        const asked = { groupId, memberId, generationIdOrMemberEpoch: memberEpoch, topics }
        const response = await connection.request(OffsetCommitApi, 9, asked)
        return response.topics[0].partitions[0]
      }),
    leave: async () => {
      const wrong = await all((member) => beat(member, LEAVES))
      for (const { connection } of members) connection.close()
      return wrong
    }
  }
}
