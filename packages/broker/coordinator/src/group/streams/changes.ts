import { ErrorCode } from '@gregor/protocol'
import type { CommittedResponse } from '../../runtime/core.ts'
import type { GroupContext } from '../context.ts'
import { dissolveClassicGroup } from '../migration/dissolve.ts'
import type { GroupRecord } from '../records.ts'
import { groupAppendError } from '../responses.ts'
import { streamsConfigOf } from './config.ts'
import { type StreamsAssignment, type StreamsMember, TaskState } from './records.ts'
import { type StreamsGroup, streamsGroupTombstones } from './streams-group.ts'

export function appendStreamsChange(
  context: GroupContext,
  groupId: string,
  records: readonly GroupRecord[],
  responses: readonly CommittedResponse[] = []
): void {
  context.streamsSoftStateOf(groupId).endpoints = undefined
  context.append(records, {
    responses,
    whenComplete(next, errorCode) {
      const group = next.state.streamsGroups.get(groupId)
      if (group === undefined) forgetStreamsGroup(next, groupId)
      else if (errorCode !== ErrorCode.NONE) onRejected(next, group, errorCode)
    }
  })
}

/**
 * The rollback may have restored members, which need timers again. It may also have restored a streams group that a
 * classic group had replaced, in which case the classic group is removed.
 */
function onRejected(context: GroupContext, group: StreamsGroup, errorCode: number): void {
  context.emit({ type: 'change-refused', group: group.groupId, errorCode: groupAppendError(errorCode) })
  context.streamsSoftStateOf(group.groupId).endpoints = undefined
  dissolveClassicGroup(context, group.groupId)
  watchStreamsMembers(context, group)
}

/** Deletes an empty streams group, so that a classic group can take over its id and offsets. */
export function replaceStreamsGroup(context: GroupContext, group: StreamsGroup): void {
  context.emit({ type: 'group-migrated', group: group.groupId, to: 'classic', epoch: group.epoch, memberCount: 0 })
  appendStreamsChange(context, group.groupId, streamsGroupTombstones(group))
}

/** Drops the soft state of a group that was deleted or whose creation failed. */
export function forgetStreamsGroup(context: GroupContext, groupId: string): void {
  const { streamsGroups, streamsSoftState } = context.state
  const soft = streamsSoftState.get(groupId)
  soft?.sessions.endAll(context)
  for (const timer of soft?.rebalances.values() ?? []) context.cancelTimer(timer)
  streamsSoftState.delete(groupId)
  streamsGroups.prune(groupId)
}

/** Restores the members' session and rebalance timers after a failover or a rollback. */
export function watchStreamsMembers(context: GroupContext, group: StreamsGroup): void {
  const { groupId } = group
  const { sessions } = context.streamsSoftStateOf(groupId)
  const timeoutMs = streamsConfigOf(context, groupId)['streams.session.timeout.ms']
  for (const [memberId, member] of group.members.entries()) {
    if (sessions.deadlineOf(memberId) === undefined) sessions.extend(context, memberId, timeoutMs)
    watchRevocation(context, groupId, { memberId, member, current: group.currentOf(memberId) })
  }
}

export interface AssignedMember {
  readonly memberId: string
  readonly member: StreamsMember
  readonly current: StreamsAssignment
}

/** Keeps the rebalance timer running for as long as the member has to revoke tasks. */
export function watchRevocation(
  context: GroupContext,
  groupId: string,
  { memberId, member, current }: AssignedMember
): void {
  const { rebalances } = context.streamsSoftStateOf(groupId)
  if (current.state !== TaskState.unrevoked) cancelRebalanceTimer(context, groupId, memberId)
  else if (!rebalances.has(memberId)) {
    const input = { type: 'streams-rebalance-timer', groupId, memberId } as const
    rebalances.set(memberId, context.setTimer(member.rebalanceTimeoutMs, input))
  }
}

export function cancelRebalanceTimer(context: GroupContext, groupId: string, memberId: string): void {
  const { rebalances } = context.streamsSoftStateOf(groupId)
  context.cancelTimer(rebalances.get(memberId))
  rebalances.delete(memberId)
}
