import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { groupClient } from '../groups/group-client.ts'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * ConsumerGroupHeartbeat: v0-1
 *
 * Behavior:
 * - A member of a consumer group uses this request to join, stay alive, change its subscription and leave. The
 *   coordinator assigns the partitions (KIP-848).
 *
 * Version notes:
 * - v1: members generate their ids (KIP-1082); subscription by a regular expression
 */
export const consumerGroupHeartbeatHandler = serve(
  ConsumerGroupHeartbeatApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'consumerHeartbeat'> }) => ({
    handle: (request, context) => groups.consumerHeartbeat(request, context.apiVersion, groupClient(context)),
    failed: (failure) => ({ ...failure, memberEpoch: 0, heartbeatIntervalMs: 0 })
  })
)
