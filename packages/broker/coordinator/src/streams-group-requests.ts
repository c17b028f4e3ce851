import { ErrorCode } from '@gregor/protocol'
import type { DescribedGroup } from '@gregor/protocol/messages/streams-group-describe'
import type { StreamsGroupHeartbeatRequest } from '@gregor/protocol/messages/streams-group-heartbeat'
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '@gregor/protocol/messages/streams-group-topology-description-update'
import type { ClusterView } from './group/cluster-view.ts'
import type { Rejection } from './group/consumer/responses.ts'
import type { GroupClient } from './group/inputs.ts'
import { checkGroupId, checkOffsetsGroupId } from './group/request-checks.ts'
import type { GroupSettings } from './group/settings.ts'
import { undescribedStreamsGroup } from './group/streams/describe.ts'
import type { StreamsHeartbeatResult } from './group/streams/inputs.ts'
import { failedHeartbeat } from './group/streams/responses.ts'
import { type SubmitToGroup, unlessDisabled } from './unless-disabled.ts'

const PROTOCOL_IS_OFF =
  'The streams group protocol is disabled on this broker. Add "streams" to group.coordinator.rebalance.protocols, or use group.protocol=classic'

/** Handles streams group requests for the group coordinator (KIP-1071). Its methods never return a rejected promise. */
export class StreamsGroupRequests {
  private readonly submit: ReturnType<typeof unlessDisabled>

  constructor(
    { cluster, settings }: { readonly cluster: ClusterView; readonly settings: GroupSettings },
    submit: SubmitToGroup
  ) {
    const isListed = settings['group.coordinator.rebalance.protocols'].includes('streams')
    this.submit = unlessDisabled(submit, () => cluster.whyNoStreamsGroups() ?? (isListed ? undefined : PROTOCOL_IS_OFF))
  }

  /** StreamsGroupHeartbeat (key 88), v0-1. Completes once its changes are stored. */
  heartbeat(
    request: StreamsGroupHeartbeatRequest,
    version: number,
    client: GroupClient
  ): Promise<StreamsHeartbeatResult> {
    const { clientId, clientHost } = client
    return this.submit<StreamsHeartbeatResult>(request.groupId, checkOffsetsGroupId(request.groupId), {
      input: (requestId) => ({ type: 'streams-heartbeat', requestId, request, version, clientId, clientHost }),
      failure: failedHeartbeat
    })
  }

  describe(groupId: string, includeTopologyDescription: boolean): Promise<DescribedGroup> {
    return this.submit(groupId, checkGroupId(groupId), {
      input: (requestId) => ({ type: 'streams-describe', requestId, groupId, includeTopologyDescription }),
      failure: (rejected) => undescribedStreamsGroup(groupId, rejected)
    })
  }

  updateDescription(request: StreamsGroupTopologyDescriptionUpdateRequest): Promise<Rejection> {
    const check = checkGroupId(request.groupId) === ErrorCode.NONE ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST
    return this.submit<Rejection>(request.groupId, check, {
      input: (requestId) => ({ type: 'streams-description', requestId, request }),
      failure: (rejected) => rejected
    })
  }
}
