import { NO_BROKER, type BrokerId } from '@gregor/base'
import type { MetadataImage, PartitionImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { endpointFor } from './endpoints.ts'

export interface PartitionView {
  readonly errorCode: number
  readonly partitionIndex: number
  readonly leaderId: number
  readonly leaderEpoch: number
  readonly replicaNodes: readonly number[]
  readonly isrNodes: readonly number[]
  readonly offlineReplicas: readonly number[]
}

/** The live brokers, and the subset that is reachable through a given listener. Computed once per response. */
export interface Reachability {
  readonly alive: ReadonlySet<BrokerId>
  readonly reachable: ReadonlySet<BrokerId>
  /** The error for a partition whose leader is alive but does not have the client's listener. */
  readonly unreachableCode: number
  /** True if the connection to an unfenced broker was lost. Such a broker must not be reported as a leader. */
  readonly isUnreachable: (broker: BrokerId) => boolean
}

export function reachabilityOf(
  image: MetadataImage,
  options: {
    readonly listener: string
    readonly unreachableCode: number
    /** By default, every broker is reachable. */
    readonly isUnreachable?: (broker: BrokerId) => boolean
  }
): Reachability {
  const alive = [...image.brokers.values()].filter(({ fenced }) => !fenced)
  return {
    alive: new Set(alive.map(({ id }) => id)),
    reachable: new Set(alive.filter((broker) => endpointFor(broker, options.listener)).map(({ id }) => id)),
    unreachableCode: options.unreachableCode,
    isUnreachable: options.isUnreachable ?? (() => false)
  }
}

/** Includes the partition's leader only if the client can reach it. */
export function viewPartition(partition: PartitionImage, reachability: Reachability): PartitionView {
  const { leader, replicas } = partition
  const errorCode = leaderError(leader, reachability)
  return {
    errorCode,
    partitionIndex: partition.partition,
    leaderId: errorCode === ErrorCode.NONE ? leader : NO_BROKER,
    leaderEpoch: partition.leaderEpoch,
    replicaNodes: replicas,
    isrNodes: partition.isr,
    offlineReplicas: replicas.filter((replica) => !reachability.reachable.has(replica))
  }
}

function leaderError(leader: BrokerId, { alive, reachable, unreachableCode, isUnreachable }: Reachability): number {
  if (isUnreachable(leader)) return ErrorCode.LEADER_NOT_AVAILABLE
  if (reachable.has(leader)) return ErrorCode.NONE
  return alive.has(leader) ? unreachableCode : ErrorCode.LEADER_NOT_AVAILABLE
}
