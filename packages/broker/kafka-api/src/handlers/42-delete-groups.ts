import { ErrorCode, errorInfo } from '@gregor/protocol'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DeleteGroups: v0-3
 *
 * Behavior:
 * - Deletes empty groups and their offsets. Deleting a share group also deletes its state on the share coordinators.
 *
 * Version notes:
 * - v3: an error message for each group
 */
export const deleteGroupsHandler = serve(DeleteGroupsApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: async (request, { apiVersion }) => {
    const { results } = await groups.deleteGroups(request)
    return { results: results.map((result) => ({ ...result, errorMessage: messageFor(result, apiVersion) })) }
  },
  failed: ({ errorCode }, { groupsNames }) => ({
    results: groupsNames.map((groupId) => ({ groupId, errorCode }))
  }),
  errorCodes: ({ results }) => results.map(({ errorCode }) => errorCode)
}))

function messageFor(
  { errorCode, errorMessage }: { readonly errorCode: number; readonly errorMessage: string | null },
  version: number
): string | null {
  if (version < 3 || errorCode === ErrorCode.NONE) return null
  return errorMessage ?? errorInfo(errorCode).message
}
