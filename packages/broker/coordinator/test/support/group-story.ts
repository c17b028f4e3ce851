import { TimestampMs, unreachable, ZERO_TOPIC_ID } from '@gregor/base'
import { defaultBrokerConfig } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { DescribedGroup as DescribedConsumerGroup } from '@gregor/protocol/messages/consumer-group-describe'
import type {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse
} from '@gregor/protocol/messages/consumer-group-heartbeat'
import type { DeletableGroupResult } from '@gregor/protocol/messages/delete-groups'
import type { DescribedGroup } from '@gregor/protocol/messages/describe-groups'
import type { JoinGroupRequest, JoinGroupResponse } from '@gregor/protocol/messages/join-group'
import type { LeaveGroupResponse, MemberIdentity } from '@gregor/protocol/messages/leave-group'
import type { ListedGroup } from '@gregor/protocol/messages/list-groups'
import type { OffsetCommitRequest, OffsetCommitResponse } from '@gregor/protocol/messages/offset-commit'
import type { OffsetDeleteResponse } from '@gregor/protocol/messages/offset-delete'
import type { OffsetFetchResponseGroup } from '@gregor/protocol/messages/offset-fetch'
import type { SyncGroupRequest, SyncGroupResponse } from '@gregor/protocol/messages/sync-group'
import type { GroupEffect } from '../../src/group/context.ts'
import type { GroupEvent } from '../../src/group/events.ts'
import { GroupCore } from '../../src/group/group-core.ts'
import type { GroupHistory, GroupInput, OffsetFetchInput } from '../../src/group/inputs.ts'
import type { GroupRecord } from '../../src/group/records.ts'
import type { GroupSettings } from '../../src/group/settings.ts'
import type { StateTask } from '../../src/group/share/state-calls.ts'
import {
  complete,
  type Completion,
  type Now,
  type RecordsTransaction,
  type RequestId,
  type EndTransactionMarker
} from '../../src/runtime/core.ts'
import { consumerProtocol } from './protocols.ts'
import { StoryTopics } from './story-topics.ts'

export const defaultSettings: GroupSettings = {
  ...defaultBrokerConfig,
  'group.initial.rebalance.delay.ms': 0,
  'group.max.size': 1000,
  'group.consumer.max.size': 1000
}

/** A response that may not have arrived yet. */
export interface Answer<Response> {
  readonly response: Response | undefined
  readonly errorCode: number | undefined
}

interface HeldAppend {
  readonly records: readonly GroupRecord[]
  readonly completion: Completion<GroupEffect>
  readonly start: number
  readonly end: number
}

interface SetTimer {
  readonly atMs: number
  readonly input: GroupInput
}

export interface JoinOptions extends Partial<Omit<JoinGroupRequest, 'groupId'>> {
  readonly version?: number
  readonly clientId?: string
}

/**
 * Drives a group core manually. `advance` moves the clock. The log commits immediately unless `holdAppends` was called.
 * Requests are for the group "g" by default.
 */
export class GroupStory {
  readonly core: GroupCore
  /** All committed records. */
  readonly log: GroupRecord[] = []
  readonly topics: StoryTopics
  /** The dynamic configs of the group "g". */
  readonly overrides = new Map<string, string>()
  whyNoShareGroups: string | undefined
  events: GroupEvent[] = []
  /** The core's pending tasks for the share coordinators, oldest first. */
  readonly tasks: StateTask[] = []
  /** The appends that have not completed yet, oldest first. */
  held: HeldAppend[] = []
  private holds = false
  /** Whether a zero-delay timer was set. */
  private isTimerDue = false
  private nowMs = 0
  private nextRequest = 1
  private nextUuid = 1
  private readonly timers = new Map<number, SetTimer>()
  private readonly responses = new Map<number, unknown>()

  constructor(
    settings: Partial<GroupSettings> = {},
    log: readonly GroupRecord[] = [],
    topics: StoryTopics = new StoryTopics()
  ) {
    this.topics = topics
    this.core = new GroupCore({
      settings: { ...defaultSettings, ...settings },
      cluster: {
        topics,
        overrides: (groupId) => (groupId === 'g' ? this.overrides : new Map()),
        isCopiedQueue: () => false,
        whyNoShareGroups: () => this.whyNoShareGroups,
        whyNoStreamsGroups: () => undefined
      }
    })
    // Avoid reusing ids that an earlier coordinator generated.
    this.nextUuid += 1000 * log.length
    for (const record of log) {
      this.core.replay(record)
      this.log.push(record)
    }
    this.core.undoLog.startRecording()
    this.perform(this.core.loaded(this.now))
  }

  get now(): Now {
    return { monotonicMs: this.nowMs, wallMs: TimestampMs(1_700_000_000_000 + this.nowMs) }
  }

  get timerCount(): number {
    return this.timers.size
  }

  get waitingCount(): number {
    return this.nextRequest - 1 - this.responses.size
  }

  /** Returns the records that have been committed since `from`. */
  recordsSince(from: number): readonly GroupRecord[] {
    return this.log.slice(from)
  }

  advance(durationMs: number): void {
    const endMs = this.nowMs + durationMs
    this.isTimerDue = false
    for (;;) {
      const next = [...this.timers].sort(([, left], [, right]) => left.atMs - right.atMs)[0]
      if (next === undefined || next[1].atMs > endMs) break
      this.timers.delete(next[0])
      this.nowMs = next[1].atMs
      this.handle(next[1].input)
    }
    this.nowMs = endMs
  }

  holdAppends(): void {
    this.holds = true
  }

  commit(): void {
    for (let append = this.held.shift(); append !== undefined; append = this.held.shift()) this.commitOne(append)
  }

  /** Rejects all appends. As in the runtime, they are rolled back newest first and then completed oldest first. */
  refuse(errorCode: number = ErrorCode.NOT_ENOUGH_REPLICAS): void {
    const refused = this.held
    this.held = []
    if (refused.length > 0) this.core.undoLog.rollback(refused[0]!.start)
    for (const { completion } of refused) this.perform(complete(completion, errorCode, this.now))
  }

  ask<Response>(createInput: (requestId: RequestId<Response>) => GroupInput): Answer<Response> {
    const requestId = this.nextRequest++ as RequestId<Response>
    this.handle(createInput(requestId))
    if (this.isTimerDue) this.advance(0)
    const { responses } = this
    return {
      get response() {
        return responses.get(requestId) as Response | undefined
      },
      get errorCode() {
        return (responses.get(requestId) as { readonly errorCode: number } | undefined)?.errorCode
      }
    }
  }

  handle(input: GroupInput): void {
    this.perform(this.core.handle(input, this.now))
  }

  join({ version = 9, clientId = 'client', ...request }: JoinOptions = {}, groupId = 'g'): Answer<JoinGroupResponse> {
    return this.ask((requestId) => ({
      type: 'join',
      requestId,
      version,
      clientId,
      clientHost: '/127.0.0.1',
      newMemberUuid: `uuid${this.nextUuid++}`,
      request: {
        groupId,
        sessionTimeoutMs: 10_000,
        rebalanceTimeoutMs: 60_000,
        memberId: '',
        groupInstanceId: null,
        protocolType: 'consumer',
        protocols: [consumerProtocol('range', 'topic')],
        reason: null,
        ...request
      }
    }))
  }

  /**
   * Adds a dynamic member as described in KIP-394. The first request has no member id. The second request uses the id
   * from the first response.
   */
  joinTwice(options: JoinOptions = {}, groupId = 'g'): Answer<JoinGroupResponse> {
    const { memberId } = this.join(options, groupId).response!
    return this.join({ ...options, memberId }, groupId)
  }

  sync(
    member: { readonly memberId: string; readonly generationId: number },
    assignments: Readonly<Record<string, string>> = {},
    request: Partial<SyncGroupRequest> = {}
  ): Answer<SyncGroupResponse> {
    return this.ask((requestId) => ({
      type: 'sync',
      requestId,
      request: {
        groupId: 'g',
        generationId: member.generationId,
        memberId: member.memberId,
        groupInstanceId: null,
        protocolType: null,
        protocolName: null,
        assignments: Object.entries(assignments).map(([memberId, text]) => ({
          memberId,
          assignment: Buffer.from(text)
        })),
        ...request
      }
    }))
  }

  /** Returns the member id of the client with this `clientId`. */
  memberIdOf(clientId: string): string {
    const member = this.describe().members.find((member) => member.clientId === clientId)
    if (member === undefined) throw new Error(`${clientId} is not in the group`)
    return member.memberId
  }

  heartbeat(memberId: string, generationId: number, groupInstanceId: string | null = null): number {
    const request = { groupId: 'g', generationId, memberId, groupInstanceId }
    return this.ask<{ throttleTimeMs: number; errorCode: number }>((requestId) => ({
      type: 'heartbeat',
      requestId,
      request
    })).errorCode!
  }

  leave(...members: readonly (Partial<MemberIdentity> | string)[]): LeaveGroupResponse {
    const identities = members.map((member) => ({
      memberId: '',
      groupInstanceId: null,
      reason: null,
      ...(typeof member === 'string' ? { memberId: member } : member)
    }))
    return this.ask<LeaveGroupResponse>((requestId) => ({
      type: 'leave',
      requestId,
      groupId: 'g',
      members: identities
    })).response!
  }

  /** Commits offsets. For each topic, `offsets` lists the offsets of partitions 0, 1 and so on. */
  commitOffsets(
    offsets: Readonly<Record<string, readonly number[]>>,
    request: Partial<OffsetCommitRequest> & { readonly version?: number; readonly metadata?: string | null } = {}
  ): Answer<OffsetCommitResponse> {
    const { version = 9, metadata = '', ...rest } = request
    const topics = Object.entries(offsets).map(([name, partitions]) => ({
      name,
      topicId: this.topics.byName(name)?.id ?? ZERO_TOPIC_ID,
      partitions: partitions.map((committedOffset, partitionIndex) => ({
        partitionIndex,
        committedOffset,
        committedLeaderEpoch: -1,
        committedMetadata: metadata
      }))
    }))
    return this.ask((requestId) => ({
      type: 'offset-commit',
      requestId,
      version,
      request: {
        groupId: 'g',
        generationIdOrMemberEpoch: -1,
        memberId: '',
        groupInstanceId: null,
        retentionTimeMs: -1,
        topics,
        ...rest
      }
    }))
  }

  /** Commits offsets and returns the error code of the first partition. */
  commitError(...commit: Parameters<GroupStory['commitOffsets']>): number | undefined {
    const { response } = this.commitOffsets(...commit)
    return response?.topics[0]?.partitions[0]?.errorCode
  }

  /** Returns all offsets of a group, keyed by "topic-partition". */
  offsets(groupId = 'g'): Readonly<Record<string, number>> {
    return this.#fetchOffsets(groupId, null)
  }

  /** Fetches one offset, or -1 if there is none. */
  offset(topic: string, partition: number): number | undefined {
    const topics = [{ name: topic, topicId: ZERO_TOPIC_ID, partitionIndexes: [partition] }]
    return this.#fetchOffsets('g', topics)[`${topic}-${partition}`]
  }

  #fetchOffsets(groupId: string, requested: OffsetFetchInput['group']['topics']): Readonly<Record<string, number>> {
    const { topics } = this.ask<OffsetFetchResponseGroup>((requestId) => ({
      type: 'offset-fetch',
      requestId,
      group: { groupId, memberId: null, memberEpoch: -1, topics: requested },
      requireStable: false
    })).response!
    return Object.fromEntries(
      topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex, committedOffset }) => [`${name}-${partitionIndex}`, committedOffset])
      )
    )
  }

  describe(version = 6, groupId = 'g'): DescribedGroup {
    return this.ask<DescribedGroup>((requestId) => ({ type: 'describe', requestId, groupId, version })).response!
  }

  list(statesFilter: readonly string[] = [], typesFilter: readonly string[] = []): readonly ListedGroup[] {
    return this.ask<readonly ListedGroup[]>((requestId) => ({ type: 'list', requestId, statesFilter, typesFilter }))
      .response!
  }

  deleteGroup(groupId = 'g'): Answer<DeletableGroupResult> {
    return this.ask((requestId) => ({ type: 'delete-group', requestId, groupId }))
  }

  deleteOffsets(topic: string, ...partitions: readonly number[]): Answer<OffsetDeleteResponse> {
    const topics = [{ name: topic, partitions: partitions.map((partitionIndex) => ({ partitionIndex })) }]
    return this.ask((requestId) => ({ type: 'offset-delete', requestId, request: { groupId: 'g', topics } }))
  }

  createTopic(name: string, partitionCount: number): void {
    this.topics.create(name, partitionCount)
    this.handle({ type: 'topics-changed', topics: new Set([name]) })
  }

  deleteTopic(name: string): void {
    this.topics.delete(name)
    this.handle({ type: 'topics-changed', topics: new Set([name]) })
    this.handle({ type: 'topics-deleted', topics: new Set([name]) })
  }

  consumerHeartbeat(
    request: Partial<ConsumerGroupHeartbeatRequest>,
    { version = 1, clientId = 'client' }: { readonly version?: number; readonly clientId?: string } = {}
  ): Answer<ConsumerGroupHeartbeatResponse> {
    return this.ask((requestId) => ({
      type: 'consumer-heartbeat',
      requestId,
      version,
      clientId,
      clientHost: '/127.0.0.1',
      newMemberUuid: `uuid${this.nextUuid++}`,
      request: {
        groupId: 'g',
        memberId: '',
        memberEpoch: 0,
        instanceId: null,
        rackId: null,
        rebalanceTimeoutMs: -1,
        subscribedTopicNames: null,
        subscribedTopicRegex: null,
        serverAssignor: null,
        topicPartitions: null,
        ...request
      }
    }))
  }

  history(groupId = 'g'): GroupHistory {
    return this.ask<GroupHistory>((requestId) => ({ type: 'history', requestId, groupId })).response!
  }

  describeConsumers(groupId = 'g'): DescribedConsumerGroup {
    return this.ask<DescribedConsumerGroup>((requestId) => ({ type: 'consumer-describe', requestId, groupId }))
      .response!
  }

  /** The hard state, in a form that can be compared. */
  hardState(): unknown {
    const { groupMetadata, offsets, consumerGroups } = this.core.state
    const byKey = ([left]: [string, unknown], [right]: [string, unknown]): number => (left < right ? -1 : 1)
    const groups = [...groupMetadata.entries()].sort(byKey)
    const committed = [...offsets.groupIds()].flatMap((group) =>
      [...offsets.topics(group)].flatMap(([topic, partitions]) =>
        [...partitions.entries()].map(([partition, value]): [string, unknown] => [
          `${group} ${topic} ${partition}`,
          value
        ])
      )
    )
    const consumers = Array.from(consumerGroups, (group): [string, unknown] => [
      group.groupId,
      {
        epoch: group.epoch,
        metadataHash: group.metadataHash,
        targetEpoch: group.targetEpoch,
        members: [...group.members.entries()].sort(byKey),
        current: [...group.current.entries()].sort(byKey),
        target: [...group.target.entries()].sort(byKey),
        regexes: [...group.regexes.entries()].sort(byKey),
        instances: [...group.instances.entries()].sort(byKey)
      }
    ])
    return { groups, committed: committed.sort(byKey), consumerGroups: consumers.sort(byKey) }
  }

  private commitOne({ records, completion, end }: HeldAppend): void {
    this.log.push(...records)
    this.core.undoLog.commit(end)
    this.perform(complete(completion, ErrorCode.NONE, this.now))
  }

  private perform(effects: readonly GroupEffect[]): void {
    for (const effect of effects) {
      switch (effect.type) {
        case 'respond':
          if (this.responses.has(effect.request)) throw new Error('a request was answered twice')
          this.responses.set(effect.request, effect.response)
          break
        case 'append':
          this.append(effect.records, effect.completion, effect.transaction)
          break
        case 'append-marker':
          this.appendMarker(effect.marker, effect.completion)
          break
        case 'set-timer':
          this.isTimerDue ||= effect.delayMs <= 0
          this.timers.set(effect.timer, { atMs: this.nowMs + effect.delayMs, input: effect.input })
          break
        case 'cancel-timer':
          this.timers.delete(effect.timer)
          break
        case 'event':
          if (effect.event.type === 'share-task') this.tasks.push(effect.event)
          else this.events.push(effect.event)
          break
        default:
          unreachable(effect)
      }
    }
    if (!this.holds) this.commit()
  }

  private append(
    records: readonly GroupRecord[],
    completion: Completion<GroupEffect>,
    transaction: RecordsTransaction | undefined
  ): void {
    const start = this.core.undoLog.position
    for (const record of records) {
      if (transaction === undefined) this.core.replay(record)
      else this.core.replayTransactional(record, transaction.producerId)
    }
    this.held.push({ records, completion, start, end: this.core.undoLog.position })
  }

  private appendMarker({ producerId, commits }: EndTransactionMarker, completion: Completion<GroupEffect>): void {
    const start = this.core.undoLog.position
    this.core.replayEndTransactionMarker(producerId, commits)
    this.held.push({ records: [], completion, start, end: this.core.undoLog.position })
  }
}
