import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { respondToAll, findCommittedTopics } from '../groups/committed-topics.ts'
import { checkSinkGroup } from '../groups/sink-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'scheduler' | 'metadata' | 'groups' | 'sinkState'>

export const TOPIC_IDS_VERSION = 10

/**
 * OffsetCommit: v2-10
 *
 * Behavior:
 * - A partition that does not exist gets UNKNOWN_TOPIC_OR_PARTITION, or UNKNOWN_TOPIC_ID when no topic has the id. The
 *   other partitions are passed to the group coordinator, with both the topic name and the topic id.
 * - The group of a running sink connector is treated as if the connector were its member.
 *
 * Version notes:
 * - v2-4: retention time; v6: leader epochs (KIP-320); v7: static members (KIP-345)
 * - v9: members of consumer groups must send their current epoch (KIP-848); v10: topic ids instead of names (KIP-848)
 */
export const offsetCommitHandler = serve(OffsetCommitApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const checking = checkSinkGroup(ports, { group: request.groupId, change: 'commit' }, context)
    const refusal = checking && (await checking)
    if (refusal !== undefined) return { topics: request.topics.map((topic) => respondToAll(topic, refusal.errorCode)) }
    const version = context.apiVersion
    const byId = version >= TOPIC_IDS_VERSION
    const topics = await findCommittedTopics(ports, request.topics, { byId })
    // Skip the coordinator if nothing in the request exists. A request without topics still goes to the coordinator,
    // which validates the member.
    if (topics.known.length === 0 && request.topics.length > 0) return { topics: topics.answer([]) }
    const committed = await ports.groups.commitOffsets({ ...request, topics: topics.known }, version)
    return { topics: topics.answer(committed.topics) }
  },
  failed: ({ errorCode }, { topics }) => ({ topics: topics.map((topic) => respondToAll(topic, errorCode)) }),
  errorCodes: ({ topics }) => topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode))
}))
