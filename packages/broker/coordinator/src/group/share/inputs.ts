import type {
  AlterShareGroupOffsetsRequestInput,
  AlterShareGroupOffsetsResponse
} from '@gregor/protocol/messages/alter-share-group-offsets'
import type {
  DeleteShareGroupOffsetsRequest,
  DeleteShareGroupOffsetsResponse
} from '@gregor/protocol/messages/delete-share-group-offsets'
import type { DescribedGroup } from '@gregor/protocol/messages/share-group-describe'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse
} from '@gregor/protocol/messages/share-group-heartbeat'
import type { RequestId, RequestInput } from '../../runtime/core.ts'
import type { Assignment } from '../consumer/assignment.ts'
import type { CallOutcome, StateTask } from './state-calls.ts'

export interface ShareHeartbeat {
  readonly requestId: RequestId<ShareGroupHeartbeatResponse>
  readonly request: ShareGroupHeartbeatRequest
}

export interface ShareHeartbeatInput extends ShareHeartbeat {
  readonly type: 'share-heartbeat'
  readonly clientId: string
  readonly clientHost: string
}

/** Signals that a delayed heartbeat must be completed now. */
export interface HeldResponseInput extends ShareHeartbeat {
  readonly type: 'share-response-timer'
}

export interface ShareDescribeInput extends RequestInput<'share-describe', DescribedGroup> {
  readonly groupId: string
}

export type SharePartitions = Readonly<Record<'initialized' | 'added', Assignment>>

export interface SharePartitionsInput extends RequestInput<'share-partitions', SharePartitions> {
  readonly groupId: string
}

export interface AlterOffsetsInput extends RequestInput<'share-alter-offsets', AlterShareGroupOffsetsResponse> {
  readonly request: AlterShareGroupOffsetsRequestInput
}

export interface DeleteOffsetsInput extends RequestInput<'share-delete-offsets', DeleteShareGroupOffsetsResponse> {
  readonly request: DeleteShareGroupOffsetsRequest
}

/** The share coordinators have responded or timed out. */
export interface TaskDoneInput {
  readonly type: 'share-task-done'
  readonly task: StateTask
  /** The outcomes, in the same order as the task's calls. */
  readonly outcomes: readonly CallOutcome[]
}

export type ShareInput =
  | ShareHeartbeatInput
  | HeldResponseInput
  | ShareDescribeInput
  | SharePartitionsInput
  | AlterOffsetsInput
  | DeleteOffsetsInput
  | TaskDoneInput
  | { readonly type: 'share-session-timer'; readonly groupId: string; readonly memberId: string }
  | { readonly type: 'share-upkeep-timer'; readonly groupId: string }
