import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * OffsetDelete: v0
 *
 * Behavior:
 * - Removes committed offsets of a group, except for topics to which its members are subscribed (KIP-496).
 * - A partition that neither exists nor has an offset gets UNKNOWN_TOPIC_OR_PARTITION.
 */
export const offsetDeleteHandler = serve(OffsetDeleteApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request) => groups.deleteOffsets(request),
  failed: ({ errorCode }) => ({ errorCode, topics: [] }),
  errorCodes: ({ errorCode, topics }) => [
    errorCode,
    ...topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
  ]
}))
