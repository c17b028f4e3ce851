import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { withGroupOperations } from '../groups/described-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DescribeGroups: v0-6
 *
 * Behavior:
 * - Returns the state and members of the classic groups that this broker coordinates. Consumer groups (KIP-848) are not
 *   included.
 *
 * Version notes:
 * - v3: authorized operations (KIP-430), which are all allowed if there is no authorizer; v4: static members
 * - v6: GROUP_ID_NOT_FOUND with a message; earlier versions report an unknown group as Dead (KIP-1043)
 */
export const describeGroupsHandler = serve(DescribeGroupsApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: async (request, { apiVersion }) => {
    const response = await groups.describeGroups(request, apiVersion)
    return request.includeAuthorizedOperations ? { groups: response.groups.map(withGroupOperations) } : response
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
}))
