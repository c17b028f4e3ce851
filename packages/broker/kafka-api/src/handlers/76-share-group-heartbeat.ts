import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { groupClient } from '../groups/group-client.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ShareGroupHeartbeat: v1
 *
 * Behavior:
 * - A member of a share group uses this request to join, keep its session alive, change its subscription and leave
 *   (KIP-932). Several members may get the same partition.
 * - A partition is assigned once the share coordinator has initialized the partition's state. The response to a new
 *   subscription waits up to 2 s for the initialization.
 */
export const shareGroupHeartbeatHandler = serve(ShareGroupHeartbeatApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request, context) => groups.shareGroups.heartbeat(request, groupClient(context)),
  failed: (failure) => ({ ...failure, memberEpoch: 0, heartbeatIntervalMs: 0 })
}))
