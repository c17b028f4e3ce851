import type { JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import type { SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import type { RequestId } from '../../runtime/core.ts'

/** The states of a classic group, with Kafka's names. A group that does not exist is Dead. */
export const GroupStateName = {
  empty: 'Empty',
  preparingRebalance: 'PreparingRebalance',
  completingRebalance: 'CompletingRebalance',
  stable: 'Stable',
  dead: 'Dead'
} as const
export type GroupStateName = (typeof GroupStateName)[keyof typeof GroupStateName]

/** An assignment strategy that a member supports, with the member's metadata for the leader. */
export interface Protocol {
  readonly name: string
  readonly metadata: Buffer
}

export interface Member {
  readonly memberId: string
  readonly groupInstanceId: string | null
  readonly clientId: string
  readonly clientHost: string
  readonly protocolType: string
  sessionTimeoutMs: number
  rebalanceTimeoutMs: number
  /** The supported protocols, in the member's order of preference. */
  protocols: readonly Protocol[]
  assignment: Buffer
  awaitingJoin: RequestId<JoinGroupResponse> | undefined
  awaitingSync: RequestId<SyncGroupResponse> | undefined
  /** True until the first JoinGroup completes. A new member can expire while waiting, in case its client is gone. */
  isNew: boolean
  /**
   * The epoch that the member had before a downgrade from a consumer group, if that epoch differs from the generation.
   * Until the member rejoins, it keeps using this epoch and no other member gets its partitions.
   */
  epochBefore: number | undefined
  /** The time at which a silent member's session expires. If the timer fires earlier, it is rescheduled. */
  sessionDeadlineMs: number
  sessionTimer: { readonly timer: number; readonly atMs: number } | undefined
}

type MemberFacts = Pick<
  Member,
  | 'memberId'
  | 'groupInstanceId'
  | 'clientId'
  | 'clientHost'
  | 'protocolType'
  | 'sessionTimeoutMs'
  | 'rebalanceTimeoutMs'
  | 'protocols'
>

export function createMember(facts: MemberFacts): Member {
  return {
    ...facts,
    assignment: NO_ASSIGNMENT,
    awaitingJoin: undefined,
    awaitingSync: undefined,
    isNew: false,
    epochBefore: undefined,
    sessionDeadlineMs: 0,
    sessionTimer: undefined
  }
}

/**
 * A classic group (KIP-62, KIP-345) that has members or is about to get some. This is soft state, built from the
 * group's record when its partition is loaded. A group without members has only its records.
 *
 * Invariants: `leaderId` is a member, or undefined if there are none. `awaitingJoinCount` is the number of members with
 * awaitingJoin, and `protocolCounts` is the number of members that support each protocol. `staticMembers` has exactly
 * the members with an instance id. All ids in `pendingSync` are members.
 */
export interface ClassicGroup {
  readonly groupId: string
  state: Exclude<GroupStateName, 'Dead'>
  /** True if the rebalance started in the Empty state. The join phase then lasts until the initial delay ends. */
  isInitialRebalance: boolean
  /** True if a member has joined since the initial delay was last set, so the delay may be extended. */
  memberAddedDuringDelay: boolean
  generation: number
  protocolType: string | undefined
  protocolName: string | null
  leaderId: string | undefined
  readonly members: Map<string, Member>
  /** Member ids by group.instance.id. */
  readonly staticMembers: Map<string, string>
  /** Expiry timers for pending members, which got an id with MEMBER_ID_REQUIRED (KIP-394) but have not joined yet. */
  readonly pendingMembers: Map<string, number>
  /** Members that have joined the current generation and have not sent SyncGroup yet. */
  readonly pendingSync: Set<string>
  readonly protocolCounts: Map<string, number>
  awaitingJoinCount: number
  joinTimer: number | undefined
  syncTimer: number | undefined
  /** The topics that members subscribe to; undefined if a subscription cannot be decoded. */
  subscribedTopics: ReadonlySet<string> | undefined
  /** The wall-clock time of the last state change. */
  stateTimestampMs: number
}

export const CONSUMER_PROTOCOL_TYPE = 'consumer'
export const NO_ASSIGNMENT: Buffer = Buffer.alloc(0)

export function createClassicGroup(groupId: string, origin: { generation: number; nowMs: number }): ClassicGroup {
  return {
    groupId,
    state: GroupStateName.empty,
    isInitialRebalance: false,
    memberAddedDuringDelay: false,
    generation: origin.generation,
    protocolType: undefined,
    protocolName: null,
    leaderId: undefined,
    members: new Map(),
    staticMembers: new Map(),
    pendingMembers: new Map(),
    pendingSync: new Set(),
    protocolCounts: new Map(),
    awaitingJoinCount: 0,
    joinTimer: undefined,
    syncTimer: undefined,
    subscribedTopics: undefined,
    stateTimestampMs: origin.nowMs
  }
}

export function hasAllMembersJoined(group: ClassicGroup): boolean {
  return group.members.size === group.awaitingJoinCount && group.pendingMembers.size === 0
}

export function rebalanceTimeoutOf(group: ClassicGroup): number {
  let longest = 0
  for (const { rebalanceTimeoutMs } of group.members.values()) longest = Math.max(longest, rebalanceTimeoutMs)
  return longest
}

/** Returns the member's metadata for the selected protocol. The leader uses this metadata to assign partitions. */
export function metadataOf(member: Member, protocolName: string | null): Buffer {
  return member.protocols.find(({ name }) => name === protocolName)?.metadata ?? NO_ASSIGNMENT
}
