import type { BrokerId, PartitionIndex, TopicId } from '@gregor/base'

export interface BalanceBroker {
  readonly id: BrokerId
  readonly rack: string | undefined
  readonly host: string | undefined
  /**
   * `live` brokers can gain and lose replicas. `closed` brokers (cordoned or low on disk space) cannot gain replicas.
   * `leaving` brokers (draining or down for a long time) must lose all their replicas. `away` brokers (briefly down)
   * neither gain nor lose replicas.
   */
  readonly state: 'live' | 'closed' | 'leaving' | 'away'
  /**
   * True if the rack names a site in which all brokers are down. Such a broker counts as `leaving` only if it is being
   * drained.
   */
  readonly isSiteDown?: boolean
  /** Total size of the broker's volumes, or undefined if unknown. */
  readonly diskBytes: number | undefined
  /** Total usage of the broker's volumes once the moves in progress have finished. Undefined if unknown. */
  readonly usedBytes: number | undefined
}

export interface BalancePartition {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  /** The replicas, preferred leader first. During a reassignment, these are the target replicas. */
  readonly replicas: readonly BrokerId[]
  /** Size of one replica. */
  readonly bytes: number
  /** The bytes that a move must copy, excluding data in tiered storage. Defaults to the size of the whole replica. */
  readonly copyBytes?: number | undefined
  /** Average bytes written per second. */
  readonly rate: number
  /**
   * The reason why the partition must not be moved: it is already being moved, an operator assigned it recently, its
   * leader runs jobs, or one of its brokers is down or has just started. A replica whose broker is leaving the cluster
   * is moved regardless, unless a move is already in progress.
   */
  readonly pinned: 'moving' | 'by hand' | 'runs jobs' | 'unsettled' | undefined
  /** The topic's `min.insync.racks`. No move leaves the replicas in fewer sites than this. */
  readonly minSites?: number
  /** Ranks the brokers by the topic's `gregor.leader.racks`, if the topic has such a preference. Lower is better. */
  readonly leaderRank?: ((broker: BrokerId) => number) | undefined
}

/** The input of the planner. Plans do not depend on the order of brokers and partitions. */
export interface BalanceCluster {
  readonly brokers: Iterable<BalanceBroker>
  readonly partitions: Iterable<BalancePartition>
}

/** The dimensions of broker load: replica count, stored bytes, and bytes written per second. */
export type Resource = 'replicas' | 'bytes' | 'rate'

export type MoveReason =
  | { readonly kind: 'leaving' }
  /** Two replicas are in the same site, although another site has capacity. */
  | { readonly kind: 'sites' }
  /** A higher-ranked rack in `gregor.leader.racks` has capacity but holds no replica. */
  | { readonly kind: 'leader racks' }
  /** Two replicas are in the same rack, although another rack has capacity. */
  | { readonly kind: 'racks' }
  /** Two replicas are on the same host, although another host has capacity. */
  | { readonly kind: 'hosts'; readonly host: string | undefined }
  /** `used` is the fraction of the disk that was in use, from 0 to 1. */
  | { readonly kind: 'disk'; readonly used: number }
  /**
   * The resource whose load differs most between the two brokers. `from` and `to` are the brokers' loads before the
   * move, where 1 is a fair share. `isEmpty` is true if the target had no load at all.
   */
  | {
      readonly kind: 'balance'
      readonly resource: Resource
      readonly from: number
      readonly to: number
      readonly isEmpty: boolean
    }

export interface Move {
  readonly partition: BalancePartition
  readonly from: BrokerId
  readonly to: BrokerId
  /** The replica list after the move. The new replica takes the old replica's position in the list. */
  readonly replicas: readonly BrokerId[]
  readonly reason: MoveReason
}

/** Makes another replica the preferred leader. No data is moved. */
export interface LeaderChange extends Pick<Move, 'partition' | 'from' | 'to'> {
  /** The same replicas in the new order. */
  readonly replicas: readonly BrokerId[]
}

/** A replica that cannot be placed on any other broker. */
export interface Unplaceable {
  readonly partition: BalancePartition
  readonly reason: UnplaceableReason
}

export type UnplaceableReason =
  /** All other live brokers already have a replica. */
  | { readonly kind: 'brokers'; readonly liveBrokers: number }
  /** All remaining brokers are in sites that already have a replica. `site` is the replica's current site. */
  | { readonly kind: 'sites'; readonly site: string | undefined }
  /** All remaining brokers are in racks that already have a replica. `rack` is the replica's current rack. */
  | { readonly kind: 'racks'; readonly rack: string | undefined }
  /** All remaining brokers are on hosts that already have a replica. `host` is the replica's current host. */
  | { readonly kind: 'hosts'; readonly host: string | undefined }
  /** `spaceBytes` is the largest amount of free space on any suitable broker. */
  | { readonly kind: 'disk'; readonly spaceBytes: number }
