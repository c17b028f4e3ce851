import type { DescribedGroup as DescribedConsumerGroup } from '@gregor/protocol/messages/consumer-group-describe'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import type { DeletableGroupResult } from '@gregor/protocol/messages/delete-groups'
import type { DescribedGroup } from '@gregor/protocol/messages/describe-groups'
import type { HeartbeatRequest, HeartbeatResponse } from '@gregor/protocol/messages/heartbeat'
import type { JoinGroupRequest, JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import type { LeaveGroupResponse, MemberIdentity } from '@gregor/protocol/messages/leave-group'
import type { ListedGroup } from '@gregor/protocol/messages/list-groups'
import type { OffsetCommitRequest, OffsetCommitResponse } from '@gregor/protocol/messages/offset-commit'
import type { OffsetDeleteRequest, OffsetDeleteResponse } from '@gregor/protocol/messages/offset-delete'
import type { OffsetFetchRequestGroup, OffsetFetchResponseGroup } from '@gregor/protocol/messages/offset-fetch'
import type { SyncGroupRequest, SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '@gregor/protocol/messages/txn-offset-commit'
import type { RelocationInput } from '../relocation/inputs.ts'
import type { EndTransactionMarker, RequestId, RequestInput } from '../runtime/core.ts'
import type { ClassicStepTimer, ConsumerRebalanceTimer, ConsumerSessionTimer } from './consumer/soft-state.ts'
import type { HistoryEvent } from './history.ts'
import type { GroupRecord } from './records.ts'
import type { ShareInput } from './share/inputs.ts'
import type { StreamsInput } from './streams/inputs.ts'

/** The client that sent a request, as shown by DescribeGroups. */
export interface GroupClient {
  readonly clientId: string
  /** In Kafka's format, such as "/127.0.0.1". */
  readonly clientHost: string
  /** Whether the client may subscribe to a topic through a regular expression. If undefined, any topic is allowed. */
  readonly seesTopic?: ((topic: string) => boolean) | undefined
}

export interface JoinInput extends RequestInput<'join', JoinGroupResponse>, GroupClient {
  readonly request: JoinGroupRequest
  readonly version: number
  /** A random uuid, in case the member needs an id. */
  readonly newMemberUuid: string
}

export interface SyncInput extends RequestInput<'sync', SyncGroupResponse> {
  readonly request: SyncGroupRequest
}

export interface HeartbeatInput extends RequestInput<'heartbeat', HeartbeatResponse> {
  readonly request: HeartbeatRequest
}

export interface LeaveInput extends RequestInput<'leave', LeaveGroupResponse> {
  readonly groupId: string
  readonly members: readonly MemberIdentity[]
}

export interface OffsetCommitInput extends RequestInput<'offset-commit', OffsetCommitResponse> {
  readonly request: OffsetCommitRequest
  readonly version: number
}

export interface TxnOffsetCommitInput extends RequestInput<'txn-offset-commit', TxnOffsetCommitResponse> {
  readonly request: TxnOffsetCommitRequest
  readonly version: number
  /**
   * The verification guard that the log returned when the transaction was verified. Undefined if the transaction was
   * already open in that log.
   */
  readonly guard: number | undefined
}

interface EndTransactionInput {
  readonly type: 'end-transaction'
  /** The response to this request is the error code that the log returned. */
  readonly requestId: RequestId<number>
  readonly marker: EndTransactionMarker
}

export interface OffsetFetchInput extends RequestInput<'offset-fetch', OffsetFetchResponseGroup> {
  readonly group: OffsetFetchRequestGroup
  /** If true, an error is returned for offsets that an open transaction may still change (KIP-447). */
  readonly requireStable: boolean
}

export interface DescribeInput extends RequestInput<'describe', DescribedGroup> {
  readonly groupId: string
  readonly version: number
}

export interface GroupHistory {
  readonly errorCode: number
  /** The time at which the coordinator loaded the group. Earlier events are not known. */
  readonly sinceMs: number
  readonly events: readonly HistoryEvent[]
  readonly members: readonly HeardMember[]
}

export interface HeardMember {
  readonly member: string
  /** The time of the member's last heartbeat or other request, on the coordinator's wall clock. */
  readonly heardAtMs: number
}

export interface HistoryInput extends RequestInput<'history', GroupHistory> {
  readonly groupId: string
}

export interface ListInput extends RequestInput<'list', readonly ListedGroup[]> {
  readonly statesFilter: readonly string[]
  readonly typesFilter: readonly string[]
}

export interface DeleteGroupInput extends RequestInput<'delete-group', DeletableGroupResult> {
  readonly groupId: string
}

export interface OffsetDeleteInput extends RequestInput<'offset-delete', OffsetDeleteResponse> {
  readonly request: OffsetDeleteRequest
}

export interface ConsumerGroupHeartbeatInput
  extends RequestInput<'consumer-heartbeat', ConsumerGroupHeartbeatResponse>, GroupClient {
  readonly request: ConsumerGroupHeartbeatRequest
  readonly version: number
  /** A random uuid, in case the member needs an id. */
  readonly newMemberUuid: string
}

export interface ConsumerDescribeInput extends RequestInput<'consumer-describe', DescribedConsumerGroup> {
  readonly groupId: string
}

export type GroupInput =
  | JoinInput
  | SyncInput
  | HeartbeatInput
  | LeaveInput
  | OffsetCommitInput
  | OffsetFetchInput
  | TxnOffsetCommitInput
  | EndTransactionInput
  | DescribeInput
  | HistoryInput
  | ListInput
  | DeleteGroupInput
  | OffsetDeleteInput
  | ConsumerGroupHeartbeatInput
  | ConsumerDescribeInput
  | ShareInput
  | StreamsInput
  | RelocationInput<GroupRecord>
  | { readonly type: 'acls-changed' }
  /** Topics were created, deleted or expanded. This may affect the subscriptions of groups. */
  | { readonly type: 'topics-changed'; readonly topics: ReadonlySet<string> }
  | { readonly type: 'topics-deleted'; readonly topics: ReadonlySet<string> }
  | { readonly type: 'session-timer'; readonly groupId: string; readonly memberId: string }
  | { readonly type: 'pending-timer'; readonly groupId: string; readonly memberId: string }
  | {
      readonly type: 'initial-delay-timer'
      readonly groupId: string
      readonly delayMs: number
      readonly remainingMs: number
    }
  | { readonly type: 'join-timer'; readonly groupId: string }
  | { readonly type: 'sync-timer'; readonly groupId: string; readonly generation: number }
  | ConsumerSessionTimer
  | ConsumerRebalanceTimer
  | ClassicStepTimer
  | { readonly type: 'sweep-timer' }
