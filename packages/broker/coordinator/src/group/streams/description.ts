import { ErrorCode } from '@gregor/protocol'
import type { TopologyDescription } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { rejection, type Rejection } from '../consumer/responses.ts'
import type { GroupContext } from '../context.ts'
import type { Heartbeat } from './admit.ts'
import type { DescriptionInput } from './inputs.ts'
import { checkMembership } from './members.ts'
import { noStreamsGroup } from './responses.ts'

const DESCRIPTION_BYTES_MAX = 1024 * 1024
/** Added to the size of each string, so that a description with many empty strings still hits the size limit. */
const STRING_OVERHEAD_BYTES = 8

/**
 * All members have the same topology description, so the coordinator requests it from only one member per heartbeat
 * interval.
 */
export function asksForDescription(context: GroupContext, { group, member, checked, config }: Heartbeat): boolean {
  const soft = context.streamsSoftStateOf(group.groupId)
  const { monotonicMs } = context.now
  if (soft.description !== undefined || monotonicMs < soft.askForDescriptionAtMs) return false
  if (member.topologyEpoch !== checked.topology.epoch) return false
  soft.askForDescriptionAtMs = monotonicMs + config['streams.heartbeat.interval.ms']
  return true
}

/** StreamsGroupTopologyDescriptionUpdate (key 93, KIP-1331). The description is kept in memory only. */
export function updateDescription(context: GroupContext, { request, requestId }: DescriptionInput): void {
  context.respond(requestId, keep(context, request) ?? { errorCode: ErrorCode.NONE, errorMessage: null })
}

function keep(context: GroupContext, request: DescriptionInput['request']): Rejection | undefined {
  const { groupId, memberId, topologyEpoch, topologyDescription } = request
  if (memberId.trim() === '')
    return rejection(
      ErrorCode.INVALID_REQUEST,
      'The member id is empty: send the id that the member uses in heartbeats'
    )
  const group = context.state.streamsGroups.get(groupId)
  if (group === undefined) return noStreamsGroup(context.state, groupId)
  const stranger = checkMembership(group, { memberId, instanceId: null })
  if (stranger !== undefined) return stranger
  const epoch = group.header.topology?.epoch
  if (topologyEpoch !== epoch) {
    const message = `The description is for topology epoch ${topologyEpoch}, but the group is at topology epoch ${epoch}: send a description of the current topology`
    return rejection(ErrorCode.INVALID_REQUEST, message)
  }
  const fits = sizeOf(topologyDescription) <= DESCRIPTION_BYTES_MAX
  context.streamsSoftStateOf(groupId).description = fits ? topologyDescription : 'too large'
  if (fits) return undefined
  const message =
    'The description of the topology is larger than 1 MiB, so tools cannot show it. The application is not affected. Use Topology.describe() to see it'
  return rejection(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED, message)
}

function sizeOf({ subtopologies, globalStores }: TopologyDescription): number {
  const nodes = [
    ...subtopologies.flatMap(({ nodes }) => nodes),
    ...globalStores.flatMap(({ source, processor }) => [source, processor])
  ]
  return [
    ...subtopologies.map(({ subtopologyId }) => subtopologyId),
    ...nodes.flatMap((node) => [
      node.name,
      node.sinkTopic ?? '',
      ...node.sourceTopics,
      ...node.stores,
      ...node.successors
    ])
  ].reduce((bytes, text) => bytes + Buffer.byteLength(text) + STRING_OVERHEAD_BYTES, 0)
}
