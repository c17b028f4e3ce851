import { BrokerId, err, NO_BROKER, ok, type Result } from '@gregor/base'
import {
  gregorVersion,
  type MetadataRecord,
  type PartitionImage,
  type PartitionRecord,
  type Reassignment
} from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  AlterPartitionReassignmentsRequest,
  AlterPartitionReassignmentsResponseInput,
  ReassignablePartitionResponseInput
} from '@gregor/protocol/messages/alter-partition-reassignments'
import { handPlacedRecord } from '../balance/hand-placed.ts'
import { raiseFeature } from '../feature-levels.ts'
import { movePartition, MOVES_LEVEL } from '../move-partition.ts'
import { errorFields, type Operation, type Refusal, reject } from '../outcome.ts'
import { siteShortage } from '../sites/site-configs.ts'
import { inSlices } from '../slices.ts'
import { canLead, type ControllerState } from '../state.ts'
import { topicRules, type TopicRules } from '../topic-rules.ts'

interface Wanted {
  readonly topic: string
  readonly partition: number
  /** Null cancels the current reassignment. */
  readonly replicas: readonly number[] | null
  readonly results: ReassignablePartitionResponseInput[]
}

type Moved = Result<readonly MetadataRecord[], Refusal>

/**
 * AlterPartitionReassignments (45): starts or cancels reassignments (KIP-455). Each partition succeeds or fails
 * independently. `byHand` is true if the request did not come from the balancer. In that case, the balancer leaves the
 * partitions alone for a while.
 */
export function alterPartitionReassignments(
  request: AlterPartitionReassignmentsRequest,
  { byHand }: { readonly byHand: boolean }
): Operation<AlterPartitionReassignmentsResponseInput> {
  const { topics, allowReplicationFactorChange } = request
  const responses = topics.map(({ name }) => ({ name, partitions: [] as ReassignablePartitionResponseInput[] }))
  const named = new Set<string>()
  return inSlices({
    items: topics.flatMap(({ name: topic, partitions }, index) =>
      partitions.map(({ partitionIndex: partition, replicas }): Wanted => {
        return { topic, partition, replicas, results: responses[index]!.partitions }
      })
    ),
    begin: (state, { wallMs }) => {
      const rules = topicRules(state.image, state.config)
      return (wanted) => {
        const name = `${wanted.topic}-${wanted.partition}`
        // Reject a partition that is listed twice, because the image does not yet reflect the change from its first
        // entry.
        const moved = named.has(name)
          ? reject(ErrorCode.INVALID_REQUEST, `The request contains ${name} more than once.`)
          : reassign(state, wanted, { rules, mayChangeFactor: allowReplicationFactorChange })
        named.add(name)
        wanted.results.push({ partitionIndex: wanted.partition, ...errorFields(moved) })
        if (!moved.ok) return []
        if (!byHand || moved.value.length === 0) return moved.value
        const range = { first: wanted.partition, last: wanted.partition }
        return [...moved.value, handPlacedRecord(state.image.topicByName(wanted.topic)!.id, range, wallMs)]
      }
    },
    response: () => ({
      allowReplicationFactorChange,
      errorCode: ErrorCode.NONE,
      errorMessage: topics.length === 0 ? '' : null,
      responses
    })
  })
}

interface Conditions {
  readonly rules: (topic: string) => TopicRules
  readonly mayChangeFactor: boolean
}

function reassign(state: ControllerState, { topic: name, partition: index, replicas }: Wanted, how: Conditions): Moved {
  const topic = state.image.topicByName(name)
  if (topic === undefined) return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find a topic named ${name}.`)
  const partition = topic.partitions[index]
  if (partition === undefined) {
    return reject(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Unable to find partition ${name}:${index}.`)
  }
  const moving = state.image.reassignment(topic.id, partition.partition)
  const original = moving?.original ?? partition.replicas
  const rules = how.rules(name)
  if (replicas === null) {
    if (moving === undefined) {
      return reject(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, 'No partition reassignment is in progress.')
    }
    return move(state, partition, { original, target: original }, rules)
  }
  const target = replicas.map(BrokerId)
  const problem =
    targetProblem(state, target, partition) ?? siteShortage(state, rules, { replicas: target, before: original })
  if (problem !== undefined) return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, problem)
  if (!how.mayChangeFactor && target.length !== original.length) {
    const message = `The replication factor is changed from ${original.length} to ${target.length}`
    return reject(ErrorCode.INVALID_REPLICATION_FACTOR, message)
  }
  return move(state, partition, { original, target }, rules)
}

/** A broker that is down can keep its replicas, but giving it a new one would block the reassignment forever. */
function targetProblem(
  { image }: ControllerState,
  target: readonly BrokerId[],
  partition: PartitionImage
): string | undefined {
  const includes = 'The manual partition assignment includes'
  if (target.length === 0) return `${includes} an empty replica list.`
  const twice = target.find((broker, index) => target.indexOf(broker) !== index)
  if (twice !== undefined) return `${includes} broker ${twice} more than once.`
  const unknown = target.find((broker) => !image.brokers.has(broker))
  const up = Array.from(image.brokers.values()).filter(({ fenced }) => !fenced)
  const running = `Running brokers: ${up.map(({ id }) => id).join(', ')}`
  if (unknown !== undefined) return `${includes} broker ${unknown}, but no such broker is registered. ${running}`
  const down = target.find(
    (broker) => image.brokers.get(broker)?.fenced === true && !partition.replicas.includes(broker)
  )
  return down === undefined ? undefined : `${includes} broker ${down}, which is down: start it first. ${running}`
}

function move(state: ControllerState, partition: PartitionImage, reassignment: Reassignment, rules: TopicRules): Moved {
  const records = movePartition(state, { partition, reassignment, isr: partition.isr, rules })
  const begins = records.some((record) => record.type === 'reassignment' && record.reassignment !== undefined)
  const raised = begins ? raiseFeature(state, gregorVersion, MOVES_LEVEL) : []
  if ('code' in raised) return err(raised)
  const [changed] = records.filter((record) => record.type === 'partition')
  const obstacle = changed && obstacleTo(state, partition, changed, Math.min(rules.minIsr, reassignment.target.length))
  if (obstacle === undefined) return ok([...raised, ...records])
  const name = `${partition.topic}-${partition.partition}`
  const message = `Unable to revert partition assignment for ${name} to ${reassignment.target.join(', ')}: ${obstacle}`
  return reject(ErrorCode.INVALID_REPLICA_ASSIGNMENT, message)
}

/** A removed replica deletes its log, so the others must hold the records that were acknowledged with its help. */
function obstacleTo(
  state: ControllerState,
  partition: PartitionImage,
  { leader, replicas, isr, elr, lastKnownElr }: PartitionRecord,
  minIsr: number
): string | undefined {
  if (leader !== NO_BROKER) {
    const removesCopy = partition.isr.some((broker) => !replicas.includes(broker))
    return removesCopy && isr.length + elr.length < minIsr
      ? `without the newly added replicas, fewer than ${minIsr} (min.insync.replicas) would have all acknowledged records. Wait until more of the original replicas are in sync`
      : undefined
  }
  // A leaderless partition may stay leaderless only if it is still waiting for a replica with the complete log.
  return isr.length + elr.length + lastKnownElr.length > 0 && !canLead(state, partition.leader)
    ? undefined
    : 'only a newly added replica is in sync. Wait until one of the original replicas is in sync'
}
