import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ListGroups: v0-5
 *
 * Behavior:
 * - Lists the groups that this broker coordinates. Clients query every broker.
 *
 * Version notes:
 * - v4: by state (KIP-518); v5: by type (KIP-848)
 */
export const listGroupsHandler = serve(ListGroupsApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request) => groups.listGroups(request),
  failed: ({ errorCode }) => ({ errorCode, groups: [] })
}))
