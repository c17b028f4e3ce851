import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * DescribeShareGroupOffsets: v0-1
 *
 * Behavior:
 * - Returns the start offsets of share groups. All records below a start offset are complete. Without a topic list, it
 *   returns all of a group's offsets.
 * - The start offset is -1 if the group has none yet, and also for unknown groups, topics and partitions.
 *
 * Version notes:
 * - v1: the lag, which is the number of records up to the high watermark that are not complete; -1 if it is not known
 *   (KIP-1226)
 */
export const describeShareGroupOffsetsHandler = serve(
  DescribeShareGroupOffsetsApi,
  ({ groups }: { readonly groups: Pick<GroupPort, 'shareGroups'> }) => ({
    handle: async (request) => ({
      groups: await Promise.all(request.groups.map((requested) => groups.shareGroups.describeOffsets(requested)))
    }),
    failed: (failure, request) => ({
      groups: request.groups.map(({ groupId }) => ({ ...failure, groupId, topics: [] }))
    }),
    errorCodes: (response) =>
      response.groups.flatMap(({ errorCode, topics }) => [
        errorCode,
        ...topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
      ])
  })
)
