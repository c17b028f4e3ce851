import { err, LeaderEpoch, ok, type Result } from '@gregor/base'
import type { MetadataRecord, TopicImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  CreatePartitionsRequest,
  CreatePartitionsResponseInput,
  CreatePartitionsTopic,
  CreatePartitionsTopicResultInput
} from '@gregor/protocol/messages/create-partitions'
import { handPlacedRecord } from '../balance/hand-placed.ts'
import { mirrorRefusal } from '../links/link-rules.ts'
import { asPromoted } from '../links/mirror-states.ts'
import { errorFields, type Operation, refusal, type Refusal, reject, REQUEST_RECORDS_MAX } from '../outcome.ts'
import { inSlices } from '../slices.ts'
import type { ControllerState, OperationContext } from '../state.ts'
import { topicRules, type TopicRules } from '../topic-rules.ts'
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
        ? reject(ErrorCode.INVALID_REQUEST, `Topic ${requested.name} appears twice in the request`)
        : grow(state, requested, { ...context, recordsLeft })
      results.push({ name: requested.name, ...errorFields(grown) })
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
  if (topic === undefined) return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Topic ${requested.name} does not exist`)
  const problem = mirrorRefusal(state, topic, 'the number of partitions') ?? countProblem(topic, requested, context)
  if (problem !== undefined) return err(problem)
  const first = topic.partitions.length
  const rules = topicRules(state.image, state.config)(topic.name)
  const added = { rules, partitionCount: requested.count - first, replicationFactor: factorOf(state, topic) }
  const replicas =
    requested.assignments === null
      ? assignReplicas(state, context, { ...added, firstPartition: first })
      : manual(state, requested, added)
  if (!replicas.ok) return replicas
  const exceeded = context.allowance?.take({ partitions: replicas.value.length, nowMs: context.nowMs })
  if (exceeded !== undefined) return err(exceeded)
  // A lost quorum may have added partitions with the same numbers. Their records must not pass for the new ones.
  const leaderEpoch = LeaderEpoch(state.image.recoveryEpoch.get() ?? 0)
  const partitions = replicas.value.map((members, index) => ({
    ...newPartition(state, { topicId: topic.id, partition: first + index, replicas: members }, rules),
    leaderEpoch
  }))
  const created = asPromoted(state, topic, partitions)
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

/** The first partition may have extra replicas because it is being reassigned. */
export function factorOf({ image }: ControllerState, { id, partitions }: TopicImage): number {
  const { partition, replicas } = partitions[0]!
  return (image.reassignment(id, partition)?.original ?? replicas).length
}

function manual(
  state: ControllerState,
  { name, assignments }: CreatePartitionsTopic,
  {
    partitionCount,
    replicationFactor,
    rules
  }: { readonly partitionCount: number; readonly replicationFactor: number; readonly rules: TopicRules }
): Result<readonly Replicas[], Refusal> {
  if (assignments?.length !== partitionCount) {
    const message = `The request adds ${partitionCount} partition(s), but has ${assignments?.length} assignment(s)`
    return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
  }
  const replicas: Replicas[] = []
  for (const { brokerIds } of assignments) {
    const checked = manualReplicas(state, brokerIds, rules)
    if (!checked.ok) return checked
    if (checked.value.length !== replicationFactor) {
      const message = `Topic ${name} has a replication factor of ${replicationFactor}, but an assignment has ${brokerIds.length} replicas`
      return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
    }
    replicas.push(checked.value)
  }
  return ok(replicas)
}
