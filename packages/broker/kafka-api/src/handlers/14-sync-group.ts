import { SyncGroupApi } from '@gregor/protocol/messages/sync-group'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * SyncGroup: v0-5
 *
 * Behavior:
 * - The response is sent once the leader's assignment is stored. Later requests on the connection wait for it.
 *
 * Version notes:
 * - v3: static members (KIP-345); v5: protocol type and name (KIP-559)
 */
export const syncGroupHandler = serve(SyncGroupApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request, { apiVersion }) => groups.sync(request, apiVersion),
  failed: ({ errorCode }) => ({ errorCode, assignment: Buffer.alloc(0) })
}))
