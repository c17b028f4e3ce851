import type { CommittedResponse } from '../../runtime/core.ts'
import type { GroupContext } from '../context.ts'
import type { RemovalCause } from '../events.ts'
import { appendShareChange } from './changes.ts'
import { nextEpoch } from './epochs.ts'
import type { ShareGroup } from './share-group.ts'

interface Removal {
  readonly memberId: string
  readonly cause: RemovalCause
  readonly responses?: readonly CommittedResponse[]
}

/** Removes a member. The remaining members receive its partitions on their next heartbeats. */
export function removeShareMember(context: GroupContext, group: ShareGroup, removal: Removal): void {
  const { groupId } = group
  const { memberId, cause, responses = [] } = removal
  const { clientId, clientHost } = group.members.get(memberId)!
  context.shareSoftStateOf(groupId).sessions.end(context, memberId)
  const member = { group: groupId, member: memberId, instance: null, clientId, clientHost }
  context.emit({ type: 'member-removed', ...member, cause, reason: null }, group.current.get(memberId)?.assigned)
  const { epoch, records } = nextEpoch(context, group, { member: { memberId, value: null } })
  if (group.members.size === 1) context.emit({ type: 'became-empty', group: groupId, generation: epoch })
  appendShareChange(context, groupId, records, { responses })
}

export function onShareSessionTimer(context: GroupContext, groupId: string, memberId: string): void {
  const { shareGroups, shareSoftState } = context.state
  if (shareSoftState.get(groupId)?.sessions.onTimer(context, memberId) !== true) return
  const group = shareGroups.get(groupId)
  if (group?.members.has(memberId) === true) removeShareMember(context, group, { memberId, cause: 'session timeout' })
}
