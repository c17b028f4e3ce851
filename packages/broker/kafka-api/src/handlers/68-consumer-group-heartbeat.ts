import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { groupClient } from '../groups/group-client.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ConsumerGroupHeartbeat: v0-1
 *
 * Behavior:
 * - A member of a consumer group uses this request to join, keep its session alive, change its subscription and leave.
 *   The coordinator assigns the partitions (KIP-848).
 *
 * Version notes:
 * - v1: members generate their ids (KIP-1082); subscription by a regular expression
 */
export const consumerGroupHeartbeatHandler = serve(ConsumerGroupHeartbeatApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request, context) => groups.consumerHeartbeat(request, context.apiVersion, groupClient(context)),
  failed: (failure) => ({ ...failure, memberEpoch: 0, heartbeatIntervalMs: 0 })
}))
