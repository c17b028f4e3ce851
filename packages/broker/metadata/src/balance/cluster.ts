import type { BrokerId, PartitionIndex, TopicId } from '@gregor/base'

export interface BalanceBroker {
  readonly id: BrokerId
  readonly rack: string | undefined
  readonly host: string | undefined
  /**
   * `live`: takes and gives replicas. `closed` (cordoned, short of disk): takes none. `leaving` (draining, or dead for long): must
   * lose all that it has. `away` (down for a moment): neither takes nor gives.
   */
  readonly state: 'live' | 'closed' | 'leaving' | 'away'
  /** The size of its volumes; undefined = unknown. */
  readonly diskBytes: number | undefined
  /** Of all that is on its volumes, where the moves that run count as done; undefined = unknown. */
  readonly usedBytes: number | undefined
}

export interface BalancePartition {
  readonly topicId: TopicId
  readonly topic: string
  readonly partition: PartitionIndex
  /** The preferred leader first. Where the partition moves, those that it moves to. */
  readonly replicas: readonly BrokerId[]
  /** Of one replica. */
  readonly bytes: number
  /** What a move copies, since the bucket has the rest; undefined = all its bytes. */
  readonly copyBytes?: number | undefined
  /** Bytes written a second, on average. */
  readonly rate: number
  /**
   * Why it stays where it is: it moves now, or a person has moved it lately. What a person has moved leaves a broker that is
   * leaving all the same.
   */
  readonly pinned: 'moving' | 'by hand' | undefined
}

/** Brokers and partitions in any order: plans do not depend on it. */
export interface BalanceCluster {
  readonly brokers: Iterable<BalanceBroker>
  readonly partitions: Iterable<BalancePartition>
}

/** What brokers carry: replicas, their bytes, and the bytes written to them a second. */
export type Resource = 'replicas' | 'bytes' | 'rate'

export type MoveReason =
  | { readonly kind: 'leaving' }
  /** Two replicas share a rack, though another rack has room. */
  | { readonly kind: 'racks' }
  /** Two replicas share a host, though another one has room. */
  | { readonly kind: 'hosts'; readonly host: string | undefined }
  /** `used`: the part of the disk that was in use, from 0 to 1. */
  | { readonly kind: 'disk'; readonly used: number }
  /**
   * The two brokers differ most in this resource. `from` and `to`: what they carried of it before, where 1 is a broker's share.
   * `isEmpty`: the target carried nothing at all.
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
  /** All replicas after the move. The new one takes the place of the old one in the order. */
  readonly replicas: readonly BrokerId[]
  readonly reason: MoveReason
}

/** Another replica becomes the preferred leader. No data move. */
export interface LeaderChange {
  readonly partition: BalancePartition
  readonly from: BrokerId
  readonly to: BrokerId
  /** The same replicas in the new order. */
  readonly replicas: readonly BrokerId[]
}

/** A replica that has no place on another broker. */
export interface Unplaceable {
  readonly partition: BalancePartition
  readonly reason: UnplaceableReason
}

export type UnplaceableReason =
  /** All other live brokers have a replica already. */
  | { readonly kind: 'brokers'; readonly liveBrokers: number }
  /** Only brokers in racks with other replicas are left. `rack`: the one that it would leave. */
  | { readonly kind: 'racks'; readonly rack: string | undefined }
  /** Only brokers on hosts with other replicas are left. `host`: the one that it would leave. */
  | { readonly kind: 'hosts'; readonly host: string | undefined }
  /** `roomBytes`: the most that any suitable broker can take. */
  | { readonly kind: 'disk'; readonly roomBytes: number }
