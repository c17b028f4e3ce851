import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * AlterShareGroupOffsets: v0
 *
 * Behavior:
 * - Sets the start offsets of an empty share group, and discards its delivery state for those partitions. With a
 *   negative offset, share.auto.offset.reset applies again.
 * - Creates the group if it does not exist.
 * - Tagged fields can give the delivery state to start with.
 * - The group may have members if a link copies its state in all of the topics, because they get no records from those.
 */
export const alterShareGroupOffsetsHandler = serve(AlterShareGroupOffsetsApi, ({ groups }: PortsOf<'groups'>) => ({
  handle: (request) => groups.shareGroups.alterOffsets(request),
  failed: (failure) => ({ ...failure, responses: [] }),
  errorCodes: ({ errorCode, responses }) => [
    errorCode,
    ...responses.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
  ]
}))
