import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * Heartbeat: v0-4
 *
 * Behavior:
 * - Keeps a member of a classic group alive, and notifies it when the group is rebalancing.
 *
 * Version notes:
 * - v3: static members (KIP-345); v4: flexible
 */
export const heartbeatHandler = serve(HeartbeatApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request) => groups.heartbeat(request),
  failed: ({ errorCode }) => ({ errorCode })
}))
