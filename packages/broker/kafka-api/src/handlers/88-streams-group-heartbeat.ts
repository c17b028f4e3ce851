import { type StreamsHeartbeatResult, StreamsStatus } from '@gregor/coordinator'
import { ErrorCode } from '@gregor/protocol'
import {
  StreamsGroupHeartbeatApi,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse
} from '@gregor/protocol/messages/streams-group-heartbeat'
import { groupClient } from '../groups/group-client.ts'
import { serve } from '../requests/api-registry.ts'
import type { PortsOf } from '../requests/handler-ports.ts'
import type { RequestContext } from '../requests/request-context.ts'

type Ports = PortsOf<'groups' | 'streamsTopics' | 'scheduler'>

/** How long the response to a join waits for the internal topics. */
const TOPICS_WAIT_MS = 2000

/**
 * StreamsGroupHeartbeat: v0-1
 *
 * Behavior:
 * - A thread of a Kafka Streams application uses this request to join with its topology, keep its session alive and
 *   leave. The coordinator assigns the tasks (KIP-1071).
 * - Missing repartition and changelog topics are created on the client's behalf. The response to a join waits up to 2 s
 *   for them. If a topic cannot be created, a status in the response gives the reason.
 * - Unlike in Kafka, an empty group accepts a changed topology and keeps its offsets.
 *
 * Version notes:
 * - v1: the acceptable recovery lag; requests for the topology description (KIP-1331); a status for missing client tags
 */
export const streamsGroupHeartbeatHandler = serve(StreamsGroupHeartbeatApi, (ports: Ports) => ({
  handle: async (request, context) => {
    const first = await ports.groups.streamsGroups.heartbeat(request, context.apiVersion, groupClient(context))
    if (first.missing === undefined) return first.response
    const creation = ports.streamsTopics.create(first.missing, context, request.groupId)
    if (request.memberEpoch !== 0) return withCreationProblem(ports, first, context, request.groupId)
    await new Promise<void>((resolve) => {
      const timer = ports.scheduler.after(TOPICS_WAIT_MS, resolve)
      void creation.then(() => timer.cancel()).then(resolve)
    })
    return withCreationProblem(ports, await refreshJoin(ports, request, context, first), context, request.groupId)
  },
  failed: (failure) => ({
    ...failure,
    memberId: '',
    memberEpoch: 0,
    heartbeatIntervalMs: 0,
    taskOffsetIntervalMs: 0,
    status: [],
    endpointInformationEpoch: 0
  })
}))

/**
 * Sends the member's next heartbeat on its behalf. The join is not repeated, because that would re-add the member if it
 * had left in the meantime.
 */
async function refreshJoin(
  { groups }: Ports,
  join: StreamsGroupHeartbeatRequest,
  context: RequestContext,
  first: StreamsHeartbeatResult
): Promise<StreamsHeartbeatResult> {
  const { memberEpoch, endpointInformationEpoch } = first.response
  const request = {
    ...join,
    memberEpoch,
    endpointInformationEpoch,
    topology: null,
    activeTasks: null,
    standbyTasks: null,
    warmupTasks: null
  }
  const next = await groups.streamsGroups.heartbeat(request, context.apiVersion, groupClient(context))
  const { response } = next
  if (response.errorCode !== ErrorCode.NONE) return first
  const merged = {
    ...response,
    activeTasks: response.activeTasks ?? first.response.activeTasks,
    standbyTasks: response.standbyTasks ?? first.response.standbyTasks,
    warmupTasks: response.warmupTasks ?? first.response.warmupTasks,
    topologyDescriptionRequired: response.topologyDescriptionRequired || first.response.topologyDescriptionRequired,
    partitionsByUserEndpoint: response.partitionsByUserEndpoint ?? first.response.partitionsByUserEndpoint
  }
  return { ...next, response: merged }
}

function withCreationProblem(
  { streamsTopics }: Ports,
  { response, missing }: StreamsHeartbeatResult,
  context: RequestContext,
  groupId: string
): StreamsGroupHeartbeatResponse {
  const problem = missing && streamsTopics.problemOf(missing, context, groupId)
  if (problem === undefined) return response
  const status = (response.status ?? []).map(({ statusCode, statusDetail }) => ({
    statusCode,
    statusDetail: statusCode === StreamsStatus.missingInternalTopics ? `${statusDetail} ${problem}` : statusDetail
  }))
  return { ...response, status }
}
