import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * OffsetDelete: v0
 *
 * Behavior:
 * - Removes a group's committed offsets (KIP-496). Offsets are kept if a member subscribes to their topic.
 * - A partition that does not exist and has no offset gets UNKNOWN_TOPIC_OR_PARTITION.
 */
export const offsetDeleteHandler = serve(OffsetDeleteApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request) => groups.deleteOffsets(request),
  failed: ({ errorCode }) => ({ errorCode, topics: [] }),
  errorCodes: ({ errorCode, topics }) => [
    errorCode,
    ...topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
  ]
}))
