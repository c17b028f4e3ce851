import { ShareDetail } from '@gregor/protocol'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * DescribeShareGroupOffsets: v0-1
 *
 * Behavior:
 * - Returns the start offsets of share groups. All records below a start offset have been processed. If the request has
 *   no topic list, all of a group's offsets are returned.
 * - The start offset is -1 if the group has none yet, and also for unknown groups, topics and partitions.
 * - A link asks for more of the state with a tagged field. See `ShareDetail`.
 *
 * Version notes:
 * - v1: the lag (KIP-1226), which is the number of unprocessed records below the high watermark, or -1 if unknown
 */
export const describeShareGroupOffsetsHandler = serve(
  DescribeShareGroupOffsetsApi,
  ({ groups }: PortsOf<'groups'>) => ({
    handle: async (request) => {
      const [first] = request.groups
      const isSingle =
        request.groups.length === 1 && first!.topics?.length === 1 && first!.topics[0]!.partitions.length === 1
      const detail = isSingle ? request.detail : Math.min(request.detail, ShareDetail.revisions)
      return {
        groups: await Promise.all(
          request.groups.map((requested) => groups.shareGroups.describeOffsets(requested, detail))
        )
      }
    },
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
