import { JoinGroupApi } from '@gregor/protocol/messages/join-group'
import { serve } from '../requests/api-registry.ts'
import { groupClient } from '../groups/group-client.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * JoinGroup: v0-9
 *
 * Behavior:
 * - The response is sent once all members have joined the rebalance. Later requests on the connection wait for it.
 *
 * Version notes:
 * - v1: rebalance timeout; v4: MEMBER_ID_REQUIRED (KIP-394); v5: static members (KIP-345)
 * - v7: protocol type and a null protocol name; v8: reason (KIP-800); v9: skipAssignment (KIP-814)
 */
export const joinGroupHandler = serve(JoinGroupApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request, context) => groups.join(request, context.apiVersion, groupClient(context)),
  failed: ({ errorCode }, _request, { apiVersion }) => ({
    errorCode,
    protocolName: apiVersion >= 7 ? null : '',
    leader: '',
    memberId: '',
    members: []
  })
}))
