import { err, ok, type Result } from '@gregor/base'
import { handPlacedRecord, type MetadataRecord, type TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponseInput,
  CreatePartitionsTopic,
  CreatePartitionsTopicResultInput
} from '@gregor/protocol/messages/create-partitions'
import { type Operation, refusal, type Refusal, REQUEST_RECORDS_MAX } from '../outcome.ts'
import { inSlices } from '../slices.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import { repeated } from './create-topics.ts'
import { newPartition } from './new-partition.ts'
import { assignReplicas, manualReplicas, type Replicas } from './replica-assignment.ts'

/** CreatePartitions (37): increases the number of partitions of a topic to `count`. */
export function createPartitions(request: CreatePartitionsRequest): Operation<CreatePartitionsResponseInput> {
  const twice = repeated(request.topics.map((topic) => topic.name))
  const results: CreatePartitionsTopicResultInput[] = []
  return inSlices({
    items: request.topics,
    begin: (state, context) => (requested, recordsLeft) => {
      const grown = twice.has(requested.name)
        ? err(refusal(ErrorCode.INVALID_REQUEST, `Topic ${requested.name} appears twice in the request`))
        : grow(state, requested, { ...context, recordsLeft })
      const { code, message } = grown.ok ? { code: ErrorCode.NONE, message: null } : grown.error
      results.push({ name: requested.name, errorCode: code, errorMessage: message })
      return grown.ok && !request.validateOnly ? grown.value : []
    },
    response: () => ({ results })
  })
}

interface GrowContext extends OperationContext {
  readonly recordsLeft: number
}

function grow(
  state: ControllerState,
  requested: CreatePartitionsTopic,
  context: GrowContext
): Result<readonly MetadataRecord[], Refusal> {
  const topic = state.image.topicByName(requested.name)
  if (topic === undefined) {
    return err(refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${requested.name} does not exist`))
  }
  const problem = countProblem(topic, requested, context)
  if (problem !== undefined) return err(problem)
  const replicas =
    requested.assignments === null ? automatic(state, topic, requested, context) : manual(state, topic, requested)
  if (!replicas.ok) return replicas
  const exceeded = context.allowance?.take({ partitions: replicas.value.length, nowMs: context.nowMs })
  if (exceeded !== undefined) return err(exceeded)
  const first = topic.partitions.length
  const created = replicas.value.map((members, index) =>
    newPartition(state, { topicId: topic.id, partition: first + index, replicas: members })
  )
  if (requested.assignments === null) return ok(created)
  return ok([...created, handPlacedRecord(topic.id, { first, last: requested.count - 1 }, context.wallMs)])
}

function countProblem(topic: TopicImage, requested: CreatePartitionsTopic, context: GrowContext): Refusal | undefined {
  const have = topic.partitions.length
  if (requested.count === have) {
    return refusal(ErrorCode.INVALID_PARTITIONS, `Topic ${topic.name} already has ${have} partition(s)`)
  }
  if (requested.count < have) {
    const message = `Topic ${topic.name} has ${have} partition(s): a topic cannot shrink to ${requested.count}`
    return refusal(ErrorCode.INVALID_PARTITIONS, message)
  }
  if (requested.count - have <= context.recordsLeft) return undefined
  return refusal(ErrorCode.INVALID_PARTITIONS, `A request can create at most ${REQUEST_RECORDS_MAX} partitions`)
}

/** The first partition may be in a reassignment, during which it has additional replicas. */
function factorOf({ image }: ControllerState, { id, partitions }: TopicImage): number {
  const { partition, replicas } = partitions[0]!
  return (image.reassignment(id, partition)?.original ?? replicas).length
}

function automatic(
  state: ControllerState,
  topic: TopicImage,
  requested: CreatePartitionsTopic,
  context: GrowContext
): Result<readonly Replicas[], Refusal> {
  const firstPartition = topic.partitions.length
  const replicationFactor = factorOf(state, topic)
  return assignReplicas(state, context, {
    partitionCount: requested.count - firstPartition,
    replicationFactor,
    firstPartition
  })
}

function manual(
  state: ControllerState,
  topic: TopicImage,
  requested: CreatePartitionsTopic
): Result<readonly Replicas[], Refusal> {
  const assignments = requested.assignments ?? []
  const more = requested.count - topic.partitions.length
  const replicationFactor = factorOf(state, topic)
  if (assignments.length !== more) {
    const message = `The request adds ${more} partition(s), but has ${assignments.length} assignment(s)`
    return err(refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message))
  }
  const replicas: Replicas[] = []
  for (const { brokerIds } of assignments) {
    const checked = manualReplicas(state, brokerIds)
    if (!checked.ok) return checked
    if (checked.value.length !== replicationFactor) {
      const message = `Topic ${topic.name} has a replication factor of ${replicationFactor}, but an assignment has ${brokerIds.length} replicas`
      return err(refusal(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message))
    }
    replicas.push(checked.value)
  }
  return ok(replicas)
}
