import { DeleteShareGroupOffsetsApi } from '@gregor/protocol/messages/delete-share-group-offsets'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DeleteShareGroupOffsets: v0
 *
 * Behavior:
 * - Deletes an empty share group's state for the given topics. If the group reads those topics again,
 *   share.auto.offset.reset applies.
 * - Returns UNKNOWN_TOPIC_OR_PARTITION for a topic if the group has no state for it.
 */
export const deleteShareGroupOffsetsHandler = serve(DeleteShareGroupOffsetsApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request) => groups.shareGroups.deleteOffsets(request),
  failed: (failure) => ({ ...failure, responses: [] }),
  errorCodes: ({ errorCode, responses }) => [errorCode, ...responses.map((topic) => topic.errorCode)]
}))
