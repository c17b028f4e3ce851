import { ErrorCode, REDRIVE_LOCK_PROTOCOL } from '@gregor/protocol'
import type { GroupContext } from '../context.ts'
import type { GroupsState } from '../state.ts'
import {
  type ClassicGroup,
  GroupStateName,
  hasAllMembersJoined,
  NO_ASSIGNMENT,
  rebalanceTimeoutOf
} from './classic-group.ts'
import { groupMetadataRecord } from './group-record.ts'
import { respondToJoin, respondToSync, removeMember } from './members.ts'
import { computeSubscribedTopics, selectProtocol } from './protocols.ts'
import { joinSuccess, syncFailure, syncSuccess } from './responses.ts'
import { extendSession } from './session.ts'

const { empty, preparingRebalance, completingRebalance, stable } = GroupStateName

function transitionTo(context: GroupContext, group: ClassicGroup, state: ClassicGroup['state']): void {
  group.state = state
  group.stateTimestampMs = context.now.wallMs
}

/** Starts a rebalance, or completes the current join phase if all members have joined. */
export function prepareRebalanceOrCompleteJoin(context: GroupContext, group: ClassicGroup, reason: string): void {
  if (group.state === preparingRebalance) maybeCompleteJoin(context, group)
  else prepareRebalance(context, group, reason)
}

/** Moves the group to PreparingRebalance. All members must rejoin. */
export function prepareRebalance(context: GroupContext, group: ClassicGroup, reason: string): void {
  if (group.state === completingRebalance) failAssignment(context, group, ErrorCode.REBALANCE_IN_PROGRESS)
  context.cancelTimer(group.syncTimer)
  group.syncTimer = undefined
  context.emit({
    type: 'rebalance-started',
    group: group.groupId,
    generation: group.generation,
    memberCount: group.members.size,
    reason
  })
  group.isInitialRebalance = group.state === empty
  transitionTo(context, group, preparingRebalance)
  if (group.isInitialRebalance) startInitialDelay(context, group)
  else if (hasAllMembersJoined(group)) completeJoin(context, group)
  else setJoinTimer(context, group)
}

/** The first members usually start at about the same time, so the first rebalance waits for more to join (KIP-134). */
function startInitialDelay(context: GroupContext, group: ClassicGroup): void {
  // A lock never gets a second member.
  const isLock = group.protocolType === REDRIVE_LOCK_PROTOCOL
  const delayMs = isLock ? 0 : context.settings['group.initial.rebalance.delay.ms']
  group.memberAddedDuringDelay = false
  setInitialDelay(context, group, { delayMs, remainingMs: Math.max(rebalanceTimeoutOf(group) - delayMs, 0) })
}

/** Extends the initial delay if members joined during it. The total delay never exceeds the rebalance timeout. */
export function onInitialDelay(
  context: GroupContext,
  group: ClassicGroup,
  { delayMs, remainingMs }: { readonly delayMs: number; readonly remainingMs: number }
): void {
  group.joinTimer = undefined
  if (group.memberAddedDuringDelay && remainingMs > 0) {
    group.memberAddedDuringDelay = false
    setInitialDelay(context, group, {
      delayMs: Math.min(context.settings['group.initial.rebalance.delay.ms'], remainingMs),
      remainingMs: Math.max(remainingMs - delayMs, 0)
    })
  } else completeJoin(context, group)
}

function setInitialDelay(
  context: GroupContext,
  group: ClassicGroup,
  { delayMs, remainingMs }: { readonly delayMs: number; readonly remainingMs: number }
): void {
  context.cancelTimer(group.joinTimer)
  group.joinTimer = context.setTimer(delayMs, {
    type: 'initial-delay-timer',
    groupId: group.groupId,
    delayMs,
    remainingMs
  })
}

function setJoinTimer(context: GroupContext, group: ClassicGroup): void {
  context.cancelTimer(group.joinTimer)
  group.joinTimer = context.setTimer(rebalanceTimeoutOf(group), { type: 'join-timer', groupId: group.groupId })
}

/** Completes the join phase if all members have joined. An initial rebalance always waits for its delay to expire. */
export function maybeCompleteJoin(context: GroupContext, group: ClassicGroup): void {
  if (group.state !== preparingRebalance || group.isInitialRebalance) return
  if (hasAllMembersJoined(group)) completeJoin(context, group)
}

/** Ends the join phase. Removes dynamic members that have not rejoined, and starts the next generation. */
export function completeJoin(context: GroupContext, group: ClassicGroup): void {
  context.cancelTimer(group.joinTimer)
  group.joinTimer = undefined
  removeNotYetRejoined(context, group)
  if (group.members.size > 0 && !electJoinedLeader(group)) {
    // Only static members are left, and none has rejoined. Wait until one rejoins or their sessions expire.
    setJoinTimer(context, group)
    return
  }
  nextGeneration(context, group)
  if (group.state !== empty) {
    respondToJoined(context, group)
    return
  }
  context.emit({ type: 'became-empty', group: group.groupId, generation: group.generation })
  storeEmptyGroup(context, group)
}

/** Static members stay until their sessions expire, because they may be restarting (KIP-345). */
function removeNotYetRejoined(context: GroupContext, group: ClassicGroup): void {
  for (const member of group.members.values()) {
    if (member.awaitingJoin !== undefined || member.groupInstanceId !== null) continue
    removeMember(context, group, { member, cause: 'did not rejoin in time' })
  }
}

/** If the leader has not rejoined, elects the first member that did. Returns false if no member has rejoined. */
function electJoinedLeader(group: ClassicGroup): boolean {
  const leader = group.leaderId === undefined ? undefined : group.members.get(group.leaderId)
  if (leader?.awaitingJoin !== undefined) return true
  for (const member of group.members.values()) {
    if (member.awaitingJoin === undefined) continue
    group.leaderId = member.memberId
    return true
  }
  return false
}

const GENERATION_MAX = 2 ** 31 - 1

function nextGeneration(context: GroupContext, group: ClassicGroup): void {
  group.generation = group.generation === GENERATION_MAX ? 1 : group.generation + 1
  group.pendingSync.clear()
  group.isInitialRebalance = false
  const isEmpty = group.members.size === 0
  group.protocolName = isEmpty ? null : selectProtocol(group)
  group.subscribedTopics = computeSubscribedTopics(group)
  transitionTo(context, group, isEmpty ? empty : completingRebalance)
}

/** Stores an empty group. Once the record is committed, no soft state is needed. */
export function storeEmptyGroup(context: GroupContext, group: ClassicGroup): void {
  const { groupId } = group
  context.append([groupMetadataRecord(group)], { whenComplete: ({ state }) => forgetStoredGroup(state, groupId) })
}

/** Drops the soft state of an empty group once its record is committed. The record is all that an Empty group needs. */
export function forgetStoredGroup({ classicGroups, groupMetadata }: GroupsState, groupId: string): void {
  const group = classicGroups.get(groupId)
  if (group?.state !== empty || group.pendingMembers.size > 0) return
  if ((groupMetadata.committed(groupId)?.generation ?? 0) === group.generation) classicGroups.delete(groupId)
}

function respondToJoined(context: GroupContext, group: ClassicGroup): void {
  context.emit({
    type: 'generation-formed',
    group: group.groupId,
    generation: group.generation,
    memberCount: group.members.size,
    leader: group.leaderId ?? '',
    protocol: group.protocolName ?? ''
  })
  for (const member of group.members.values()) {
    respondToJoin(context, group, member, joinSuccess(group, member))
    extendSession(context, group, member)
    member.isNew = false
    member.epochBefore = undefined
    group.pendingSync.add(member.memberId)
  }
  const { groupId, generation } = group
  group.syncTimer = context.setTimer(rebalanceTimeoutOf(group), { type: 'sync-timer', groupId, generation })
}

/** Called at the SyncGroup deadline. Members that have not sent SyncGroup are removed. */
export function onSyncDeadline(context: GroupContext, group: ClassicGroup, generation: number): void {
  group.syncTimer = undefined
  if (generation !== group.generation || group.pendingSync.size === 0) return
  if (group.state !== completingRebalance && group.state !== stable) return
  const late = [...group.pendingSync]
  for (const memberId of late) {
    const member = group.members.get(memberId)
    if (member !== undefined) removeMember(context, group, { member, cause: 'did not sync in time' })
  }
  prepareRebalance(context, group, `${late.length} members did not sync in time`)
}

/** Sends a committed assignment to all members that are waiting for it. */
export function applyAssignment(
  context: GroupContext,
  group: ClassicGroup,
  assignments: ReadonlyMap<string, Buffer>
): void {
  for (const member of group.members.values()) member.assignment = assignments.get(member.memberId) ?? NO_ASSIGNMENT
  transitionTo(context, group, stable)
  context.emit({ type: 'assignment-stored', group: group.groupId, generation: group.generation })
  for (const member of group.members.values()) {
    if (respondToSync(context, member, syncSuccess(group, member))) extendSession(context, group, member)
  }
}

/** Clears the current generation's assignment, and fails all pending SyncGroup requests. */
export function failAssignment(context: GroupContext, group: ClassicGroup, errorCode: number): void {
  for (const member of group.members.values()) {
    member.assignment = NO_ASSIGNMENT
    if (respondToSync(context, member, syncFailure(errorCode))) extendSession(context, group, member)
  }
}
