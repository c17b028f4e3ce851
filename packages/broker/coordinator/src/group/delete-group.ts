import { ErrorCode, errorInfo } from '@gregor/protocol'
import type { DeletableGroupResult } from '@gregor/protocol/messages/delete-groups'
import type { CommittedResponse } from '../runtime/core.ts'
import { groupResponse } from './responses.ts'
import { GroupStateName } from './classic/classic-group.ts'
import { groupTombstones } from './consumer/member-records.ts'
import type { GroupContext } from './context.ts'
import { groupStateOf, groupTypeOf } from './groups.ts'
import type { DeleteGroupInput } from './inputs.ts'
import type { GroupRecord } from './records.ts'
import { deleteShareGroup } from './share/delete-group.ts'
import { forgetStreamsGroup } from './streams/changes.ts'
import { streamsGroupTombstones } from './streams/streams-group.ts'
import { appendTombstones, offsetTombstones } from './tombstones.ts'

/** DeleteGroups (key 42) for one group. Deletes an empty group and all its offsets. */
export function deleteGroup(context: GroupContext, input: DeleteGroupInput): void {
  const { groupId, requestId } = input
  if (groupTypeOf(context.state, groupId) === 'share') return deleteShareGroup(context, input)
  const state = groupStateOf(context.state, groupId)
  if (state === GroupStateName.dead) {
    context.respond(requestId, deleteResult(groupId, ErrorCode.GROUP_ID_NOT_FOUND))
    return
  }
  if (state !== GroupStateName.empty) {
    context.respond(requestId, deleteResult(groupId, ErrorCode.NON_EMPTY_GROUP))
    return
  }
  const records: readonly GroupRecord[] = [
    ...offsetTombstones(context, groupId),
    ...groupRecordTombstones(context, groupId)
  ]
  const response = groupResponse(requestId, deleteResult(groupId, ErrorCode.NONE), (code) =>
    deleteResult(groupId, code)
  )
  appendDeletion(context, groupId, { records, cause: 'request', responses: [response] })
}

interface Deletion {
  readonly records: readonly GroupRecord[]
  readonly cause: 'request' | 'expiry'
  readonly responses?: readonly CommittedResponse[]
}

/** Appends a group's final tombstones. The group is deleted once they are committed. */
export function appendDeletion(
  context: GroupContext,
  groupId: string,
  { records, cause, responses = [] }: Deletion
): void {
  appendTombstones(context, groupId, records, {
    responses,
    whenComplete(next, errorCode) {
      if (errorCode !== ErrorCode.NONE) return
      dropSoftState(next, groupId)
      next.emit({ type: 'group-deleted', group: groupId, cause })
    }
  })
}

/** The tombstones for all records of a group except its offsets. */
export function groupRecordTombstones({ state }: GroupContext, groupId: string): readonly GroupRecord[] {
  const streamsGroup = state.streamsGroups.get(groupId)
  if (streamsGroup !== undefined) return streamsGroupTombstones(streamsGroup)
  const consumerGroup = state.consumerGroups.get(groupId)
  return consumerGroup === undefined ? [{ type: 'group', group: groupId, value: null }] : groupTombstones(consumerGroup)
}

/** Drops the soft state of a deleted group. If members have joined in the meantime, they form a new group. */
export function dropSoftState(context: GroupContext, groupId: string): void {
  const classic = context.state.classicGroups.get(groupId)
  if (classic?.state === GroupStateName.empty) {
    for (const timer of classic.pendingMembers.values()) context.cancelTimer(timer)
    context.state.classicGroups.delete(groupId)
  }
  context.state.offsets.prune(groupId)
  if (context.state.consumerGroups.get(groupId) === undefined) context.state.consumerSoftState.delete(groupId)
  context.state.consumerGroups.prune(groupId)
  if (context.state.streamsGroups.get(groupId) === undefined) forgetStreamsGroup(context, groupId)
}

export function deleteResult(groupId: string, errorCode: number): DeletableGroupResult {
  const errorMessage = errorCode === ErrorCode.NONE ? null : errorInfo(errorCode).message
  return { groupId, errorCode, errorMessage }
}
