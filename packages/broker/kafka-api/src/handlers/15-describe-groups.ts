import { ErrorCode } from '@gregor/protocol'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { groupOperations } from '../metadata/authorized-operations.ts'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * DescribeGroups: v0-6
 *
 * Behavior:
 * - Returns the state and members of the classic groups that this broker coordinates. Consumer groups (KIP-848) are not
 *   included.
 *
 * Version notes:
 * - v3: authorized operations, all of them if there is no authorizer (KIP-430); v4: static members
 * - v6: GROUP_ID_NOT_FOUND with a message; before, an unknown group was in state Dead (KIP-1043)
 */
export const describeGroupsHandler = serve(
  DescribeGroupsApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'describeGroups'> }) => ({
    handle: async (request, { apiVersion }) => {
      const response = await groups.describeGroups(request, apiVersion)
      if (!request.includeAuthorizedOperations) return response
      return {
        groups: response.groups.map((group) =>
          group.errorCode === ErrorCode.NONE ? { ...group, authorizedOperations: groupOperations } : group
        )
      }
    },
    failed: ({ errorCode }, { groups: groupIds }) => ({
      groups: groupIds.map((groupId) => ({
        errorCode,
        groupId,
        groupState: '',
        protocolType: '',
        protocolData: '',
        members: []
      }))
    }),
    errorCodes: (response) => response.groups.map(({ errorCode }) => errorCode)
  })
)
