import { ErrorCode, errorInfo } from '@gregor/protocol'
import { DeleteGroupsApi } from '@gregor/protocol/messages/delete-groups'
import { checkSinkGroup } from '../groups/sink-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DeleteGroups: v0-3
 *
 * Behavior:
 * - Deletes empty groups and their offsets. Deleting a share group also deletes its state on the share coordinators.
 * - The group of an existing sink connector gets NON_EMPTY_GROUP.
 *
 * Version notes:
 * - v3: an error message for each group
 */
export const deleteGroupsHandler = serve(DeleteGroupsApi, (ports: PortsOf<'groups' | 'metadata' | 'sinkState'>) => ({
  handle: async (request, context) => {
    const allowed: string[] = []
    const refused = []
    for (const group of request.groupsNames) {
      const checking = checkSinkGroup(ports, { group, change: 'delete' }, context)
      const refusal = checking && (await checking)
      if (refusal === undefined) allowed.push(group)
      else refused.push({ groupId: group, ...refusal })
    }
    const results = [...(await ports.groups.deleteGroups({ ...request, groupsNames: allowed })).results, ...refused]
    return { results: results.map((result) => ({ ...result, errorMessage: messageFor(result, context.apiVersion) })) }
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
