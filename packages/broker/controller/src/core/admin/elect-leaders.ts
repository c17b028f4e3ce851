import type { PartitionImage, PartitionRecord } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  ElectLeadersRequest,
  ElectLeadersResponseInput,
  PartitionResultInput
} from '@gregor/protocol/messages/elect-leaders'
import { type Operation, refusal, type Refusal, REQUEST_RECORDS_MAX } from '../outcome.ts'
import { changePartition } from '../partition-change.ts'
import { inSlices } from '../slices.ts'
import { canLead, type ControllerState } from '../state.ts'
import { partitionRules, topicRules, type TopicRules } from '../topic-rules.ts'

/** Kafka's ElectionType codes. */
const ElectionType = { preferred: 0, unclean: 1 } as const

interface Election {
  readonly unclean: boolean
  readonly rules: (topic: string) => TopicRules
  readonly recordsLeft: number
}

interface Wanted {
  readonly topic: string
  readonly partition: number
  readonly results: PartitionResultInput[]
}

/** ElectLeaders (43): moves leadership to preferred replicas, or elects any replica for leaderless partitions. */
export function electLeaders(request: ElectLeadersRequest): Operation<ElectLeadersResponseInput> {
  const { electionType, topicPartitions } = request
  if (electionType !== ElectionType.preferred && electionType !== ElectionType.unclean) {
    const response = { errorCode: ErrorCode.INVALID_REQUEST, replicaElectionResults: [] }
    return () => ({ records: [], response })
  }
  const unclean = electionType === ElectionType.unclean
  return (first, context) => {
    const responses = requestedPartitions(first, request).map(({ topic, partitions }) => ({
      topic,
      partitions,
      partitionResult: [] as PartitionResultInput[]
    }))
    const elect = inSlices<Wanted, ElectLeadersResponseInput>({
      items: responses.flatMap(({ topic, partitions, partitionResult: results }) =>
        partitions.map((partition) => ({ topic, partition, results }))
      ),
      begin: (state) => {
        const rules = topicRules(state.image, state.config)
        return (wanted, recordsLeft) => {
          const { result, record } = electOne(state, wanted, { unclean, rules, recordsLeft })
          // If the request covers all partitions, the response lists only those that needed an election.
          const isReported = topicPartitions !== null || result.errorCode !== ErrorCode.ELECTION_NOT_NEEDED
          if (isReported) wanted.results.push(result)
          return record === undefined ? [] : [record]
        }
      },
      response: () => ({
        replicaElectionResults: responses
          .filter(({ partitionResult }) => partitionResult.length > 0)
          .map(({ topic, partitionResult }) => ({ topic, partitionResult }))
      })
    })
    return elect(first, context)
  }
}

function requestedPartitions(
  state: ControllerState,
  { topicPartitions }: ElectLeadersRequest
): readonly { readonly topic: string; readonly partitions: readonly number[] }[] {
  if (topicPartitions !== null) return topicPartitions
  return [...state.image.topics.values()].map(({ name, partitions }) => ({
    topic: name,
    partitions: partitions.map(({ partition }) => partition)
  }))
}

function electOne(
  state: ControllerState,
  { topic, partition: index }: Wanted,
  election: Election
): { readonly result: PartitionResultInput; readonly record?: PartitionRecord } {
  const partition = state.image.topicByName(topic)?.partitions[index]
  const elected =
    partition === undefined
      ? refusal(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `Partition ${topic}-${index} does not exist`)
      : elect(state, partition, election)
  return 'code' in elected
    ? { result: { partitionId: index, errorCode: elected.code, errorMessage: elected.message } }
    : { result: { partitionId: index, errorCode: ErrorCode.NONE, errorMessage: null }, record: elected }
}

function elect(state: ControllerState, partition: PartitionImage, election: Election): PartitionRecord | Refusal {
  const { unclean, rules, recordsLeft } = election
  const needed = unclean ? !canLead(state, partition.leader) : partition.leader !== partition.replicas[0]
  if (!needed) return refusal(ErrorCode.ELECTION_NOT_NEEDED, 'The partition already has the requested leader')
  if (recordsLeft < 1) {
    return refusal(ErrorCode.POLICY_VIOLATION, `A request can elect at most ${REQUEST_RECORDS_MAX} leaders`)
  }
  const usual = partitionRules(state, partition, rules(partition.topic))
  const record = changePartition(partition, { preferred: true }, unclean ? { ...usual, unclean } : usual)
  const leader = record?.leader ?? partition.leader
  const elected = unclean ? canLead(state, leader) : leader === partition.replicas[0]
  if (elected && record !== undefined) return record
  return unclean
    ? refusal(ErrorCode.ELIGIBLE_LEADERS_NOT_AVAILABLE, 'No replica of the partition is up')
    : refusal(ErrorCode.PREFERRED_LEADER_NOT_AVAILABLE, 'The preferred leader is not up or not in sync')
}
