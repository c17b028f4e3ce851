import { NO_BROKER, ZERO_TOPIC_ID, type BrokerId } from '@gregor/base'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type {
  DescribeQuorumRequest,
  DescribeQuorumResponseInput,
  ReplicaStateInput
} from '@gregor/protocol/messages/describe-quorum'
import { isVoter, type MemberStatus, type RaftStatus } from 'raft-ts'

/** The topic name that Kafka uses for the metadata log. */
const metadataTopic = '__cluster_metadata'

export interface QuorumSituation {
  readonly status: RaftStatus
  readonly image: MetadataImage
  /** Wall-clock milliseconds. */
  readonly nowMs: number
  readonly tickMs: number
  /** The name of the listener that the controller quorum uses, from `controller.listener.names`. */
  readonly listenerName: string
  /** The `admin.port` of this node, which is the active controller. Undefined if it has no admin server. */
  readonly adminPort: number | undefined
  /** The request version. Versions 2 and later include directory ids and nodes (KIP-853). */
  readonly version: number
}

/** DescribeQuorum (55): the metadata log's leader, voters and observers. As in Kafka, end offsets are exclusive. */
export function describeQuorum(
  { topics }: DescribeQuorumRequest,
  situation: QuorumSituation
): DescribeQuorumResponseInput {
  const { image, listenerName, version, status } = situation
  const nodes = version >= 2 ? [...image.quorumMembers.values()] : []
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) =>
        topicName === metadataTopic && partitionIndex === 0 ? describeLog(situation) : unknown(partitionIndex)
      )
    })),
    nodes: nodes.map(({ nodeId, host, port }) => ({
      nodeId,
      listeners: [
        { name: listenerName, host, port },
        ...(nodeId === status.leaderId ? adminListener(situation, host) : [])
      ]
    }))
  }
}

/** A broker advertises its admin server in its configs. A controller-only node must advertise it here instead. */
function adminListener(
  { image, status, adminPort = 0 }: QuorumSituation,
  host: string
): { readonly name: string; readonly host: string; readonly port: number }[] {
  const isBroker = image.brokers.has(status.leaderId as BrokerId)
  return isBroker || adminPort <= 0 ? [] : [{ name: 'ADMIN', host, port: adminPort }]
}

type PartitionInput = DescribeQuorumResponseInput['topics'][number]['partitions'][number]

function describeLog(situation: QuorumSituation): PartitionInput {
  const { status } = situation
  const states = status.members.map((member) => ({ member, state: describeReplica(situation, member) }))
  const voters = states.filter(({ member }) => isVoter(status.confState, member.id))
  const observers = states.filter(({ member }) => !isVoter(status.confState, member.id))
  return {
    partitionIndex: 0,
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    leaderId: status.leaderId,
    leaderEpoch: status.term,
    highWatermark: status.commitIndex + 1,
    currentVoters: voters.map(({ state }) => state),
    observers: observers.map(({ state }) => state)
  }
}

function describeReplica(situation: QuorumSituation, member: MemberStatus): ReplicaStateInput {
  const { status, image, nowMs, tickMs, version } = situation
  const heardMs = nowMs - member.ticksSinceHeard * tickMs
  const directoryId = version >= 2 ? image.quorumMembers.get(member.id as BrokerId)?.directoryId : undefined
  return {
    replicaId: member.id,
    replicaDirectoryId: directoryId === undefined || directoryId === '' ? ZERO_TOPIC_ID : directoryId,
    logEndOffset: member.matchIndex + 1,
    lastFetchTimestamp: heardMs,
    lastCaughtUpTimestamp: member.matchIndex >= status.lastIndex ? heardMs : -1
  }
}

function unknown(partitionIndex: number): PartitionInput {
  return {
    partitionIndex,
    errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    errorMessage: `Only partition 0 of ${metadataTopic} has a quorum`,
    leaderId: NO_BROKER,
    leaderEpoch: -1,
    highWatermark: -1,
    currentVoters: [],
    observers: []
  }
}
