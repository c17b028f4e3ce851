import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * AlterShareGroupOffsets: v0
 *
 * Behavior:
 * - Sets the start offsets of an empty share group, and discards its delivery state for those partitions. With a
 *   negative offset, share.auto.offset.reset applies again.
 * - Creates the group if it does not exist.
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
