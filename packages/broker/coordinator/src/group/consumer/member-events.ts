import type { GroupContext } from '../context.ts'
import type { RemovalCause } from '../events.ts'
import { union } from './assignment.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import type { ConsumerMember } from './records.ts'

export function emitConsumerRemoval(
  context: GroupContext,
  group: ConsumerGroup,
  removal: { readonly memberId: string; readonly cause: RemovalCause; readonly reason: string | null }
): void {
  const { memberId, cause, reason } = removal
  const fields = eventFields(group.groupId, memberId, group.members.get(memberId)!)
  const { assigned, pendingRevocation } = group.currentOf(memberId)
  context.emit({ type: 'member-removed', ...fields, cause, reason }, union(assigned, pendingRevocation))
}

export function emitConsumerJoin(
  context: GroupContext,
  groupId: string,
  { memberId, member }: { readonly memberId: string; readonly member: ConsumerMember }
): void {
  const protocol = member.classicMemberMetadata === null ? 'consumer' : 'classic'
  context.emit({ type: 'member-joined', ...eventFields(groupId, memberId, member), protocol })
}

function eventFields(group: string, member: string, { instanceId, clientId, clientHost }: ConsumerMember) {
  return { group, member, instance: instanceId, clientId, clientHost }
}
