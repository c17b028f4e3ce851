import { PartitionIndex, type TopicId } from '@gregor/base'
import { addingReplicas, type MetadataImage, removingReplicas } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import {
  ListPartitionReassignmentsApi,
  type ListPartitionReassignmentsRequest,
  type OngoingTopicReassignmentInput
} from '@gregor/protocol/messages/list-partition-reassignments'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'

/**
 * ListPartitionReassignments: v0
 *
 * Behavior:
 * - Lists the partitions that are being reassigned, for all topics or the requested ones (KIP-455). As in Kafka, it is
 *   not an error to request a topic that does not exist.
 */
export const listPartitionReassignmentsHandler = serve(
  ListPartitionReassignmentsApi,
  ({ metadata }: PortsOf<'metadata'>) => ({
    handle: ({ topics }) => ({
      errorCode: ErrorCode.NONE,
      errorMessage: null,
      topics: topics === null ? allMoves(metadata.image) : movesOf(metadata.image, topics)
    }),
    // As in Kafka, the requested partitions are returned without replicas.
    failed: (failure, { topics }) => ({
      ...failure,
      topics: (topics ?? []).map(({ name, partitionIndexes }) => ({
        name,
        partitions: partitionIndexes.map((partitionIndex) => ({
          partitionIndex,
          replicas: [],
          addingReplicas: [],
          removingReplicas: []
        }))
      }))
    })
  })
)

function allMoves(image: MetadataImage): readonly OngoingTopicReassignmentInput[] {
  return Array.from(image.reassignments, ([topicId, moving]) => describe(image, topicId, [...moving.keys()])).flat()
}

function movesOf(
  image: MetadataImage,
  topics: NonNullable<ListPartitionReassignmentsRequest['topics']>
): readonly OngoingTopicReassignmentInput[] {
  return topics.flatMap(({ name, partitionIndexes }) => {
    const topic = image.topicByName(name)
    return topic === undefined ? [] : describe(image, topic.id, partitionIndexes.map(PartitionIndex))
  })
}

/** Returns an empty list if none of the partitions is being reassigned. */
function describe(
  image: MetadataImage,
  topicId: TopicId,
  partitions: readonly PartitionIndex[]
): readonly OngoingTopicReassignmentInput[] {
  const moving = partitions.flatMap((partitionIndex) => {
    const reassignment = image.reassignment(topicId, partitionIndex)
    const partition = image.partition(topicId, partitionIndex)
    if (reassignment === undefined || partition === undefined) return []
    const { replicas } = partition
    const addingAndRemoving = {
      addingReplicas: addingReplicas(reassignment),
      removingReplicas: removingReplicas(reassignment)
    }
    return [{ partitionIndex, replicas, ...addingAndRemoving }]
  })
  const name = image.topics.get(topicId)?.name
  return name === undefined || moving.length === 0 ? [] : [{ name, partitions: moving }]
}
