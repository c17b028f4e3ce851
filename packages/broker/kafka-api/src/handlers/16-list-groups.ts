import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * ListGroups: v0-5
 *
 * Behavior:
 * - Lists the groups that this broker coordinates. Clients query every broker.
 *
 * Version notes:
 * - v4: by state (KIP-518); v5: by type (KIP-848)
 */
export const listGroupsHandler = serve(
  ListGroupsApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'listGroups'> }) => ({
    handle: (request) => groups.listGroups(request),
    failed: ({ errorCode }) => ({ errorCode, groups: [] })
  })
)
