import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { groupClient } from '../groups/group-client.ts'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * ShareGroupHeartbeat: v1
 *
 * Behavior:
 * - A member of a share group joins, stays, changes its subscription and leaves with this one request (KIP-932). Several members
 *   may get the same partition.
 * - A partition is assigned once it has a state at its share coordinator. The answer to a new subscription waits up to 2 s for that.
 */
export const shareGroupHeartbeatHandler = serve(
  ShareGroupHeartbeatApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'shareGroups'> }) => ({
    handle: (request, context) => groups.shareGroups.heartbeat(request, groupClient(context)),
    failed: (failure) => ({ ...failure, memberEpoch: 0, heartbeatIntervalMs: 0 })
  })
)
