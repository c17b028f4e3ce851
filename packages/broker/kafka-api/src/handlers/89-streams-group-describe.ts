import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import { undescribedGroup, withGroupOperations } from '../groups/described-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

type Ports = PortsOf<'groups' | 'streamsTopics'>

/**
 * StreamsGroupDescribe: v0-1
 *
 * Behavior:
 * - Returns the topology, epochs, members and tasks of streams groups (KIP-1071) that this broker coordinates. Unknown
 *   groups and groups of other types get GROUP_ID_NOT_FOUND.
 * - A Gregor-specific tagged field explains why a group is not ready.
 *
 * Version notes:
 * - v1: the topology description (KIP-1331) and the name of the assignor (KIP-1357)
 */
export const streamsGroupDescribeHandler = serve(StreamsGroupDescribeApi, ({ groups, streamsTopics }: Ports) => ({
  handle: async ({ groupIds, includeAuthorizedOperations, includeTopologyDescription }) => {
    const described = await Promise.all(
      groupIds.map(async (groupId) => {
        const group = await groups.streamsGroups.describe(groupId, includeTopologyDescription)
        const problem = group.notReadyReason && streamsTopics.recentProblemOf(groupId)
        return problem ? { ...group, notReadyReason: `${group.notReadyReason} ${problem}` } : group
      })
    )
    return { groups: includeAuthorizedOperations ? described.map(withGroupOperations) : described }
  },
  failed: (failure, { groupIds }) => ({
    groups: groupIds.map((groupId) => ({ ...undescribedGroup(groupId, failure), assignorName: null }))
  }),
  errorCodes: (response) => response.groups.map(({ errorCode }) => errorCode)
}))
