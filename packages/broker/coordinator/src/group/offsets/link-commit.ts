import { ErrorCode } from '@gregor/protocol'
import { GroupStateName } from '../classic/classic-group.ts'
import type { GroupContext } from '../context.ts'
import { dropSoftState, groupRecordTombstones } from '../delete-group.ts'
import { groupStateOf, groupTypeOf, protocolTypeOf } from '../groups.ts'
import { appendTombstones } from '../tombstones.ts'

/**
 * Decides whether a cluster link may set a group's offsets. A link may not do so once the group has had members in this
 * cluster. After the link has been reversed, members from before `adoptedAtMs` are ignored. In that case, the group
 * record is deleted but the offsets are kept. The group then looks as if it never had members, so its offsets expire
 * based on their commit times.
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

/**
 * Commits made by the link are included, so a group's record is deleted at most once after the link has been reversed.
 */
function hasCommittedSince({ state }: GroupContext, groupId: string, timeMs: number): boolean {
  for (const [, partitions] of state.offsets.topics(groupId))
    for (const [, offset] of partitions.entries()) if (offset.commitTimestampMs > timeMs) return true
  return false
}
