import { invariant } from '@gregor/base'
import type { GroupContext } from '../context.ts'
import type { GroupRecord } from '../records.ts'
import { type Assignment, NO_PARTITIONS, sameAssignment } from './assignment.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { emitConsumerJoin, emitConsumerRemoval } from './member-events.ts'
import { membersOf, replacementRecords, sameMember } from './member-records.ts'
import type { KnownMember } from './members.ts'
import { reconcile } from './reconcile.ts'
import type { ConsumerMember, MemberAssignment } from './records.ts'
import { updateRegexes } from './regexes.ts'
import type { Rejection } from './responses.ts'
import {
  hashTopics,
  type Members,
  type Regexes,
  sameSubscription,
  subscribedTopics,
  topicsOf
} from './subscriptions.ts'
import { computeTarget } from './target.ts'

/** Describes the member that sent a heartbeat or, with the classic protocol, a JoinGroup request. */
interface MemberUpdate {
  readonly memberId: string
  /** The member as currently stored in the group. */
  readonly known: KnownMember
  /** The member's state according to the request. */
  readonly member: ConsumerMember
  /** The partitions that the member says it owns, or null if they are unchanged. */
  readonly owned: Assignment | null
  readonly records: GroupRecord[]
  /** Whether a regular expression subscription may include a topic. If undefined, all topics are allowed. */
  readonly seesTopic?: ((topic: string) => boolean) | undefined
}

/**
 * Applies member and topic changes, and computes a new target assignment if anything changed. Then moves the member one
 * step towards its target. Returns the member's new assignment or an error. If it returns an error, nothing was
 * changed.
 */
export function advanceMember(
  context: GroupContext,
  group: ConsumerGroup,
  update: MemberUpdate
): { readonly current: MemberAssignment } | { readonly rejection: Rejection } {
  const target = isQuiet(context, group, update)
    ? { epoch: group.targetEpoch, assignment: group.target.get(update.memberId) ?? NO_PARTITIONS }
    : updateGroup(context, group, update)
  return 'rejection' in target ? target : { current: reconcileMember(group, update, target) }
}

/** True if the group, the topics and this member are all unchanged. If so, the other members need not be checked. */
function isQuiet(context: GroupContext, group: ConsumerGroup, { known, member }: MemberUpdate): boolean {
  return (
    known.member !== undefined &&
    known.replaces === undefined &&
    sameMember(known.member, member) &&
    group.epoch === group.targetEpoch &&
    context.softStateOf(group.groupId).topicChangesSeen === context.state.topicChanges
  )
}

interface MemberTarget {
  readonly epoch: number
  readonly assignment: Assignment
  /** The ids of the member's topics. Set only if this request has changed the subscription. */
  readonly subscribed?: ReadonlySet<string>
}

/** Applies member and topic changes. Bumps the group epoch and recomputes the target assignment if necessary. */
function updateGroup(
  context: GroupContext,
  group: ConsumerGroup,
  update: MemberUpdate
): MemberTarget | { readonly rejection: Rejection } {
  const { memberId, known, member, records, seesTopic } = update
  const regexes = updateRegexes(context, group, { memberId, member, replaces: known.replaces, seesTopic })
  if ('rejection' in regexes) return regexes
  if (known.replaces !== undefined) {
    const cause = 'replaced by a new instance'
    emitConsumerRemoval(context, group, { memberId: known.replaces, cause, reason: null })
  }
  if (known.member === undefined || known.replaces !== undefined) {
    emitConsumerJoin(context, group.groupId, { memberId, member })
  }
  records.push(...memberRecords(group, update), ...regexes.records)
  const members = membersAfter(group, update)
  const epoch = updateEpoch(context, group, update, { members, regexes: regexes.topics })
  const target = updateTarget(context, group, update, { epoch, members, regexes: regexes.topics })
  if (known.member === undefined || sameSubscription(known.member, member)) return target
  const ids = [...topicsOf(member, regexes.topics)].flatMap((name) => context.cluster.topics.byName(name)?.id ?? [])
  return { ...target, subscribed: new Set(ids) }
}

function memberRecords(group: ConsumerGroup, { memberId, known, member }: MemberUpdate): readonly GroupRecord[] {
  if (known.replaces !== undefined) {
    return replacementRecords(group, { from: known.replaces, to: memberId, member, current: known.current })
  }
  if (known.member !== undefined && sameMember(known.member, member)) return []
  return [{ type: 'consumer-member', group: group.groupId, member: memberId, value: member }]
}

function membersAfter(group: ConsumerGroup, { memberId, known, member }: MemberUpdate): Members {
  const members = membersOf(group)
  if (known.replaces !== undefined) members.delete(known.replaces)
  members.set(memberId, member)
  return members
}

/** Returns the group epoch, after bumping it if members, subscriptions or topics have changed. */
function updateEpoch(
  context: GroupContext,
  group: ConsumerGroup,
  { known, member, records }: MemberUpdate,
  after: { readonly members: Members; readonly regexes: Regexes }
): number {
  const soft = context.softStateOf(group.groupId)
  const { topicChanges } = context.state
  const changed = known.member === undefined || !sameSubscription(known.member, member)
  if (!changed && soft.topicChangesSeen === topicChanges) return group.epoch
  soft.topicChangesSeen = topicChanges
  const metadataHash = hashTopics(context.cluster.topics, subscribedTopics(after.members, after.regexes))
  if (!changed && metadataHash === group.metadataHash) return group.epoch
  const epoch = group.epoch + 1
  records.push({ type: 'consumer-group', group: group.groupId, value: { epoch, metadataHash } })
  return epoch
}

/** Recomputes the target assignment if it is older than the group epoch. Returns this member's target assignment. */
function updateTarget(
  context: GroupContext,
  group: ConsumerGroup,
  { memberId, known: { replaces }, records }: MemberUpdate,
  after: { readonly epoch: number; readonly members: Members; readonly regexes: Regexes }
): MemberTarget {
  const { groupId } = group
  const { epoch, members } = after
  const previous = (id: string): Assignment | undefined =>
    group.target.get(id === memberId && replaces !== undefined ? replaces : id)
  if (epoch <= group.targetEpoch) {
    return { epoch: group.targetEpoch, assignment: previous(memberId) ?? NO_PARTITIONS }
  }
  const { topics } = context.cluster
  const target = computeTarget({
    groupId,
    members,
    regexes: after.regexes,
    previous,
    topics,
    assignors: context.settings['group.consumer.assignors']
  })
  records.push(...target.records, { type: 'consumer-target-epoch', group: groupId, value: epoch })
  const { assignor } = target
  context.emit({ type: 'target-assigned', group: groupId, epoch, memberCount: members.size, assignor })
  return { epoch, assignment: target.assignments.get(memberId) ?? NO_PARTITIONS }
}

function reconcileMember(
  group: ConsumerGroup,
  { memberId, known, owned, records }: MemberUpdate,
  target: MemberTarget
): MemberAssignment {
  const { groupId } = group
  const self = known.replaces ?? memberId
  const current = reconcile({
    current: known.current,
    target: target.assignment,
    targetEpoch: target.epoch,
    owned,
    subscribed: target.subscribed,
    isTaken: (topicId, partition) => (group.ownerOf(topicId, partition) ?? self) !== self
  })
  invariant(current.memberEpoch >= known.current.memberEpoch, 'member epochs must never decrease', {
    groupId,
    memberId
  })
  if (sameCurrent(known.current, current)) return known.current
  records.push({ type: 'consumer-current', group: groupId, member: memberId, value: current })
  return current
}

const sameCurrent = (left: MemberAssignment, right: MemberAssignment): boolean =>
  left.memberEpoch === right.memberEpoch &&
  left.previousMemberEpoch === right.previousMemberEpoch &&
  left.state === right.state &&
  sameAssignment(left.assigned, right.assigned) &&
  sameAssignment(left.pendingRevocation, right.pendingRevocation)
