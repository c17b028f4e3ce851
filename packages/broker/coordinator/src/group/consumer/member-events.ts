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
  const { instanceId, clientId, clientHost } = group.members.get(memberId)!
  const { assigned, pendingRevocation } = group.currentOf(memberId)
  context.emit(
    {
      type: 'member-removed',
      group: group.groupId,
      member: memberId,
      instance: instanceId,
      clientId,
      clientHost,
      cause,
      reason
    },
    union(assigned, pendingRevocation)
  )
}

export function emitConsumerJoin(
  context: GroupContext,
  groupId: string,
  { memberId, member }: { readonly memberId: string; readonly member: ConsumerMember }
): void {
  const { instanceId, clientId, clientHost, classicMemberMetadata } = member
  context.emit({
    type: 'member-joined',
    group: groupId,
    member: memberId,
    instance: instanceId,
    clientId,
    clientHost,
    protocol: classicMemberMetadata === null ? 'consumer' : 'classic'
  })
}
