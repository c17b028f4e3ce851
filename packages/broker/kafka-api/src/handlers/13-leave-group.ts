import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * LeaveGroup: v0-5
 *
 * Behavior:
 * - A member leaves, or an administrator removes members.
 *
 * Version notes:
 * - v3: several members, static ones by their instance id (KIP-345); v5: reason (KIP-800)
 */
export const leaveGroupHandler = serve(LeaveGroupApi, ({ groups }: { readonly groups: Pick<GroupPort, 'leave'> }) => ({
  handle: (request, { apiVersion }) => groups.leave(request, apiVersion),
  failed: ({ errorCode }) => ({ errorCode, members: [] }),
  errorCodes: ({ errorCode, members = [] }) => [errorCode, ...members.map((member) => member.errorCode)]
}))
