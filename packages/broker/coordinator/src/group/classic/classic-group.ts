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

/** An assignment strategy that a member supports, and the metadata that the member provides to the leader. */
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
  /**
   * True until the member's first JoinGroup completes. A new member can expire while it is waiting, because its client
   * may be gone.
   */
  isNew: boolean
  /**
   * The epoch that the member had before its consumer group was downgraded. Set only if that epoch differs from the
   * generation. The member keeps using this epoch until it rejoins. Until then, its partitions are not assigned to any
   * other member.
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
 * A classic group (KIP-62, KIP-345) that has members or is about to have them. This is soft state. It is built from the
 * group's record when the partition is loaded. A group without members exists only as records.
 *
 * Invariants: `leaderId` is a member, or undefined if there are no members. `awaitingJoinCount` is the number of
 * members with awaitingJoin. `protocolCounts` is the number of members that support each protocol. `staticMembers`
 * contains exactly the members that have an instance id. All ids in `pendingSync` are members.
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
  /** The expiry timers of members that got an id in a MEMBER_ID_REQUIRED response (KIP-394) but have not joined yet. */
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
