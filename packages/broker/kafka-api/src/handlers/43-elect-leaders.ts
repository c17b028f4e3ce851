import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  ElectLeadersApi,
  type ElectLeadersRequest,
  type ElectLeadersResponse,
  type PartitionResult
} from '@gregor/protocol/messages/elect-leaders'
import { forwardChange, type ForwardChangePorts } from '../requests/forward-change.ts'
import { serve } from '../requests/api-registry.ts'
import type { RequestContext } from '../requests/request-context.ts'

/** Kafka's ElectionType code for a preferred replica election. */
const PREFERRED = 0

/**
 * ElectLeaders: v0-2
 *
 * Behavior:
 * - The request is forwarded to the active controller. This broker then waits, up to the request's timeout, until its
 *   own metadata has the new leaders.
 * - A preferred election makes the first replica the leader if it is in sync. An unclean election (KIP-460) applies to
 *   partitions without a leader. It may elect a replica that is missing acknowledged records, which are then lost.
 * - If the topic list is null, all partitions are considered, and the response lists only those that needed an
 *   election.
 *
 * Version notes:
 * - v1: unclean elections, top-level error; v0 elects preferred replicas only
 */
export const electLeadersHandler = serve(ElectLeadersApi, (ports: ForwardChangePorts) => ({
  handle: (request, context) => elect(ports, request, context),
  failed: ({ errorCode, errorMessage }, { topicPartitions }, { apiVersion }) => ({
    ...(apiVersion >= 1 ? { errorCode } : {}),
    replicaElectionResults: (topicPartitions ?? []).map(({ topic, partitions }) => ({
      topic,
      partitionResult: partitions.map((partitionId) => ({ partitionId, errorCode, errorMessage }))
    }))
  }),
  errorCodes: ({ errorCode = ErrorCode.NONE, replicaElectionResults }) => [
    errorCode,
    ...replicaElectionResults.flatMap(({ partitionResult }) => partitionResult.map((result) => result.errorCode))
  ]
}))

interface ElectionTarget {
  readonly topic: string
  readonly partitionId: number
}

function elect(
  ports: ForwardChangePorts,
  request: ElectLeadersRequest,
  context: RequestContext
): Promise<ElectLeadersResponse> {
  const isLed = (image: MetadataImage, { topic, partitionId }: ElectionTarget): boolean => {
    const partition = image.topicByName(topic)?.partitions[partitionId]
    if (partition === undefined) return true
    if (request.electionType === PREFERRED) return partition.leader === partition.replicas[0]
    return image.brokers.get(partition.leader)?.fenced === false
  }
  const { image } = ports.metadata
  const waiting = requestedPartitions(image, request).filter((place) => !isLed(image, place))
  return forwardChange(ports, ElectLeadersApi, request, context, {
    afterEarlierAttempt: (response) => afterEarlierAttempt(response, waiting),
    isVisible: ({ replicaElectionResults }, now) =>
      replicaElectionResults.every(({ topic, partitionResult }) =>
        partitionResult.every(
          ({ partitionId, errorCode }) => errorCode !== ErrorCode.NONE || isLed(now, { topic, partitionId })
        )
      )
  })
}

function requestedPartitions(
  image: MetadataImage,
  { topicPartitions }: ElectLeadersRequest
): readonly ElectionTarget[] {
  if (topicPartitions !== null) {
    return topicPartitions.flatMap(({ topic, partitions }) => partitions.map((partitionId) => ({ topic, partitionId })))
  }
  return Array.from(image.topics.values(), ({ name: topic, partitions }) =>
    partitions.map(({ partition: partitionId }) => ({ topic, partitionId }))
  ).flat()
}

/**
 * Handles a retry after a controller change. The new controller may find that a partition in `waiting` no longer needs
 * an election. If the request has no topic list, the controller omits that partition from its response, so this
 * function adds the partition and reports it as elected.
 */
function afterEarlierAttempt(response: ElectLeadersResponse, waiting: readonly ElectionTarget[]): ElectLeadersResponse {
  const topics = new Map(
    response.replicaElectionResults.map(({ topic, partitionResult }) => [
      topic,
      new Map(partitionResult.map((result) => [result.partitionId, result]))
    ])
  )
  for (const { topic, partitionId } of waiting) {
    const results = topics.get(topic) ?? new Map<number, PartitionResult>()
    topics.set(topic, results)
    const { errorCode = ErrorCode.ELECTION_NOT_NEEDED } = results.get(partitionId) ?? {}
    if (errorCode !== ErrorCode.ELECTION_NOT_NEEDED) continue
    results.set(partitionId, { partitionId, errorCode: ErrorCode.NONE, errorMessage: null })
  }
  const replicaElectionResults = Array.from(topics, ([topic, results]) => ({
    topic,
    partitionResult: [...results.values()]
  }))
  return { ...response, replicaElectionResults }
}
