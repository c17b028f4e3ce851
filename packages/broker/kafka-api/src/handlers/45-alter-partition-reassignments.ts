import { ErrorCode } from '@gregor/protocol'
import {
  AlterPartitionReassignmentsApi,
  type AlterPartitionReassignmentsRequest,
  type AlterPartitionReassignmentsResponse
} from '@gregor/protocol/messages/alter-partition-reassignments'
import { forwardRequest, type ForwardPorts } from '../requests/forward.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = ForwardPorts & PortsOf<'metadata'>

/**
 * AlterPartitionReassignments: v0-1
 *
 * Behavior:
 * - The active controller handles each partition independently (KIP-455). The response is sent once all brokers know
 *   about the reassignment. The records are copied afterwards.
 * - A null replica list cancels a reassignment.
 *
 * Version notes:
 * - v1: whether the replication factor may change (KIP-860)
 */
export const alterPartitionReassignmentsHandler = serve(AlterPartitionReassignmentsApi, (ports: Ports) => ({
  handle: (request, context) => reassign(ports, request, context),
  failed: (failure, { topics }) => ({
    ...failure,
    responses: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({ ...failure, partitionIndex }))
    }))
  }),
  errorCodes: ({ errorCode, responses }) => [
    errorCode,
    ...responses.flatMap(({ partitions }) => partitions.map((partition) => partition.errorCode))
  ]
}))

function reassign(
  ports: Ports,
  request: AlterPartitionReassignmentsRequest,
  context: RequestContext
): Promise<AlterPartitionReassignmentsResponse> {
  const { image } = ports.metadata
  const moving = (topic: string, partition: number): boolean => {
    const found = image.topicByName(topic)?.partitions[partition]
    return found !== undefined && image.reassignment(found.topicId, found.partition) !== undefined
  }
  const before = new Set(
    request.topics.flatMap(({ name, partitions }) =>
      partitions
        .filter(({ partitionIndex }) => moving(name, partitionIndex))
        .map((each) => `${name}-${each.partitionIndex}`)
    )
  )
  return forwardRequest(ports, AlterPartitionReassignmentsApi, request, context, (response) =>
    afterEarlierAttempt(response, before)
  )
}

/** Handles a retry after a controller change. The earlier attempt may already have canceled the reassignment. */
function afterEarlierAttempt(
  response: AlterPartitionReassignmentsResponse,
  before: ReadonlySet<string>
): AlterPartitionReassignmentsResponse {
  const responses = response.responses.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((result) =>
      result.errorCode === ErrorCode.NO_REASSIGNMENT_IN_PROGRESS && before.has(`${name}-${result.partitionIndex}`)
        ? { ...result, errorCode: ErrorCode.NONE, errorMessage: null }
        : result
    )
  }))
  return { ...response, responses }
}
