import type { DescribedGroup } from '@gregor/protocol/messages/streams-group-describe'
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse
} from '@gregor/protocol/messages/streams-group-heartbeat'
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '@gregor/protocol/messages/streams-group-topology-description-update'
import type { RequestInput } from '../../runtime/core.ts'
import type { Rejection } from '../consumer/responses.ts'
import type { MissingTopic } from './topology/sizing.ts'

export interface StreamsHeartbeatResult {
  readonly response: StreamsGroupHeartbeatResponse
  /** Set if internal topics are missing. The caller creates them, because that requires the client's permissions. */
  readonly missing?: {
    readonly topics: readonly MissingTopic[]
    /** How long to wait before retrying a failed topic creation. */
    readonly retryMs: number
  }
}

export interface StreamsHeartbeatInput extends RequestInput<'streams-heartbeat', StreamsHeartbeatResult> {
  readonly request: StreamsGroupHeartbeatRequest
  readonly version: number
  readonly clientId: string
  readonly clientHost: string
}

export interface StreamsDescribeInput extends RequestInput<'streams-describe', DescribedGroup> {
  readonly groupId: string
  readonly includeTopologyDescription: boolean
}

export interface DescriptionInput extends RequestInput<'streams-description', Rejection> {
  readonly request: StreamsGroupTopologyDescriptionUpdateRequest
}

export interface StreamsTimer {
  readonly type: 'streams-session-timer' | 'streams-rebalance-timer'
  readonly groupId: string
  readonly memberId: string
}

export type StreamsInput = StreamsHeartbeatInput | StreamsDescribeInput | DescriptionInput | StreamsTimer
