import type { StreamsGroupConfig } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { StreamsGroupHeartbeatRequest } from '@gregor/protocol/messages/streams-group-heartbeat'
import { UndoLog } from '../../runtime/undo-log.ts'
import { partitionsIn, subtract, union } from '../consumer/assignment.ts'
import { invalidHeartbeat, MemberEpoch } from '../consumer/heartbeat-checks.ts'
import { rejection, type Rejection } from '../consumer/responses.ts'
import { hashTopics } from '../consumer/subscriptions.ts'
import type { GroupContext } from '../context.ts'
import { groupTypeOf } from '../groups.ts'
import type { GroupRecord } from '../records.ts'
import type { Tasks } from './assignors/tasks.ts'
import { streamsConfigOf } from './config.ts'
import { ownedTasks } from './heartbeat-checks.ts'
import type { StreamsHeartbeatInput } from './inputs.ts'
import { checkMemberEpoch, checkMembership, formerIdOf, updatedMember } from './members.ts'
import { type StreamsAssignment, type StreamsMember, taskKey } from './records.ts'
import { noStreamsGroup } from './responses.ts'
import type { CheckedTopology } from './soft-state.ts'
import { StreamsGroup } from './streams-group.ts'
import { byRole, inAnyRole } from './task-sets.ts'
import { firstDifference } from './topology/difference.ts'
import { sizeTopology } from './topology/sizing.ts'
import { requiredTopics, type Topology } from './topology/topology.ts'

/** A heartbeat that has been accepted. Its changes are not visible in `group` until `records` have been appended. */
export interface Heartbeat {
  readonly input: StreamsHeartbeatInput
  readonly group: StreamsGroup
  readonly config: StreamsGroupConfig
  readonly isJoin: boolean
  readonly memberId: string
  /** The id under which the member is stored. It differs from `memberId` when a static member returns. */
  readonly formerId: string
  /** The member as of this heartbeat. */
  readonly member: StreamsMember
  /** The tasks that the member says it holds, or null if they are unchanged. */
  readonly owned: Tasks | null
  readonly checked: CheckedTopology
  /** The records to append. Each step in handling the heartbeat adds its own records. */
  readonly records: GroupRecord[]
}

/** Runs every check that can reject a join or a regular heartbeat. Does not change any state. */
export function admitHeartbeat(context: GroupContext, input: StreamsHeartbeatInput): Heartbeat | Rejection {
  const { request } = input
  const { groupId, memberId } = request
  const isJoin = request.memberEpoch === MemberEpoch.joining
  const group = isJoin
    ? groupToJoin(context, groupId)
    : (context.state.streamsGroups.get(groupId) ?? noStreamsGroup(context.state, groupId))
  if ('errorCode' in group) return group
  const owned = ownedTasks(request)
  const formerId = isJoin
    ? admitJoin(context, group, request)
    : (checkMembership(group, request) ??
      checkMemberEpoch(group.currentOf(memberId), request.memberEpoch, owned) ??
      memberId)
  if (typeof formerId !== 'string') return formerId
  const topology = chooseTopology(group, request)
  if ('errorCode' in topology) return topology
  const checked = checkTopology(context, groupId, topology)
  const invalid = owned && checkOwnedTasks(checked, group.currentOf(memberId), owned)
  if (invalid) return invalid
  const member = updatedMember(group.members.get(formerId), input)
  const config = streamsConfigOf(context, groupId)
  return { input, group, config, isJoin, memberId, formerId, member, owned, checked, records: [] }
}

/** Returns a new, unsaved group if the id is unused or belongs to an empty classic group. */
function groupToJoin({ state }: GroupContext, groupId: string): StreamsGroup | Rejection {
  const type = groupTypeOf(state, groupId)
  if (type === 'consumer' || type === 'share') {
    const message = `Group ${groupId} is not a streams group. It is a ${type} group: use another application.id, or delete that group first`
    return rejection(ErrorCode.GROUP_ID_NOT_FOUND, message)
  }
  const sessions = Array.from(
    state.classicGroups.get(groupId)?.members.values() ?? [],
    (member) => member.sessionTimeoutMs
  )
  if (sessions.length === 0) return state.streamsGroups.get(groupId) ?? new StreamsGroup(groupId, new UndoLog())
  const seconds = Math.ceil(sessions.reduce((left, right) => Math.max(left, right)) / 1000)
  const message = `Group ${groupId} is not a streams group. It is a classic group that still has members. Classic applications do not leave their group when they close: stop all instances, wait for their session timeout (${seconds} s), and start again`
  return rejection(ErrorCode.GROUP_ID_NOT_FOUND, message)
}

function admitJoin(
  { settings }: GroupContext,
  group: StreamsGroup,
  request: StreamsGroupHeartbeatRequest
): string | Rejection {
  const formerId = formerIdOf(group, request)
  const max = settings['group.streams.max.size']
  if (typeof formerId !== 'string' || group.members.has(formerId) || group.members.size < max) return formerId
  const message = `Streams group ${group.groupId} already has ${max} members: run fewer threads, or raise group.streams.max.size`
  return rejection(ErrorCode.GROUP_MAX_SIZE_REACHED, message)
}

/** Returns the group's topology after this heartbeat. Unlike in Kafka, an empty group accepts a changed topology. */
function chooseTopology(
  group: StreamsGroup,
  { topology: offered }: StreamsGroupHeartbeatRequest
): Topology | Rejection {
  const stored = group.header.topology
  if (stored === undefined) {
    const message = `Streams group ${group.groupId} has no topology: join again with member epoch 0`
    return offered ?? rejection(ErrorCode.FENCED_MEMBER_EPOCH, message)
  }
  const isEmpty = group.members.size === 0
  if (offered === null || (!isEmpty && offered.epoch < stored.epoch)) return stored
  const difference = differenceOf(stored, offered)
  if (difference === undefined) return stored
  if (isEmpty) return offered
  const message = `The topology differs from the one currently used by streams group ${group.groupId}: ${difference}. Stop all instances, wait until the group is empty, and then start the new version. The group keeps its offsets`
  return rejection(ErrorCode.INVALID_REQUEST, message)
}

export const differenceOf = (stored: Topology, offered: Topology): string | undefined =>
  firstDifference(stored, offered) ??
  (stored.epoch === offered.epoch ? undefined : `its epoch is ${offered.epoch} instead of ${stored.epoch}`)

/** Reuses the previous result unless the topology or any topic has changed. */
export function checkTopology(
  { state, cluster: { topics } }: GroupContext,
  groupId: string,
  topology: Topology
): CheckedTopology {
  const { topicChanges } = state
  const known = state.streamsSoftState.get(groupId)?.checked
  if (known?.topology === topology && known.topicChanges === topicChanges) return known
  const metadataHash = hashTopics(topics, new Set(requiredTopics(topology)))
  return { ...sizeTopology(topology, topics), topology, topicChanges, metadataHash }
}

/** A member may still report a task that was assigned to it before its topics were recreated with fewer partitions. */
function checkOwnedTasks(
  { subtopologies, problem }: CheckedTopology,
  current: StreamsAssignment,
  owned: Tasks
): Rejection | undefined {
  if (problem !== undefined) return undefined
  const given = inAnyRole(byRole(union, current.assigned, current.pendingRevocation))
  for (const [subtopologyId, partition] of partitionsIn(subtract(inAnyRole(owned), given))) {
    if (partition >= 0 && partition < (subtopologies?.get(subtopologyId)?.taskCount ?? 0)) continue
    return invalidHeartbeat(`the topology has no task ${taskKey(subtopologyId, partition)}: report only assigned tasks`)
  }
  return undefined
}
