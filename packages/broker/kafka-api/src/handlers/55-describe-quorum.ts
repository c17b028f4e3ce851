import { DescribeQuorumApi } from '@gregor/protocol/messages/describe-quorum'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'

/**
 * DescribeQuorum: v0-2
 *
 * Behavior:
 * - The active controller responds, because it leads the quorum and knows the log end offset of each member.
 * - Only partition 0 of __cluster_metadata has a quorum; any other partition gets UNKNOWN_TOPIC_OR_PARTITION.
 * - lastCaughtUpTimestamp is -1 unless the member is currently caught up.
 *
 * Version notes:
 * - v1: timestamps (KIP-836); v2: directory ids, nodes and error messages (KIP-853)
 */
export const describeQuorumHandler = serve(DescribeQuorumApi, (ports: ForwardPorts) => ({
  handle: (request, context) => forwardRequest(ports, DescribeQuorumApi, request, context),
  failed: ({ errorCode, errorMessage }) => ({ errorCode, errorMessage, topics: [], nodes: [] }),
  errorCodes: ({ errorCode, topics }) => [
    errorCode,
    ...topics.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
  ]
}))
