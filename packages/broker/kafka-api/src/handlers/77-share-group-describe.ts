import { ShareGroupDescribeApi } from '@gregor/protocol/messages/share-group-describe'
import { undescribedGroup, withGroupOperations } from '../groups/described-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ShareGroupDescribe: v1
 *
 * Behavior:
 * - Returns epochs, members and assignments of share groups (KIP-932) that this broker coordinates. Unknown groups and
 *   groups of other types get GROUP_ID_NOT_FOUND.
 */
export const shareGroupDescribeHandler = serve(ShareGroupDescribeApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: async ({ groupIds, includeAuthorizedOperations }) => {
    const described = await Promise.all(groupIds.map((groupId) => groups.shareGroups.describe(groupId)))
    return { groups: includeAuthorizedOperations ? described.map(withGroupOperations) : described }
  },
  failed: (failure, { groupIds }) => ({ groups: groupIds.map((groupId) => undescribedGroup(groupId, failure)) }),
  errorCodes: (response) => response.groups.map(({ errorCode }) => errorCode)
}))
