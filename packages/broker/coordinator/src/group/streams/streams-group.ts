import type { UndoLog } from '../../runtime/undo-log.ts'
import { VersionedMap } from '../../runtime/versioned-map.ts'
import { ConsumerStateName } from '../consumer/consumer-group.ts'
import { ONLY, put } from '../group-store.ts'
import { NO_TASKS, type Tasks } from './assignors/tasks.ts'
import {
  NOT_VALIDATED,
  type StreamsAssignment,
  type StreamsGroupValue,
  type StreamsMember,
  type StreamsRecord,
  type TargetEpoch,
  TaskState
} from './records.ts'
import { inputTopics, type Topology } from './topology/topology.ts'

/** The states of a streams group, with Kafka's names. */
export const StreamsStateName = { ...ConsumerStateName, notReady: 'NotReady' } as const
export type StreamsStateName = (typeof StreamsStateName)[keyof typeof StreamsStateName]

export const NO_ASSIGNMENT_YET: StreamsAssignment = {
  memberEpoch: 0,
  previousMemberEpoch: 0,
  state: TaskState.stable,
  assigned: NO_TASKS,
  pendingRevocation: NO_TASKS,
  activeSince: new Map()
}

/** Epochs start at 1, because epoch 0 means "join" and cannot be given to a member that awaits its first tasks. */
const FIRST_TARGET: TargetEpoch = { assignmentEpoch: 1, assignmentTimestamp: 0 }
const FIRST_VALUE: StreamsGroupValue = {
  epoch: 1,
  metadataHash: 0,
  validatedTopologyEpoch: NOT_VALIDATED,
  lastAssignmentConfigs: null
}

/** The group-level values. */
export interface GroupHeader extends StreamsGroupValue, TargetEpoch {
  readonly topology: Topology | undefined
}

/**
 * The hard state of one streams group (KIP-1071). Only `replay` changes it.
 *
 * There is deliberately no index of task owners. If the log is compacted while it is being loaded, a task may briefly
 * have two owners. The per-member assignments are correct again at the end of the log, but an index might not be.
 */
export class StreamsGroup {
  readonly groupId: string
  readonly members: VersionedMap<string, StreamsMember>
  readonly current: VersionedMap<string, StreamsAssignment>
  readonly target: VersionedMap<string, Tasks>
  private readonly value: VersionedMap<number, StreamsGroupValue>
  private readonly targetEpoch: VersionedMap<number, TargetEpoch>
  private readonly topology: VersionedMap<number, Topology>

  constructor(groupId: string, undoLog: UndoLog) {
    this.groupId = groupId
    this.members = new VersionedMap(undoLog)
    this.current = new VersionedMap(undoLog)
    this.target = new VersionedMap(undoLog)
    this.value = new VersionedMap(undoLog)
    this.targetEpoch = new VersionedMap(undoLog)
    this.topology = new VersionedMap(undoLog)
  }

  get exists(): boolean {
    return this.value.has(ONLY)
  }

  get existsCommitted(): boolean {
    return this.value.committed(ONLY) !== undefined
  }

  /** True if the group has been deleted and would not be restored by a rollback. */
  get isVacant(): boolean {
    const maps = [this.value, this.targetEpoch, this.topology, this.members, this.current, this.target]
    return maps.every((map) => map.isVacant)
  }

  get epoch(): number {
    return (this.value.get(ONLY) ?? FIRST_VALUE).epoch
  }

  get header(): GroupHeader {
    return headerOf(this.value.get(ONLY), this.targetEpoch.get(ONLY), this.topology.get(ONLY))
  }

  get committedHeader(): GroupHeader {
    return headerOf(this.value.committed(ONLY), this.targetEpoch.committed(ONLY), this.topology.committed(ONLY))
  }

  /** The group state, taking uncommitted records into account. */
  get state(): StreamsStateName {
    return streamsStateOf(
      this.header,
      Array.from(this.members.keys(), (memberId) => this.currentOf(memberId))
    )
  }

  /** The topics that the members read. An empty group reads none. */
  get subscribedTopics(): ReadonlySet<string> {
    return new Set(this.members.size === 0 ? [] : this.topology.get(ONLY)?.subtopologies.flatMap(inputTopics))
  }

  currentOf(memberId: string): StreamsAssignment {
    return this.current.get(memberId) ?? NO_ASSIGNMENT_YET
  }

  /** Returns the id of the member that has this group.instance.id. */
  memberWithInstance(instanceId: string): string | undefined {
    return [...this.members.entries()].find(([, member]) => member.instanceId === instanceId)?.[0]
  }

  replay(record: StreamsRecord): void {
    switch (record.type) {
      case 'streams-group':
        return put(this.value, ONLY, record.value)
      case 'streams-topology':
        return put(this.topology, ONLY, record.value)
      case 'streams-target-epoch':
        return put(this.targetEpoch, ONLY, record.value)
      case 'streams-member':
        return put(this.members, record.member, record.value)
      case 'streams-target':
        return put(this.target, record.member, record.value)
      case 'streams-current':
        return put(this.current, record.member, record.value)
    }
  }
}

function headerOf(value = FIRST_VALUE, target = FIRST_TARGET, topology?: Topology): GroupHeader {
  const { epoch, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs } = value
  const { assignmentEpoch, assignmentTimestamp } = target
  return {
    epoch,
    metadataHash,
    validatedTopologyEpoch,
    lastAssignmentConfigs,
    assignmentEpoch,
    assignmentTimestamp,
    topology
  }
}

/** Whether a member has its complete target assignment for `assignmentEpoch`. */
export const hasReachedTarget = ({ state, memberEpoch }: StreamsAssignment, assignmentEpoch: number): boolean =>
  state === TaskState.stable && memberEpoch === assignmentEpoch

/** The state depends on the records alone, so a new coordinator reports it correctly before any heartbeat. */
export function streamsStateOf(header: GroupHeader, members: readonly StreamsAssignment[]): StreamsStateName {
  if (members.length === 0) return StreamsStateName.empty
  if (header.validatedTopologyEpoch !== header.topology?.epoch) return StreamsStateName.notReady
  if (header.epoch > header.assignmentEpoch) return StreamsStateName.assigning
  const isStable = members.every((member) => hasReachedTarget(member, header.assignmentEpoch))
  return isStable ? StreamsStateName.stable : StreamsStateName.reconciling
}

export const streamsMemberTombstones = (group: string, member: string): StreamsRecord[] => [
  { type: 'streams-current', group, member, value: null },
  { type: 'streams-target', group, member, value: null },
  { type: 'streams-member', group, member, value: null }
]

/** Returns the records that delete a group and its members, in the order that Kafka requires. */
export const streamsGroupTombstones = ({ groupId: group, members }: StreamsGroup): StreamsRecord[] => [
  ...[...members.keys()].flatMap((member) => streamsMemberTombstones(group, member)),
  { type: 'streams-target-epoch', group, value: null },
  { type: 'streams-group', group, value: null },
  { type: 'streams-topology', group, value: null }
]

/** Returns the record that bumps the group epoch. */
export function nextEpochRecord(
  { groupId: group, header }: StreamsGroup,
  { metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }: Omit<StreamsGroupValue, 'epoch'> = header
): StreamsRecord {
  const value = { epoch: header.epoch + 1, metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }
  return { type: 'streams-group', group, value }
}
