import { NO_BROKER, NO_EPOCH, type BrokerId, type LeaderEpoch } from '@gregor/base'
import { LeaderState, type Leadership, type LogPosition } from './leader-state.ts'

export interface PartitionMetadata extends Leadership {
  /** NO_BROKER if no replica can lead. */
  readonly leader: BrokerId
  /** The eligible leader replicas (KIP-966). */
  readonly elr?: readonly BrokerId[]
}

/** This broker replicates from `leader`, which is NO_BROKER while the partition has no leader. */
export interface FollowerState {
  readonly kind: 'follower'
  readonly leader: BrokerId
  readonly leaderEpoch: LeaderEpoch
}

/** This broker cannot use its replica, because the disk failed or the replica is not allowed to lead in this epoch. */
interface OfflineState {
  readonly kind: 'offline'
  readonly leaderEpoch: LeaderEpoch
  readonly reason: string
}

/** The partition has no role yet, for example because its log is being opened. */
interface NoState {
  readonly kind: 'none'
  readonly leaderEpoch: LeaderEpoch
}

export type PartitionRole = NoState | LeaderState | FollowerState | OfflineState

export type RoleChange =
  /** The metadata is stale, or does not affect this broker. */
  | 'unchanged'
  /** The ISR or the replica list changed within the leader's current epoch. */
  | 'isr'
  | 'become leader'
  | 'become follower'

/** This broker's role in one partition. Epochs only increase, so stale metadata is never applied. (P1) */
export class PartitionState {
  readonly self: BrokerId
  #role: PartitionRole = { kind: 'none', leaderEpoch: NO_EPOCH }

  constructor(self: BrokerId) {
    this.self = self
  }

  get role(): PartitionRole {
    return this.#role
  }

  get leaderEpoch(): LeaderEpoch {
    return this.#role.leaderEpoch
  }

  /** The leader as far as this broker knows, or NO_BROKER. */
  get leader(): BrokerId {
    if (this.#role.kind === 'leader') return this.self
    return this.#role.kind === 'follower' ? this.#role.leader : NO_BROKER
  }

  /** Compares the metadata with the current role. It does not change the role. */
  classify(metadata: PartitionMetadata): RoleChange {
    const role = this.#role
    if (metadata.leaderEpoch < role.leaderEpoch) return 'unchanged'
    if (role.kind === 'leader' && metadata.leaderEpoch === role.leaderEpoch) {
      return role.isNewMetadata(metadata) ? 'isr' : 'unchanged'
    }
    // An epoch has only one leader, so nothing changes for a follower within an epoch.
    if (metadata.leaderEpoch === role.leaderEpoch && role.kind !== 'none') return 'unchanged'
    return metadata.leader === this.self ? 'become leader' : 'become follower'
  }

  becomeLeader(metadata: PartitionMetadata, position: LogPosition): LeaderState {
    const leader = new LeaderState(this.self, metadata, position)
    this.#role = leader
    return leader
  }

  becomeFollower({ leader, leaderEpoch }: Pick<PartitionMetadata, 'leader' | 'leaderEpoch'>): void {
    this.#role = { kind: 'follower', leader, leaderEpoch }
  }

  becomeOffline(reason: string, leaderEpoch: LeaderEpoch = this.leaderEpoch): void {
    this.#role = { kind: 'offline', leaderEpoch, reason }
  }

  /** Stops leading or following, in preparation for the next role in `leaderEpoch`. */
  becomeNone(leaderEpoch: LeaderEpoch = this.leaderEpoch): void {
    this.#role = { kind: 'none', leaderEpoch }
  }
}
