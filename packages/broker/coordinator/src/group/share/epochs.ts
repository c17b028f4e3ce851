import { type Assignment, NO_PARTITIONS, sameAssignment } from '../consumer/assignment.ts'
import { compareText } from '../consumer/assignors/assignor.ts'
import { hash53 } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import { type ShareAssignorMember, type ShareAssignorName, shareAssignors } from './assignors.ts'
import { assignorOf, shareConfigOf } from './config.ts'
import type { ShareMember, ShareRecord, StatePartitions } from './records.ts'
import type { ShareGroup } from './share-group.ts'
import { withNames } from './state-partitions.ts'

interface Change {
  /** The member that is joining, changing or leaving. `value` is null if the member is leaving. */
  readonly member?: { readonly memberId: string; readonly value: ShareMember | null }
  readonly states?: StatePartitions
}

export interface NextEpoch {
  readonly epoch: number
  readonly target: ReadonlyMap<string, Assignment>
  readonly records: readonly ShareRecord[]
}

/** Applies a change and bumps the group epoch. Computes the target assignment even if no members remain. */
export function nextEpoch(context: GroupContext, group: ShareGroup, change: Change = {}): NextEpoch {
  const { groupId } = group
  const epoch = Math.max(group.epoch, context.shareSoftStateOf(groupId).foreignStateEpoch) + 1
  const assignor = assignorOf(shareConfigOf(context, groupId))
  const { members, partitions } = assignorInput(context, group, change)
  const target = shareAssignors[assignor](members, partitions)
  const moved = [...target].filter(([id, own]) => !sameAssignment(own, group.target.get(id) ?? NO_PARTITIONS))
  if (moved.length > 0) {
    context.emit({ type: 'share-target-assigned', group: groupId, epoch, memberCount: members.length, assignor })
  }
  const records: ShareRecord[] = [
    { type: 'share-group', group: groupId, value: { epoch, metadataHash: hashOf(assignor, partitions) } },
    ...changeRecords(context, groupId, change),
    ...moved.map(([member, value]) => ({ type: 'share-target', group: groupId, member, value }) as const),
    { type: 'share-target-epoch', group: groupId, value: epoch }
  ]
  return { epoch, target, records }
}

/** Whether the topics or the group's config have changed since the group's target assignment was computed. */
export function isOutdated(context: GroupContext, group: ShareGroup): boolean {
  if (group.targetEpoch < group.epoch) return true
  const soft = context.shareSoftStateOf(group.groupId)
  const assignor = assignorOf(shareConfigOf(context, group.groupId))
  // If these inputs are unchanged since the last check, skip the scan of all members. This is the case for most
  // heartbeats.
  const inputs = `${group.epoch} ${context.state.topicChanges} ${assignor}`
  if (soft.checkedInputs === inputs) return false
  if (hashOf(assignor, assignorInput(context, group, {}).partitions) !== group.metadataHash) return true
  soft.checkedInputs = inputs
  return false
}

function changeRecords({ cluster }: GroupContext, group: string, { member: changed, states }: Change): ShareRecord[] {
  const records: ShareRecord[] = []
  if (states !== undefined) records.push({ type: 'share-states', group, value: withNames(states, cluster.topics) })
  if (changed === undefined) return records
  const { memberId: member, value } = changed
  if (value === null) {
    records.push({ type: 'share-current', group, member, value }, { type: 'share-target', group, member, value })
  }
  return [...records, { type: 'share-member', group, member, value }]
}

/**
 * Returns the members that the group will have after a change is applied. Also returns the initialized partitions of
 * the topics that those members subscribe to.
 */
function assignorInput(
  { cluster: { topics } }: GroupContext,
  group: ShareGroup,
  { member: changed, states = group.states }: Change
): { readonly members: readonly ShareAssignorMember[]; readonly partitions: Assignment } {
  const after = new Map<string, ShareMember | null>(group.members.entries())
  if (changed !== undefined) after.set(changed.memberId, changed.value)
  const members = [...after].flatMap(([memberId, member]) => {
    if (member === null) return []
    const topicIds = new Set(member.subscribedTopicNames.flatMap((name) => topics.byName(name)?.id ?? []))
    return [{ memberId, topicIds, previous: group.target.get(memberId) ?? NO_PARTITIONS }]
  })
  const isSubscribed = (topicId: string): boolean => members.some(({ topicIds }) => topicIds.has(topicId))
  return { members, partitions: new Map([...states.initialized].filter(([topicId]) => isSubscribed(topicId))) }
}

function hashOf(assignor: ShareAssignorName, partitions: Assignment): number {
  const lines = Array.from(partitions, ([topicId, indexes]) => `${topicId} ${indexes.join()}`)
  return hash53([assignor, ...lines.sort(compareText)].join('\n'))
}
