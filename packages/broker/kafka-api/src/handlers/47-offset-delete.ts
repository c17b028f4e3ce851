import { OffsetDeleteApi } from '@gregor/protocol/messages/offset-delete'
import { checkSinkGroup } from '../groups/sink-groups.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * OffsetDelete: v0
 *
 * Behavior:
 * - Removes a group's committed offsets (KIP-496). Offsets are kept if a member subscribes to their topic.
 * - A partition that does not exist and has no offset gets UNKNOWN_TOPIC_OR_PARTITION.
 * - The group of an existing sink connector gets NON_EMPTY_GROUP.
 */
export const offsetDeleteHandler = serve(OffsetDeleteApi, (ports: PortsOf<'groups' | 'metadata' | 'sinkState'>) => ({
  handle: async (request, context) => {
    const checking = checkSinkGroup(ports, { group: request.groupId, change: 'delete' }, context)
    const refusal = checking && (await checking)
    return refusal === undefined ? ports.groups.deleteOffsets(request) : { errorCode: refusal.errorCode, topics: [] }
  },
  failed: ({ errorCode }) => ({ errorCode, topics: [] }),
  errorCodes: ({ errorCode, topics }) => [
    errorCode,
    ...topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
  ]
}))
