import { ErrorCode } from '@gregor/protocol'
import { UndoLog } from '../../runtime/undo-log.ts'
import { rejection, type Rejection } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import { groupExists, groupTypeOf } from '../groups.ts'
import { ShareGroup } from './share-group.ts'

/** Returns the share group or an error. If `creates` is set and the id is unused, returns a new, unsaved group. */
export function openShareGroup(
  context: GroupContext,
  groupId: string,
  { creates }: { readonly creates: boolean }
): ShareGroup | Rejection {
  const group = context.state.shareGroups.get(groupId)
  if (group !== undefined) return group
  const isNew = creates && !groupExists(context.state, groupId)
  return isNew ? new ShareGroup(groupId, new UndoLog()) : noShareGroup(context, groupId)
}

/** Like openShareGroup, but requires an empty group. Used by requests that change the group's offsets. */
export function openEmptyShareGroup(...open: Parameters<typeof openShareGroup>): ShareGroup | Rejection {
  const group = openShareGroup(...open)
  if ('errorCode' in group || group.members.size === 0) return group
  const message = `Share group ${group.groupId} has members: stop them, or wait until their sessions expire`
  return rejection(ErrorCode.NON_EMPTY_GROUP, message)
}

export function noShareGroup({ state }: GroupContext, groupId: string): Rejection {
  const type = groupTypeOf(state, groupId)
  const message =
    type !== 'share' && groupExists(state, groupId)
      ? `Group ${groupId} is not a share group. It is a ${type} group: use another group id, or delete that group first`
      : `Group ${groupId} not found.`
  return rejection(ErrorCode.GROUP_ID_NOT_FOUND, message)
}
