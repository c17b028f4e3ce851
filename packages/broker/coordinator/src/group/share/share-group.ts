import type { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import type { Assignment } from '../consumer/assignment.ts'
import type { ConsumerGroupValue } from '../consumer/records.ts'
import { ONLY, put } from '../group-store.ts'
import type { NamedStatePartitions, ShareAssignment, ShareMember, ShareRecord, StatePartitions } from './records.ts'
import { NO_STATES } from './state-partitions.ts'

/** The epoch of a group before its first change (KIP-1263). */
const FIRST_EPOCH = 1

/** The states of a share group, with Kafka's names. */
export const ShareStateName = { empty: 'Empty', stable: 'Stable' } as const
export type ShareStateName = (typeof ShareStateName)[keyof typeof ShareStateName]

export const shareStateOf = (memberCount: number): ShareStateName =>
  memberCount === 0 ? ShareStateName.empty : ShareStateName.stable

/** The hard state of a share group (KIP-932). Only `replay` changes it. Records may be replayed in any order. */
export class ShareGroup {
  readonly groupId: string
  readonly members: VersionedMap<string, ShareMember>
  /** Each member's current assignment. A member has no assignment while its first response is being delayed. */
  readonly current: VersionedMap<string, ShareAssignment>
  readonly target: VersionedMap<string, Assignment>
  private readonly value: VersionedMap<number, ConsumerGroupValue>
  private readonly targetEpochs: VersionedMap<number, number>
  private readonly partitions: VersionedMap<number, NamedStatePartitions>

  constructor(groupId: string, undoLog: UndoLog) {
    this.groupId = groupId
    this.members = new VersionedMap(undoLog)
    this.current = new VersionedMap(undoLog)
    this.target = new VersionedMap(undoLog)
    this.value = new VersionedMap(undoLog)
    this.targetEpochs = new VersionedMap(undoLog)
    this.partitions = new VersionedMap(undoLog)
  }

  /** If a group has offsets but never had a member, Kafka stores only its partition metadata record. */
  get exists(): boolean {
    return this.value.has(ONLY) || this.partitions.has(ONLY)
  }

  get existsCommitted(): boolean {
    return this.value.committed(ONLY) !== undefined || this.partitions.committed(ONLY) !== undefined
  }

  get isVacant(): boolean {
    const maps = [this.members, this.current, this.target, this.value, this.targetEpochs, this.partitions]
    return maps.every((map) => map.isVacant)
  }

  get state(): ShareStateName {
    return shareStateOf(this.members.size)
  }

  get epoch(): number {
    return this.value.get(ONLY)?.epoch ?? FIRST_EPOCH
  }

  get metadataHash(): number | undefined {
    return this.value.get(ONLY)?.metadataHash
  }

  get targetEpoch(): number {
    return this.targetEpochs.get(ONLY) ?? FIRST_EPOCH
  }

  get states(): StatePartitions {
    return this.partitions.get(ONLY) ?? NO_STATES
  }

  /** The epochs and partition states, based on committed records only. */
  get committed(): Pick<ShareGroup, 'epoch' | 'targetEpoch' | 'states'> {
    return {
      epoch: this.value.committed(ONLY)?.epoch ?? FIRST_EPOCH,
      targetEpoch: this.targetEpochs.committed(ONLY) ?? FIRST_EPOCH,
      states: this.partitions.committed(ONLY) ?? NO_STATES
    }
  }

  replay(record: ShareRecord): void {
    switch (record.type) {
      case 'share-member':
        return put(this.members, record.member, record.value)
      case 'share-group':
        return put(this.value, ONLY, record.value)
      case 'share-target-epoch':
        return put(this.targetEpochs, ONLY, record.value)
      case 'share-target':
        return put(this.target, record.member, record.value)
      case 'share-current':
        return put(this.current, record.member, record.value)
      case 'share-states':
        return put(this.partitions, ONLY, record.value)
    }
  }
}
