import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import { undescribedGroup, withGroupOperations } from '../groups/described-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ConsumerGroupDescribe: v0-1
 *
 * Behavior:
 * - Returns epochs, members and assignments of consumer groups (KIP-848) that this broker coordinates. Unknown groups
 *   and groups of other types get GROUP_ID_NOT_FOUND.
 *
 * Version notes:
 * - v1: which protocol a member uses (KIP-1099)
 */
export const consumerGroupDescribeHandler = serve(ConsumerGroupDescribeApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: async (request) => {
    const response = await groups.describeConsumerGroups(request)
    return request.includeAuthorizedOperations ? { groups: response.groups.map(withGroupOperations) } : response
  },
  failed: (failure, { groupIds }) => ({ groups: groupIds.map((groupId) => undescribedGroup(groupId, failure)) }),
  errorCodes: (response) => response.groups.map(({ errorCode }) => errorCode)
}))
