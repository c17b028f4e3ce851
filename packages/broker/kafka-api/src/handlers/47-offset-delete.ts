import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * OffsetDelete: v0
 *
 * Behavior:
 * - Removes committed offsets of a group, except for topics to which its members are subscribed (KIP-496).
 * - A partition that neither exists nor has an offset gets UNKNOWN_TOPIC_OR_PARTITION.
 */
export const offsetDeleteHandler = serve(
  OffsetDeleteApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'deleteOffsets'> }) => ({
    handle: (request) => groups.deleteOffsets(request),
    failed: ({ errorCode }) => ({ errorCode, topics: [] }),
    errorCodes: ({ errorCode, topics }) => [
      errorCode,
      ...topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
    ]
  })
)
