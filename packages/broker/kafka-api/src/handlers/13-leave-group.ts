import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * LeaveGroup: v0-5
 *
 * Behavior:
 * - A member leaves, or an administrator removes members.
 *
 * Version notes:
 * - v3: several members per request; static members are identified by instance id (KIP-345); v5: reason (KIP-800)
 */
export const leaveGroupHandler = serve(LeaveGroupApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request, { apiVersion }) => groups.leave(request, apiVersion),
  failed: ({ errorCode }) => ({ errorCode, members: [] }),
  errorCodes: ({ errorCode, members = [] }) => [errorCode, ...members.map((member) => member.errorCode)]
}))
