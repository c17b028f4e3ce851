import type { Metrics, Random } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type {
  DescribedGroup as DescribedConsumerGroup,
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse
} from '@gregor/protocol/messages/consumer-group-describe'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import type {
  DeletableGroupResult,
  DeleteGroupsRequest,
  DeleteGroupsResponse
} from '@gregor/protocol/messages/delete-groups'
import type {
  DescribedGroup,
  DescribeGroupsRequest,
  DescribeGroupsResponse
} from '@gregor/protocol/messages/describe-groups'
import type { HeartbeatRequest, HeartbeatResponse } from '@gregor/protocol/messages/heartbeat'
import type { JoinGroupRequest, JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import type { LeaveGroupRequest, LeaveGroupResponse } from '@gregor/protocol/messages/leave-group'
import type { ListedGroup, ListGroupsRequest, ListGroupsResponse } from '@gregor/protocol/messages/list-groups'
import type { OffsetCommitRequest, OffsetCommitResponse } from '@gregor/protocol/messages/offset-commit'
import type { OffsetDeleteRequest, OffsetDeleteResponse } from '@gregor/protocol/messages/offset-delete'
import type {
  OffsetFetchRequest,
  OffsetFetchResponse,
  OffsetFetchResponseGroup
} from '@gregor/protocol/messages/offset-fetch'
import type { SyncGroupRequest, SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import type { TxnOffsetCommitRequest, TxnOffsetCommitResponse } from '@gregor/protocol/messages/txn-offset-commit'
import { joinFailure, syncFailure } from './group/classic/responses.ts'
import { groupDescribeFailure } from './group/consumer/describe.ts'
import { heartbeatFailure, rejectionOf } from './group/consumer/responses.ts'
import { deleteResult } from './group/delete-group.ts'
import { describeFailure } from './group/describe.ts'
import type { GroupOutput } from './group/events.ts'
import { GroupCore } from './group/group-core.ts'
import { createGroupObserver } from './group/group-observer.ts'
import type { GroupClient, GroupHistory, GroupInput } from './group/inputs.ts'
import { measureGroups, type GroupRuntime } from './group/measure.ts'
import { newMemberUuid } from './group/member-ids.ts'
import { commitFailure } from './group/offsets/append-offsets.ts'
import { offsetDeleteFailure } from './group/offsets/offset-delete.ts'
import { fromSingleGroup, offsetFetchFailure, toSingleGroup } from './group/offsets/offset-fetch-versions.ts'
import { TransactionalGroups } from './group/offsets/transactional-groups.ts'
import { groupRecordCodec } from './group/record-codec.ts'
import type { GroupRecord } from './group/records.ts'
import { checkGroupId, checkJoin, checkOffsetsGroupId, checkSync } from './group/request-checks.ts'
import type { GroupSettings } from './group/settings.ts'
import { runStateTask } from './group/share/state-calls.ts'
import type { ClusterView } from './group/cluster-view.ts'
import { uncommittedPartitions } from './lag/consumer-partitions.ts'
import { LagMeter } from './lag/lag-meter.ts'
import { MemberStarts } from './lag/member-starts.ts'
import { OffsetLookups } from './lag/offset-lookups.ts'
import type { CommittedPosition, LagPorts } from './lag/ports.ts'
import { activeStates, positionsOf } from './lag/positions.ts'
import { groupCoordinatorMetrics } from './metrics.ts'
import type { RelocationPorts } from './relocation/ports.ts'
import { Relocation } from './relocation/relocation.ts'
import type { EndTransactionMarker } from './runtime/core.ts'
import { partitionIn, type TopicLayout } from './runtime/partition-for.ts'
import type { RuntimeObserver, RuntimePorts } from './runtime/ports.ts'
import { CoordinatorRuntime } from './runtime/runtime.ts'
import type { ShardRequest } from './runtime/shard.ts'
import { ShareGroupRequests } from './share-group-requests.ts'
import type { ShareStates } from './share/share-states.ts'
import { StreamsGroupRequests } from './streams-group-requests.ts'

interface GroupCoordinatorOptions extends TopicLayout, RuntimePorts {
  readonly settings: GroupSettings
  readonly cluster: ClusterView
  /** Used to query partition leaders. If undefined, group lag is not measured. */
  readonly lag?: LagPorts
  readonly shareStates: ShareStates
  /** If undefined, the coordinator does not relocate state that is in the wrong partition after a migration. */
  readonly relocation?: RelocationPorts
  readonly random: Random
  readonly metrics: Metrics
}

/**
 * Coordinates classic, consumer (KIP-848), share (KIP-932) and streams (KIP-1071) groups, and stores their offsets.
 * This broker coordinates a group if it leads the group's partition of __consumer_offsets. The methods never return a
 * rejected promise. Each resolves with a complete response, which may contain an error (NOT_COORDINATOR,
 * COORDINATOR_LOAD_IN_PROGRESS, COORDINATOR_NOT_AVAILABLE). Callers are responsible for checking authorization and
 * translating topic ids into names.
 */
export class GroupCoordinator {
  readonly shareGroups: ShareGroupRequests
  readonly streamsGroups: StreamsGroupRequests
  readonly relocation: Relocation<GroupRecord>
  readonly offsetLookups: OffsetLookups
  private readonly memberStarts: MemberStarts | undefined
  private readonly options: GroupCoordinatorOptions
  /** The leader epoch in which each partition was last loaded. */
  private readonly epochs = new Map<number, number>()
  private readonly runtime: GroupRuntime
  private readonly committedOffsets: { inc(by?: number): void }
  private readonly transactional = new TransactionalGroups()
  private closed = false

  constructor(options: GroupCoordinatorOptions) {
    const { settings, cluster, metrics } = options
    this.options = options
    this.offsetLookups = new OffsetLookups(options.clock)
    this.committedOffsets = metrics.counter(groupCoordinatorMetrics.offsetCommits)
    this.relocation = new Relocation({
      ...options,
      topic: '__consumer_offsets',
      codec: groupRecordCodec,
      submit: (partition, request) => this.runtime.submit(partition, request),
      inject: (partition, input) => this.runtime.inject(partition, input)
    })
    this.runtime = new CoordinatorRuntime({
      ...options,
      createCore: (partition, epoch) => {
        this.epochs.set(partition, epoch)
        return new GroupCore({ settings, cluster, mayAdopt: this.relocation.begin(partition, epoch) })
      },
      codec: groupRecordCodec,
      observer: this.createObserver()
    })
    const ports = { topics: cluster.topics, states: options.shareStates, lag: options.lag }
    this.shareGroups = new ShareGroupRequests({ ...cluster, ...ports, submit: (...request) => this.submit(...request) })
    this.streamsGroups = new StreamsGroupRequests(options, (...request) => this.submit(...request))
    measureGroups(metrics, this.runtime)
    if (options.lag !== undefined) {
      const starts = (this.memberStarts = new MemberStarts(options.lag, options.clock))
      const groupsMax = settings['group.lag.metrics.groups.max']
      new LagMeter({
        ...options,
        ports: options.lag,
        groups: () => positionsOf(this.runtime, { ...ports, starts }),
        groupsMax
      }).start()
    }
  }

  /** Returns the partition of __consumer_offsets that stores a group, or undefined if the topic does not exist. */
  partitionOf(groupId: string): number | undefined {
    return partitionIn(this.options, groupId)
  }

  onLeadership(partition: number, leading: boolean, epoch: number): void {
    if (!leading) this.relocation.end(partition)
    this.runtime.onLeadership(partition, leading, epoch)
  }

  /**
   * Groups re-evaluate their regex subscriptions, because a regex matches only the topics that the member is authorized
   * to see.
   */
  onAclsChanged(): void {
    this.runtime.broadcast(() => ({ type: 'acls-changed' }))
  }

  /** Called when topics are created, deleted or expanded. Groups then check their subscriptions. */
  onTopicsChanged(names: readonly string[]): void {
    const topics = new Set(names)
    this.runtime.broadcast(() => ({ type: 'topics-changed', topics }))
  }

  onTopicsDeleted(names: readonly string[]): void {
    const topics = new Set(names)
    this.runtime.broadcast(() => ({ type: 'topics-deleted', topics }))
  }

  /** Fails all pending requests and rejects new ones. */
  close(): void {
    this.closed = true
    this.relocation.close()
    this.runtime.close()
  }

  /** JoinGroup (key 11), v0-9. Completes when the join phase ends. */
  async join(request: JoinGroupRequest, version: number, client: GroupClient): Promise<JoinGroupResponse> {
    const response = await this.submit<JoinGroupResponse>(request.groupId, checkJoin(request), {
      input: (requestId) => ({
        type: 'join',
        requestId,
        request,
        version,
        ...client,
        newMemberUuid: newMemberUuid(this.options.random)
      }),
      failure: (errorCode) => joinFailure(errorCode, request.memberId)
    })
    // Before v7, a missing protocol is sent as the empty string.
    return version >= 7 ? response : { ...response, protocolName: response.protocolName ?? '' }
  }

  /** SyncGroup (key 14), v0-5. Completes once the leader's assignment is stored. */
  sync(request: SyncGroupRequest, version: number): Promise<SyncGroupResponse> {
    return this.submit(request.groupId, checkSync(request, version), {
      input: (requestId) => ({ type: 'sync', requestId, request }),
      failure: syncFailure
    })
  }

  heartbeat(request: HeartbeatRequest): Promise<HeartbeatResponse> {
    return this.submit(request.groupId, checkGroupId(request.groupId), {
      input: (requestId) => ({ type: 'heartbeat', requestId, request }),
      failure: (errorCode) => ({ throttleTimeMs: 0, errorCode })
    })
  }

  /** LeaveGroup (key 13), v0-5. Before v3, a request has one member, whose error is returned at the top level. */
  async leave(request: LeaveGroupRequest, version: number): Promise<LeaveGroupResponse> {
    const batched = version >= 3
    const { groupId, memberId } = request
    const members = batched ? request.members : [{ memberId, groupInstanceId: null, reason: null }]
    const response = await this.submit<LeaveGroupResponse>(groupId, checkGroupId(groupId), {
      input: (requestId) => ({ type: 'leave', requestId, groupId, members }),
      failure: (errorCode) => ({ throttleTimeMs: 0, errorCode, members: [] })
    })
    if (batched) return response
    const errorCode = response.errorCode === ErrorCode.NONE ? response.members[0]?.errorCode : response.errorCode
    return { throttleTimeMs: 0, errorCode: errorCode ?? ErrorCode.NONE, members: [] }
  }

  /** ConsumerGroupHeartbeat (key 68), v0-1. Completes once its changes are stored. */
  consumerHeartbeat(
    request: ConsumerGroupHeartbeatRequest,
    version: number,
    client: GroupClient
  ): Promise<ConsumerGroupHeartbeatResponse> {
    return this.submit(request.groupId, checkOffsetsGroupId(request.groupId), {
      input: (requestId) => ({
        type: 'consumer-heartbeat',
        requestId,
        request,
        version,
        ...client,
        newMemberUuid: newMemberUuid(this.options.random)
      }),
      failure: (errorCode) => heartbeatFailure(rejectionOf(errorCode))
    })
  }

  async describeConsumerGroups(request: ConsumerGroupDescribeRequest): Promise<ConsumerGroupDescribeResponse> {
    const groups = await Promise.all(
      request.groupIds.map((groupId) =>
        this.submit<DescribedConsumerGroup>(groupId, checkGroupId(groupId), {
          input: (requestId) => ({ type: 'consumer-describe', requestId, groupId }),
          failure: (errorCode) => groupDescribeFailure(groupId, rejectionOf(errorCode))
        })
      )
    )
    return { throttleTimeMs: 0, groups }
  }

  /** OffsetCommit (key 8), v2-10. Completes once the offsets are stored. */
  async commitOffsets(request: OffsetCommitRequest, version: number): Promise<OffsetCommitResponse> {
    const response = await this.submit<OffsetCommitResponse>(request.groupId, checkOffsetsGroupId(request.groupId), {
      input: (requestId) => ({ type: 'offset-commit', requestId, request, version }),
      failure: (errorCode) => commitFailure(request, errorCode)
    })
    for (const { partitions } of response.topics) {
      this.committedOffsets.inc(partitions.filter(({ errorCode }) => errorCode === ErrorCode.NONE).length)
    }
    return response
  }

  /**
   * TxnOffsetCommit (key 28), v0-6. Completes once the offsets are stored, but they take effect only when the
   * transaction commits. `guard` is the value that the partition's log returned during verification. It is undefined if
   * the transaction was already open in the group's partition.
   */
  commitTransactionalOffsets(
    request: TxnOffsetCommitRequest,
    version: number,
    guard: number | undefined
  ): Promise<TxnOffsetCommitResponse> {
    this.transactional.note(request.groupId, this.options.clock.monotonicMs())
    return this.submit<TxnOffsetCommitResponse>(request.groupId, checkOffsetsGroupId(request.groupId), {
      input: (requestId) => ({ type: 'txn-offset-commit', requestId, request, version, guard }),
      failure: (errorCode) => commitFailure(request, errorCode)
    })
  }

  /** The groups that have recently sent offsets in a transaction. */
  transactionalGroups(): string[] {
    return this.transactional.list(this.options.clock.monotonicMs())
  }

  /** Writes a transaction marker into a partition of __consumer_offsets. Resolves with an error code. */
  endTransaction(partition: number, marker: EndTransactionMarker): Promise<number> {
    if (this.closed) return Promise.resolve(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    return this.runtime.submit<number>(partition, {
      input: (requestId) => ({ type: 'end-transaction', requestId, marker }),
      failure: (errorCode) => errorCode
    })
  }

  /** OffsetFetch (key 9), v1-10. Before v8, a request has one group. Later versions allow any number of groups. */
  async fetchOffsets(request: OffsetFetchRequest, version: number): Promise<OffsetFetchResponse> {
    const batched = version >= 8
    const groups = batched ? request.groups : [fromSingleGroup(request)]
    const responses = await Promise.all(
      groups.map((group) =>
        this.submit<OffsetFetchResponseGroup>(
          group.groupId,
          this.checkOffsetFetch(group.groupId, request.requireStable),
          {
            input: (requestId) => ({ type: 'offset-fetch', requestId, group, requireStable: request.requireStable }),
            failure: (errorCode) => offsetFetchFailure(group, errorCode)
          }
        )
      )
    )
    return batched
      ? { throttleTimeMs: 0, topics: [], errorCode: 0, groups: responses }
      : toSingleGroup(responses[0]!, version)
  }

  async describeGroups(request: DescribeGroupsRequest, version: number): Promise<DescribeGroupsResponse> {
    const groups = await Promise.all(
      request.groups.map((groupId) =>
        this.submit<DescribedGroup>(groupId, checkOffsetsGroupId(groupId), {
          input: (requestId) => ({ type: 'describe', requestId, groupId, version }),
          failure: (errorCode) => describeFailure(groupId, errorCode, null)
        })
      )
    )
    return { throttleTimeMs: 0, groups }
  }

  history(groupId: string): Promise<GroupHistory> {
    return this.submit(groupId, checkOffsetsGroupId(groupId), {
      input: (requestId) => ({ type: 'history', requestId, groupId }),
      failure: (errorCode) => ({ errorCode, sinceMs: 0, events: [], members: [] })
    })
  }

  /**
   * For partitions that have no committed offset, returns the offset at which the member started consuming, if known.
   */
  async starts(groupId: string): Promise<{ errorCode: number; starts: readonly CommittedPosition[] }> {
    const { errorCode } = await this.history(groupId)
    const { topics } = this.options.cluster
    const held = activeStates(this.runtime).flatMap((state) => uncommittedPartitions(state, topics, groupId))
    return { errorCode, starts: (await this.memberStarts?.of(held)) ?? [] }
  }

  /** ListGroups (key 16), v0-5. Lists the groups that this broker coordinates. */
  async listGroups(request: ListGroupsRequest): Promise<ListGroupsResponse> {
    const reject = (errorCode: number): ListGroupsResponse => ({ throttleTimeMs: 0, errorCode, groups: [] })
    if (this.closed) return reject(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    if (this.runtime.isLoading || this.relocation.isLoading) return reject(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    const { statesFilter, typesFilter } = request
    const lists = await Promise.all(
      Array.from(this.runtime.activePartitions(), async (partition) => {
        const groups = await this.runtime.submit<readonly ListedGroup[]>(partition, {
          input: (requestId) => ({ type: 'list', requestId, statesFilter, typesFilter }),
          failure: () => []
        })
        return groups.filter(({ groupId }) => !this.relocation.isMisplaced(partition, groupId))
      })
    )
    return { throttleTimeMs: 0, errorCode: ErrorCode.NONE, groups: lists.flat() }
  }

  async deleteGroups(request: DeleteGroupsRequest): Promise<DeleteGroupsResponse> {
    const results = await Promise.all(
      request.groupsNames.map((groupId) =>
        this.submit<DeletableGroupResult>(groupId, checkOffsetsGroupId(groupId), {
          input: (requestId) => ({ type: 'delete-group', requestId, groupId }),
          failure: (errorCode) => deleteResult(groupId, errorCode)
        })
      )
    )
    return { throttleTimeMs: 0, results }
  }

  deleteOffsets(request: OffsetDeleteRequest): Promise<OffsetDeleteResponse> {
    return this.submit(request.groupId, checkGroupId(request.groupId), {
      input: (requestId) => ({ type: 'offset-delete', requestId, request }),
      failure: offsetDeleteFailure
    })
  }

  /** Runs share group tasks and reports the results to the core. All other events are logged and counted. */
  private createObserver(): RuntimeObserver<GroupOutput> {
    const { clock, logger, metrics, shareStates } = this.options
    const observer = createGroupObserver(logger, metrics)
    let sequence = 0
    const event = (output: GroupOutput, partition: number): void => {
      if (output.type !== 'share-task') return observer.event(output, partition)
      // The time keeps the sequence rising even if the broker restarts within one epoch.
      sequence = Math.max(sequence + 1, Math.floor(clock.wallMs()))
      const ticket = { coordinatorPartition: partition, coordinatorEpoch: this.epochs.get(partition)!, sequence }
      void runStateTask(shareStates, output, ticket).then((outcomes) =>
        this.runtime.inject(partition, { type: 'share-task-done', task: output, outcomes })
      )
    }
    return { ...observer, event }
  }

  /**
   * Offsets are unstable if a transaction that could change them is still open in the partition where Kafka originally
   * stored them.
   */
  private checkOffsetFetch(groupId: string, requireStable: boolean): ErrorCode {
    const isAwaited = requireStable && this.relocation.awaits(this.partitionOf(groupId) ?? -1, groupId)
    return isAwaited ? ErrorCode.COORDINATOR_LOAD_IN_PROGRESS : checkOffsetsGroupId(groupId)
  }

  private submit<Response>(
    groupId: string,
    errorCode: ErrorCode,
    request: ShardRequest<GroupInput, Response>
  ): Promise<Response> {
    if (this.closed) return Promise.resolve(request.failure(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    if (errorCode !== ErrorCode.NONE) return Promise.resolve(request.failure(errorCode))
    const partition = this.partitionOf(groupId)
    if (partition === undefined) return Promise.resolve(request.failure(ErrorCode.COORDINATOR_NOT_AVAILABLE))
    if (this.relocation.isLoadingKey(partition, groupId)) {
      return Promise.resolve(request.failure(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS))
    }
    return this.runtime.submit(partition, request)
  }
}
