import { NO_BROKER, type BrokerId, type LeaderEpoch, type PartitionIndex, type TopicId } from '@gregor/base'
import type { PartitionLog } from '@gregor/log'
import type { MetadataImage } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import type { LeaderState } from './core/leader-state.ts'
import type { FollowerState, PartitionRole } from './core/partition-state.ts'
import type { Partition } from './partition.ts'
import type { AppendEntry, FetchEntry, LeaderHint } from './types.ts'

export interface Led {
  readonly ok: true
  readonly partition: Partition
  readonly leader: LeaderState
  readonly log: PartitionLog
}

/** A partition that this broker is allowed to serve to a consumer, whether the broker is the leader or a follower. */
export interface Readable {
  readonly ok: true
  readonly partition: Partition
  readonly role: LeaderState | FollowerState
  readonly log: PartitionLog
}

/** Explains why this broker cannot serve a request, and names the broker that the client should use instead. */
export interface NotLed {
  readonly ok: false
  readonly errorCode: number
  readonly leaderHint: LeaderHint | undefined
}

export class HostedPartitions {
  readonly #self: BrokerId
  readonly #image: MetadataImage
  readonly #topics = new Map<TopicId, Map<PartitionIndex, Partition>>()
  #size = 0
  #closed = false

  constructor(self: BrokerId, image: MetadataImage) {
    this.#self = self
    this.#image = image
  }

  get size(): number {
    return this.#size
  }

  get(topicId: TopicId, partition: PartitionIndex): Partition | undefined {
    return this.#topics.get(topicId)?.get(partition)
  }

  add(partition: Partition): void {
    const partitions = this.#topics.get(partition.topicId)
    if (partitions === undefined) this.#topics.set(partition.topicId, new Map([[partition.index, partition]]))
    else partitions.set(partition.index, partition)
    this.#size++
  }

  remove(partition: Partition): void {
    const partitions = this.#topics.get(partition.topicId)
    if (partitions?.delete(partition.index) !== true) return
    this.#size--
    if (partitions.size === 0) this.#topics.delete(partition.topicId)
  }

  hasTopic(topicId: TopicId): boolean {
    return this.#topics.has(topicId)
  }

  *ofTopic(topicId: TopicId): Generator<Partition> {
    yield* this.#topics.get(topicId)?.values() ?? []
  }

  *all(): Generator<Partition> {
    for (const partitions of this.#topics.values()) yield* partitions.values()
  }

  /** Called at shutdown. All later partition lookups fail. */
  close(): void {
    this.#closed = true
  }

  /** Finds a partition that this broker leads, and checks the client's leader epoch. An epoch of -1 skips the check. */
  findLed(topicId: TopicId, index: PartitionIndex, currentLeaderEpoch: LeaderEpoch): Led | NotLed {
    const partition = this.get(topicId, index)
    if (partition === undefined || this.#closed) return this.#notHosted(topicId, index)
    const role = this.#roleIn(partition, currentLeaderEpoch)
    if (typeof role === 'number') return this.refuse(partition, role)
    if (role.kind !== 'leader') return this.refuse(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    return { ok: true, partition, leader: role, log: partition.openLog }
  }

  /** Like `findLed`, but for consumers. If `fromFollowers` is set, they may also read from a follower (KIP-392). */
  findReadable(
    { topicId, partition: index, currentLeaderEpoch }: Pick<FetchEntry, 'topicId' | 'partition' | 'currentLeaderEpoch'>,
    fromFollowers: boolean
  ): Readable | NotLed {
    const partition = this.get(topicId, index)
    if (partition === undefined || this.#closed) return this.#notHosted(topicId, index)
    const role = this.#roleIn(partition, currentLeaderEpoch)
    if (typeof role === 'number') return this.refuse(partition, role)
    // While a mirror is being truncated, the log does not yet know which transactions have lost their end markers.
    const isBeingCut = partition.mirror !== undefined && partition.busy !== undefined
    if (!isBeingCut && (role.kind === 'leader' || (role.kind === 'follower' && fromFollowers))) {
      return { ok: true, partition, role, log: partition.openLog }
    }
    return this.refuse(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER)
  }

  /** Finds the log of a partition. This broker may be the leader or a follower. */
  findLog(topicId: TopicId, index: PartitionIndex): { readonly ok: true; readonly log: PartitionLog } | NotLed {
    const partition = this.get(topicId, index)
    if (partition === undefined || this.#closed) return this.#notHosted(topicId, index)
    if (partition.state.role.kind === 'offline') return this.refuse(partition, ErrorCode.KAFKA_STORAGE_ERROR)
    if (partition.log === undefined) return this.refuse(partition, ErrorCode.NOT_LEADER_OR_FOLLOWER)
    return { ok: true, log: partition.log }
  }

  /** Reserves a rejected batch's sequence number until the client retries. A leader change cancels the reservation. */
  postpone({ topicId, partition, records }: AppendEntry): void {
    this.get(topicId, partition)?.log?.postpone(records)
  }

  /** Returns an error that redirects the client to the leader. */
  refuse({ topicId, index }: Partition, errorCode: number): NotLed {
    return { ok: false, errorCode, leaderHint: this.hint(topicId, index) }
  }

  /** Looks up the leader in the metadata, to redirect a client that contacted the wrong broker. */
  hint(topicId: TopicId, partition: PartitionIndex): LeaderHint | undefined {
    const known = this.#image.partition(topicId, partition)
    if (known === undefined || known.leader === NO_BROKER || known.leader === this.#self) return undefined
    return { leaderId: known.leader, leaderEpoch: known.leaderEpoch }
  }

  /** Returns this broker's role, or an error code if the client's leader epoch is older or newer (KIP-320). */
  #roleIn(partition: Partition, currentLeaderEpoch: LeaderEpoch): Exclude<PartitionRole, { kind: 'offline' }> | number {
    // Apply the role change immediately, because clients back off for a long time if the expected leader returns an
    // error.
    partition.takeRoleNow()
    const { role } = partition.state
    if (role.kind === 'offline') return ErrorCode.KAFKA_STORAGE_ERROR
    if (currentLeaderEpoch < 0 || currentLeaderEpoch === role.leaderEpoch) return role
    return currentLeaderEpoch < role.leaderEpoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.UNKNOWN_LEADER_EPOCH
  }

  #notHosted(topicId: TopicId, partition: PartitionIndex): NotLed {
    return { ok: false, errorCode: this.#notHostedCode(topicId, partition), leaderHint: this.hint(topicId, partition) }
  }

  #notHostedCode(topicId: TopicId, partition: PartitionIndex): number {
    if (!this.#image.topics.has(topicId)) return ErrorCode.UNKNOWN_TOPIC_ID
    const known = this.#image.partition(topicId, partition) !== undefined
    return known ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
  }
}
