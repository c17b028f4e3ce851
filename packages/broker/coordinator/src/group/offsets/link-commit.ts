import { ErrorCode } from '@gregor/protocol'
import { GroupStateName } from '../classic/classic-group.ts'
import type { GroupContext } from '../context.ts'
import { dropSoftState, groupRecordTombstones } from '../delete-group.ts'
import { groupStateOf, groupTypeOf, protocolTypeOf } from '../groups.ts'
import { appendTombstones } from '../tombstones.ts'

/**
 * Decides whether a link may set a group's offsets. A link leaves a group alone once the group has had members here.
 * After a reverse, the members from before `adoptedAtMs` do not count. Their group loses its record and keeps its
 * offsets, so that it looks like a group that has never had members, and its offsets expire by their commit times.
 */
export function admitLinkCommit(context: GroupContext, groupId: string, adoptedAtMs: number | undefined): ErrorCode {
  const { state } = context
  if (groupTypeOf(state, groupId) === 'share') return ErrorCode.NON_EMPTY_GROUP
  if (protocolTypeOf(state, groupId) === '') return ErrorCode.NONE
  const isEmpty = groupStateOf(state, groupId) === GroupStateName.empty
  if (!isEmpty || adoptedAtMs === undefined || hasCommittedSince(context, groupId, adoptedAtMs)) {
    return ErrorCode.NON_EMPTY_GROUP
  }
  appendTombstones(context, groupId, groupRecordTombstones(context, groupId), {
    whenComplete(next, errorCode) {
      if (errorCode === ErrorCode.NONE) dropSoftState(next, groupId)
    }
  })
  return ErrorCode.NONE
}

/** The link's own commits count too, so a group loses its record at most once after a reverse. */
function hasCommittedSince({ state }: GroupContext, groupId: string, timeMs: number): boolean {
  for (const [, partitions] of state.offsets.topics(groupId))
    for (const [, offset] of partitions.entries()) if (offset.commitTimestampMs > timeMs) return true
  return false
}
