import type { KeyValue } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { StreamsGroupMemberMetadataValue } from '@gregor/protocol/messages/streams-group-member-metadata-value'
import type { OfGroup, OfMember } from '../consumer/records.ts'
import type { Tasks } from './assignors/tasks.ts'
import type { Topology } from './topology/topology.ts'

/** The group's main record. The group exists as long as this record does. */
export interface StreamsGroupValue {
  readonly epoch: number
  /** The hash of the topology's topics at this epoch. */
  readonly metadataHash: number
  /** The topology epoch, or NOT_VALIDATED if the topology is not ready for task assignment. */
  readonly validatedTopologyEpoch: number
  readonly lastAssignmentConfigs: readonly KeyValue[] | null
}

export const NOT_VALIDATED = -1

export type StreamsMember = StreamsGroupMemberMetadataValue

export interface TargetEpoch {
  readonly assignmentEpoch: number
  /** The wall-clock time from which the assignment interval is measured, or 0 if no interval applies. */
  readonly assignmentTimestamp: number
}

/**
 * A member's progress towards its target. These numbers are persisted, and differ from the ones that consumer groups
 * use.
 */
export const TaskState = {
  /** The member has the complete target assignment for its epoch. */
  stable: 1,
  /** The member must revoke tasks before it gets new ones. */
  unrevoked: 2,
  /** The member is waiting for tasks that other members still hold. */
  unreleased: 3
} as const

export interface StreamsAssignment {
  /** The member's epoch, or -2 for a static member that has left temporarily. */
  readonly memberEpoch: number
  /** A member still uses this epoch if it missed the response that carried its latest epoch. */
  readonly previousMemberEpoch: number
  /** A TaskState value, or an unknown state written by a newer version. */
  readonly state: number
  readonly assigned: Tasks
  readonly pendingRevocation: Tasks
  /** The member epoch in which each active task was assigned, by `taskKey`. Includes tasks pending revocation. */
  readonly activeSince: ReadonlyMap<string, number>
}

export const taskKey = (subtopologyId: string, partition: number): string => `${subtopologyId}_${partition}`

/** A record of a streams group (KIP-1071). */
export type StreamsRecord =
  | OfGroup<'streams-group', StreamsGroupValue>
  | OfGroup<'streams-topology', Topology>
  | OfMember<'streams-member', StreamsMember>
  | OfGroup<'streams-target-epoch', TargetEpoch>
  | OfMember<'streams-target', Tasks>
  | OfMember<'streams-current', StreamsAssignment>

export const isStreamsRecord = (record: { readonly type: string }): record is StreamsRecord =>
  record.type.startsWith('streams-')
