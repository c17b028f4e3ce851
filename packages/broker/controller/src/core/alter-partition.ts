import type { BrokerEpoch, BrokerId } from '@gregor/base'
import type { MetadataRecord, PartitionImage, PartitionRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { IsrChange, IsrChangeOutcome } from '../types.ts'
import { handOver } from './hand-over.ts'
import { type Operation, refusal, type Refusal, REQUEST_RECORDS_MAX } from './outcome.ts'
import { movePartition } from './move-partition.ts'
import { changePartition } from './partition-change.ts'
import { inSlices } from './slices.ts'
import { canLead, type ControllerState } from './state.ts'
import { partitionRules, topicRules, type TopicRules } from './topic-rules.ts'
import { withdrawReplica } from './withdraw-replica.ts'

/** A leader uses this request to change the ISR. A broker also uses it to withdraw its own replicas. */
export interface AlterPartitionRequest {
  readonly brokerId: BrokerId
  readonly brokerEpoch: BrokerEpoch
  readonly changes: readonly IsrChange[]
}

export type AlterPartitionResponse =
  | { readonly ok: true; readonly outcomes: readonly IsrChangeOutcome[] }
  | { readonly ok: false; readonly refusal: Refusal }

/**
 * Changes the ISR as requested, unless the broker has a stale view of the leader, the epochs or the proposed ISR
 * members.
 */
export function alterPartition(request: AlterPartitionRequest): Operation<AlterPartitionResponse> {
  const outcomes: IsrChangeOutcome[] = []
  const alter = inSlices<IsrChange, AlterPartitionResponse>({
    items: request.changes,
    begin: (state) => {
      const rules = topicRules(state.image, state.config)
      const registered = isRegistered(state, request)
      return (change) => {
        const { outcome, records } = registered
          ? alterOne(state, request.brokerId, change, rules)
          : failed(change, ErrorCode.STALE_BROKER_EPOCH)
        outcomes.push(outcome)
        return records
      }
    },
    response: () => ({ ok: true, outcomes })
  })
  return (state, context) => {
    const refused = requestProblem(state, request)
    return refused === undefined ? alter(state, context) : { records: [], response: { ok: false, refusal: refused } }
  }
}

function isRegistered(state: ControllerState, { brokerId, brokerEpoch }: AlterPartitionRequest): boolean {
  return state.image.brokers.get(brokerId)?.epoch === brokerEpoch
}

function requestProblem(state: ControllerState, request: AlterPartitionRequest): Refusal | undefined {
  const { brokerId, brokerEpoch, changes } = request
  if (!isRegistered(state, request)) {
    return refusal(ErrorCode.STALE_BROKER_EPOCH, `Broker ${brokerId} is not registered with epoch ${brokerEpoch}`)
  }
  const keys = new Set(changes.map(({ topicId, partition }) => `${topicId} ${partition}`))
  if (keys.size < changes.length)
    return refusal(ErrorCode.INVALID_REQUEST, 'The request contains a duplicate partition')
  if (changes.length <= REQUEST_RECORDS_MAX) return undefined
  return refusal(ErrorCode.INVALID_REQUEST, `A request can change at most ${REQUEST_RECORDS_MAX} partitions`)
}

interface OneOutcome {
  readonly outcome: IsrChangeOutcome
  readonly records: readonly MetadataRecord[]
}

function alterOne(
  state: ControllerState,
  brokerId: BrokerId,
  change: IsrChange,
  rules: (topic: string) => TopicRules
): OneOutcome {
  const { topicId, partition: index } = change
  const topic = state.image.topics.get(topicId)
  const partition = topic?.partitions[index]
  if (topic === undefined) return failed(change, ErrorCode.UNKNOWN_TOPIC_ID)
  if (partition === undefined) return failed(change, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const problem = epochProblem(change, partition)
  if (problem !== undefined) return failed(change, problem, partition)
  const topicRule = rules(topic.name)
  if (change.withdraw === true) {
    const record = withdrawReplica(state, brokerId, { partition, rules: topicRule })
    return typeof record === 'number' ? failed(change, record, partition) : done(change, record)
  }
  const errorCode = changeProblem(state, brokerId, change, partition)
  if (errorCode !== ErrorCode.NONE) return failed(change, errorCode, partition)
  const { leaderEpochMin } = change
  if (leaderEpochMin !== undefined && leaderEpochMin > partition.leaderEpoch) {
    const elect = partitionRules(state, partition, topicRule)
    return done(change, { ...changePartition(partition, { newEpoch: true }, elect)!, leaderEpoch: leaderEpochMin })
  }
  const members = new Set(change.isr.map((member) => member.brokerId))
  const isr = partition.replicas.filter((broker) => members.has(broker))
  if (change.handOver === true) {
    const record = handOver(state, { partition, isr, rules: topicRule })
    return typeof record === 'number' ? failed(change, record, partition) : done(change, record)
  }
  const reassignment = state.image.reassignment(topicId, index)
  if (reassignment !== undefined && isr.includes(partition.leader)) {
    const records = movePartition(state, { partition, reassignment, isr, rules: topicRule })
    const [first = partition] = records.filter((record) => record.type === 'partition')
    return { outcome: responseOf(change, ErrorCode.NONE, first), records }
  }
  // A leader omits itself from the ISR when its disk has failed. The leader then resigns and is no longer eligible.
  const changed = isr.includes(partition.leader) ? { isr } : { isr, wiped: partition.leader }
  const record = changePartition(partition, changed, partitionRules(state, partition, topicRule))
  const records = record === undefined ? [] : [record]
  return { outcome: responseOf(change, ErrorCode.NONE, record ?? partition), records }
}

function done(change: IsrChange, record: PartitionRecord): OneOutcome {
  return { outcome: responseOf(change, ErrorCode.NONE, record), records: [record] }
}

/** Runs the checks in the same order as Kafka's controller, so that leaders get the same error codes. */
function epochProblem({ leaderEpoch, partitionEpoch }: IsrChange, partition: PartitionImage): number | undefined {
  // The partition leader has newer metadata, so this controller must have been replaced.
  if (leaderEpoch > partition.leaderEpoch || partitionEpoch > partition.partitionEpoch) return ErrorCode.NOT_CONTROLLER
  return leaderEpoch < partition.leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : undefined
}

function changeProblem(
  state: ControllerState,
  brokerId: BrokerId,
  change: IsrChange,
  partition: PartitionImage
): number {
  const { partitionEpoch, isr } = change
  if (brokerId !== partition.leader) return ErrorCode.INVALID_REQUEST
  if (partitionEpoch < partition.partitionEpoch) return ErrorCode.INVALID_UPDATE_VERSION
  const ids = new Set(isr.map((member) => member.brokerId))
  const allReplicas = [...ids].every((broker) => partition.replicas.includes(broker))
  if (ids.size === 0 || ids.size < isr.length || !allReplicas) return ErrorCode.INVALID_REQUEST
  return isr.every((member) => isEligible(state, member)) ? ErrorCode.NONE : ErrorCode.INELIGIBLE_REPLICA
}

/**
 * A broker may join the ISR only if it is still the same incarnation that caught up with the leader. A broker that has
 * restarted since then may have lost records (KIP-903).
 */
function isEligible(state: ControllerState, { brokerId, brokerEpoch }: IsrChange['isr'][number]): boolean {
  const known = brokerEpoch < 0 || state.image.brokers.get(brokerId)?.epoch === brokerEpoch
  return known && canLead(state, brokerId)
}

function failed(change: IsrChange, errorCode: number, partition?: PartitionImage): OneOutcome {
  return { outcome: responseOf(change, errorCode, partition), records: [] }
}

type Versions = Pick<IsrChangeOutcome, 'leader' | 'leaderEpoch' | 'partitionEpoch' | 'isr' | 'elr'>
const unknown = { leader: -1, leaderEpoch: -1, partitionEpoch: -1, isr: [], elr: [] } as unknown as Versions

function responseOf({ topicId, partition }: IsrChange, errorCode: number, state: Versions = unknown): IsrChangeOutcome {
  const { leader, leaderEpoch, partitionEpoch, isr, elr } = state
  return { topicId, partition, errorCode, leader, leaderEpoch, partitionEpoch, isr, elr }
}
