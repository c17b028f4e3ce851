import { ShareDetail } from '@gregor/protocol'
import type {
  AlterShareGroupOffsetsRequestInput,
  AlterShareGroupOffsetsResponse
} from '@gregor/protocol/messages/alter-share-group-offsets'
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse
} from '@gregor/protocol/messages/delete-share-group-offsets'
import type {
  DescribeShareGroupOffsetsRequestGroup,
  DescribeShareGroupOffsetsResponseGroupInput
} from '@gregor/protocol/messages/describe-share-group-offsets'
import type { DescribedGroup } from '@gregor/protocol/messages/share-group-describe'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse
} from '@gregor/protocol/messages/share-group-heartbeat'
import type { ClusterView } from './group/cluster-view.ts'
import { groupDescribeFailure } from './group/consumer/describe.ts'
import { heartbeatFailure, type Rejection } from './group/consumer/responses.ts'
import type { GroupClient } from './group/inputs.ts'
import { checkGroupId, checkOffsetsGroupId } from './group/request-checks.ts'
import type { SharePartitions } from './group/share/inputs.ts'
import { offsetsFailure, SUCCESS } from './group/share/offsets-responses.ts'
import { describeShareOffsets, type ShareOffsetPorts } from './lag/share-offsets.ts'
import { type SubmitToGroup, unlessDisabled } from './unless-disabled.ts'

interface ShareGroupRequestOptions extends ShareOffsetPorts, Pick<ClusterView, 'whyNoShareGroups'> {
  readonly submit: SubmitToGroup
}

/** Handles share group requests for the group coordinator (KIP-932). Its methods never return a rejected promise. */
export class ShareGroupRequests {
  private readonly options: ShareGroupRequestOptions
  private readonly submit: ReturnType<typeof unlessDisabled>

  constructor(options: ShareGroupRequestOptions) {
    this.options = options
    this.submit = unlessDisabled(options.submit, options.whyNoShareGroups)
  }

  /** ShareGroupHeartbeat (key 76), v1. Completes once its changes are stored. */
  heartbeat(request: ShareGroupHeartbeatRequest, client: GroupClient): Promise<ShareGroupHeartbeatResponse> {
    const { clientId, clientHost } = client
    return this.submit<ShareGroupHeartbeatResponse>(request.groupId, checkOffsetsGroupId(request.groupId), {
      input: (requestId) => ({ type: 'share-heartbeat', requestId, request, clientId, clientHost }),
      failure: heartbeatFailure
    })
  }

  describe(groupId: string): Promise<DescribedGroup> {
    return this.submit(groupId, checkGroupId(groupId), {
      input: (requestId) => ({ type: 'share-describe', requestId, groupId }),
      failure: (rejected) => groupDescribeFailure(groupId, rejected)
    })
  }

  /** DescribeShareGroupOffsets (key 90), v0-1, for one group. */
  async describeOffsets(
    requested: DescribeShareGroupOffsetsRequestGroup,
    detail: number = ShareDetail.offsets
  ): Promise<DescribeShareGroupOffsetsResponseGroupInput> {
    const { groupId } = requested
    const found = await this.submit<SharePartitions | Rejection>(groupId, checkGroupId(groupId), {
      input: (requestId) => ({ type: 'share-partitions', requestId, groupId }),
      failure: (rejected) => rejected
    })
    if ('errorCode' in found) return { groupId, topics: [], ...found }
    return { groupId, topics: await describeShareOffsets(this.options, requested, found, detail), ...SUCCESS }
  }

  alterOffsets(request: AlterShareGroupOffsetsRequestInput): Promise<AlterShareGroupOffsetsResponse> {
    return this.submit<AlterShareGroupOffsetsResponse>(request.groupId, checkGroupId(request.groupId), {
      input: (requestId) => ({ type: 'share-alter-offsets', requestId, request }),
      failure: offsetsFailure
    })
  }

  deleteOffsets(request: DeleteShareGroupOffsetsRequest): Promise<DeleteShareGroupOffsetsResponse> {
    return this.submit<DeleteShareGroupOffsetsResponse>(request.groupId, checkGroupId(request.groupId), {
      input: (requestId) => ({ type: 'share-delete-offsets', requestId, request }),
      failure: offsetsFailure
    })
  }
}
