import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * AlterShareGroupOffsets: v0
 *
 * Behavior:
 * - Sets the start offsets of a share group without members, and forgets what it has delivered in those partitions. With a
 *   negative offset, share.auto.offset.reset applies again.
 * - Creates the group if there is none.
 */
export const alterShareGroupOffsetsHandler = serve(
  AlterShareGroupOffsetsApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'shareGroups'> }) => ({
    handle: (request) => groups.shareGroups.alterOffsets(request),
    failed: (failure) => ({ ...failure, responses: [] }),
    errorCodes: ({ errorCode, responses }) => [
      errorCode,
      ...responses.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
    ]
  })
)
