import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import type { GroupPort } from '../ports.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * DescribeShareGroupOffsets: v0-1
 *
 * Behavior:
 * - Returns the start offsets of share groups: all records below them are done. Without topics, it returns all that a group has.
 * - Where a group has no start offset yet, it is -1. So it is for unknown groups, topics and partitions.
 *
 * Version notes:
 * - v1: the lag, which is the number of records up to the high watermark that are not done; -1 if it is not known (KIP-1226)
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
