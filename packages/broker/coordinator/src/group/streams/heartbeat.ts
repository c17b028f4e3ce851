import { MemberEpoch } from '../consumer/heartbeat-checks.ts'
import type { GroupContext } from '../context.ts'
import { forgetClassicGroup } from '../migration/dissolve.ts'
import { admitHeartbeat, differenceOf, type Heartbeat } from './admit.ts'
import { appendStreamsChange, cancelRebalanceTimer, watchRevocation } from './changes.ts'
import { checkStreamsHeartbeat } from './heartbeat-checks.ts'
import type { StreamsHeartbeatInput } from './inputs.ts'
import { dropMember, leaveStreamsGroup } from './leave.ts'
import { sameStreamsMember } from './members.ts'
import { reconcileTasks } from './reconcile.ts'
import { updateReport } from './reports.ts'
import { heartbeatResult } from './respond.ts'
import { failedHeartbeat, whenStored } from './responses.ts'
import { updateTarget } from './target.ts'
import { requiredTopics } from './topology/topology.ts'

/** StreamsGroupHeartbeat (key 88). Handles joins, leaves and plain heartbeats (KIP-1071). */
export function streamsHeartbeat(context: GroupContext, input: StreamsHeartbeatInput): void {
  const problem = checkStreamsHeartbeat(input.request)
  if (problem === undefined && input.request.memberEpoch < MemberEpoch.joining) return leaveStreamsGroup(context, input)
  const heartbeat = problem ?? admitHeartbeat(context, input)
  if ('errorCode' in heartbeat) return context.respond(input.requestId, failedHeartbeat(heartbeat))
  const { group, memberId, member, records } = heartbeat
  const { groupId } = group
  if (!group.exists) createGroup(context, heartbeat)
  updateTopology(context, heartbeat)
  updateMember(context, heartbeat)
  updateSoftState(context, heartbeat)
  updateReport(context, heartbeat)
  const target = updateTarget(context, heartbeat)
  const current = reconcileTasks(heartbeat, target)
  if (current !== group.current.get(memberId)) cancelRebalanceTimer(context, groupId, memberId)
  watchRevocation(context, groupId, { memberId, member, current })
  // If the assignment has been appended but not yet committed, write it again, so that the response waits for a commit.
  if (current !== group.current.committed(memberId) || current !== group.current.get(memberId))
    records.push({ type: 'streams-current', group: groupId, member: memberId, value: current })
  const result = heartbeatResult(context, heartbeat, { target, current })
  if (records.length === 0) context.respond(input.requestId, result)
  else appendStreamsChange(context, groupId, records, [whenStored(input.requestId, result)])
}

/** If an empty classic group has the same id, only its offsets are kept. */
function createGroup(context: GroupContext, { group: { groupId: group, header }, records }: Heartbeat): void {
  forgetClassicGroup(context, group)
  if (context.state.groupMetadata.has(group)) {
    records.push({ type: 'group', group, value: null })
    context.emit({ type: 'group-migrated', group, to: 'streams', epoch: header.epoch, memberCount: 0 })
  }
  const { assignmentEpoch, assignmentTimestamp } = header
  records.push({ type: 'streams-target-epoch', group, value: { assignmentEpoch, assignmentTimestamp } })
}

function updateTopology(
  context: GroupContext,
  { group: { groupId: group, header }, checked, records }: Heartbeat
): void {
  const { topology, problem } = checked
  const soft = context.streamsSoftStateOf(group)
  if (problem !== undefined && problem.statusDetail !== soft.checked?.problem?.statusDetail)
    context.emit({ type: 'streams-not-ready', group, reason: problem.statusDetail, topics: requiredTopics(topology) })
  if (soft.checked !== checked) soft.endpoints = undefined
  soft.checked = checked
  if (topology === header.topology) return
  records.push({ type: 'streams-topology', group, value: topology })
  soft.description = undefined
  if (header.topology === undefined) return
  const reason = differenceOf(header.topology, topology)
  const topics = [header.topology, topology].flatMap(requiredTopics)
  if (reason !== undefined) context.emit({ type: 'topology-changed', group, reason, topics })
}

/** A static member that returns takes over the target assignment of its previous instance. */
function updateMember(context: GroupContext, { group, memberId, formerId, member, records }: Heartbeat): void {
  const { groupId } = group
  const stored = group.members.get(memberId)
  if (stored !== undefined && sameStreamsMember(stored, member)) return
  if (formerId !== memberId) records.push(...dropMember(context, group, formerId, 'replaced by a new instance'))
  records.push({ type: 'streams-member', group: groupId, member: memberId, value: member })
  if (stored !== undefined) return
  const target = group.target.get(formerId)
  if (target !== undefined) records.push({ type: 'streams-target', group: groupId, member: memberId, value: target })
  const { instanceId: instance, clientId, clientHost } = member
  context.emit({
    type: 'member-joined',
    group: groupId,
    member: memberId,
    instance,
    clientId,
    clientHost,
    protocol: 'streams'
  })
}

function updateSoftState(context: GroupContext, { group, memberId, config, isJoin, input }: Heartbeat): void {
  const { request } = input
  const soft = context.streamsSoftStateOf(group.groupId)
  if (group.members.size === 0)
    soft.delayedUntilMs = context.now.monotonicMs + config['streams.initial.rebalance.delay.ms']
  // Static members stay in the group while they are stopped, so the group is not always empty when the application
  // restarts.
  if (
    isJoin &&
    [...group.members.keys()].every((id) => group.currentOf(id).memberEpoch === MemberEpoch.leavingTemporarily)
  ) {
    soft.shutdownBy = undefined
    // The topology's processors may have changed even if its topics have not.
    soft.description = undefined
    soft.askForDescriptionAtMs = -Infinity
  }
  if (request.shutdownApplication) soft.shutdownBy ??= memberId
  soft.sessions.extend(context, memberId, config['streams.session.timeout.ms'])
}
