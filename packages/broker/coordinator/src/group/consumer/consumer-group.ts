import type { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import { ONLY, put } from '../group-store.ts'
import { NO_PARTITIONS, partitionsIn, union, type Assignment } from './assignment.ts'
import {
  MemberState,
  type ConsumerGroupValue,
  type ConsumerMember,
  type ConsumerRecord,
  type MemberAssignment,
  type ResolvedRegex
} from './records.ts'

/** The states of a consumer group, with Kafka's names. */
export const ConsumerStateName = {
  empty: 'Empty',
  assigning: 'Assigning',
  reconciling: 'Reconciling',
  stable: 'Stable'
} as const
export type ConsumerStateName = (typeof ConsumerStateName)[keyof typeof ConsumerStateName]

export const NEW_ASSIGNMENT: MemberAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: MemberState.stable,
  assigned: NO_PARTITIONS,
  pendingRevocation: NO_PARTITIONS
}

interface Owner {
  readonly memberId: string
  /**
   * The member epoch in the first record that assigned the partition to this member. After log compaction, this epoch
   * may be higher than the original one, but never lower.
   */
  readonly sinceEpoch: number
}

/**
 * The hard state of one consumer group (KIP-848). Only `replay` changes it.
 *
 * Invariants: `owners` maps each owned partition to its single owner, even while revocation is pending. `owners` has no
 * other entries. `instances` contains exactly the members that have an instance id.
 */
export class ConsumerGroup {
  readonly groupId: string
  readonly members: VersionedMap<string, ConsumerMember>
  readonly current: VersionedMap<string, MemberAssignment>
  readonly target: VersionedMap<string, Assignment>
  readonly regexes: VersionedMap<string, ResolvedRegex>
  /** Member ids by group.instance.id. */
  readonly instances: VersionedMap<string, string>
  private readonly value: VersionedMap<number, ConsumerGroupValue>
  private readonly targetEpochs: VersionedMap<number, number>
  private readonly owners: VersionedMap<string, Owner>

  constructor(groupId: string, undoLog: UndoLog) {
    this.groupId = groupId
    this.members = new VersionedMap(undoLog)
    this.current = new VersionedMap(undoLog)
    this.target = new VersionedMap(undoLog)
    this.regexes = new VersionedMap(undoLog)
    this.instances = new VersionedMap(undoLog)
    this.value = new VersionedMap(undoLog)
    this.targetEpochs = new VersionedMap(undoLog)
    this.owners = new VersionedMap(undoLog)
  }

  get exists(): boolean {
    return this.value.has(ONLY)
  }

  get existsCommitted(): boolean {
    return this.value.committed(ONLY) !== undefined
  }

  /** True if the group has been deleted and would not be restored by a rollback. */
  get isVacant(): boolean {
    return [this.value, this.targetEpochs, this.members, this.current, this.target, this.regexes].every(
      (map) => map.isVacant
    )
  }

  get epoch(): number {
    return this.value.get(ONLY)?.epoch ?? 0
  }

  get committedEpoch(): number {
    return this.value.committed(ONLY)?.epoch ?? 0
  }

  get metadataHash(): number | undefined {
    return this.value.get(ONLY)?.metadataHash
  }

  get targetEpoch(): number {
    return this.targetEpochs.get(ONLY) ?? 0
  }

  get committedTargetEpoch(): number {
    return this.targetEpochs.committed(ONLY) ?? 0
  }

  currentOf(memberId: string): MemberAssignment {
    return this.current.get(memberId) ?? NEW_ASSIGNMENT
  }

  /** Returns the member that owns a partition. A member owns a partition until it has finished revoking it. */
  ownerOf(topicId: string, partition: number): string | undefined {
    return this.owners.get(ownerKey(topicId, partition))?.memberId
  }

  /** Whether the member has owned the partition continuously since the given member epoch. */
  hasOwnedSince(memberId: string, epoch: number, topicId: string, partition: number): boolean {
    const owner = this.owners.get(ownerKey(topicId, partition))
    return owner?.memberId === memberId && owner.sinceEpoch <= epoch
  }

  /** The group state, taking uncommitted records into account. */
  get state(): ConsumerStateName {
    const members = Array.from(this.members.keys(), (memberId) => this.currentOf(memberId))
    return stateOf(members, this.epoch, this.targetEpoch)
  }

  /** The group state according to committed records only. */
  get committedState(): ConsumerStateName {
    const members = Array.from(this.members.committedEntries(), ([id]) => this.current.committed(id) ?? NEW_ASSIGNMENT)
    return stateOf(members, this.committedEpoch, this.committedTargetEpoch)
  }

  replay(record: ConsumerRecord): void {
    switch (record.type) {
      case 'consumer-group':
        put(this.value, ONLY, record.value)
        break
      case 'consumer-target-epoch':
        put(this.targetEpochs, ONLY, record.value)
        break
      case 'consumer-member':
        this.replayMember(record.member, record.value)
        break
      case 'consumer-target':
        put(this.target, record.member, record.value)
        break
      case 'consumer-current':
        this.replayCurrent(record.member, record.value)
        break
      case 'consumer-regex':
        put(this.regexes, record.regex, record.value)
        break
    }
  }

  private replayMember(memberId: string, value: ConsumerMember | null): void {
    const instanceBefore = this.members.get(memberId)?.instanceId ?? null
    if (instanceBefore !== null && instanceBefore !== value?.instanceId) {
      if (this.instances.get(instanceBefore) === memberId) this.instances.delete(instanceBefore)
    }
    put(this.members, memberId, value)
    const instance = value?.instanceId ?? null
    if (instance !== null) this.instances.set(instance, memberId)
  }

  private replayCurrent(memberId: string, value: MemberAssignment | null): void {
    const before = this.current.get(memberId)
    put(this.current, memberId, value)
    const owned = value === null ? NO_PARTITIONS : union(value.assigned, value.pendingRevocation)
    if (before !== undefined) {
      const kept = new Map(Array.from(owned, ([topicId, partitions]) => [topicId, new Set(partitions)]))
      for (const [topicId, partition] of partitionsIn(union(before.assigned, before.pendingRevocation))) {
        const key = ownerKey(topicId, partition)
        if (kept.get(topicId)?.has(partition) !== true && this.owners.get(key)?.memberId === memberId)
          this.owners.delete(key)
      }
    }
    const owner = { memberId, sinceEpoch: Math.max(0, value?.memberEpoch ?? 0) }
    for (const [topicId, partition] of partitionsIn(owned)) {
      const key = ownerKey(topicId, partition)
      if (this.owners.get(key)?.memberId !== memberId) this.owners.set(key, owner)
    }
  }
}

/** Whether a member has its complete target assignment for `targetEpoch`. */
export const isReconciled = ({ state, memberEpoch }: MemberAssignment, targetEpoch: number): boolean =>
  state === MemberState.stable && memberEpoch === targetEpoch

function stateOf(members: readonly MemberAssignment[], epoch: number, targetEpoch: number): ConsumerStateName {
  if (members.length === 0) return ConsumerStateName.empty
  if (epoch > targetEpoch) return ConsumerStateName.assigning
  const reconciled = members.every((member) => isReconciled(member, targetEpoch))
  return reconciled ? ConsumerStateName.stable : ConsumerStateName.reconciling
}

const ownerKey = (topicId: string, partition: number): string => `${topicId}:${partition}`
