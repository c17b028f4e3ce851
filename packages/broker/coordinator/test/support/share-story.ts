import { ErrorCode } from '@gregor/protocol'
import type { AlterShareGroupOffsetsResponse } from '@gregor/protocol/messages/alter-share-group-offsets'
import type { DeleteShareGroupOffsetsResponse } from '@gregor/protocol/messages/delete-share-group-offsets'
import type { DescribedGroup } from '@gregor/protocol/messages/share-group-describe'
import type {
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse
} from '@gregor/protocol/messages/share-group-heartbeat'
import { assignmentLists } from '../../src/group/consumer/assignment.ts'
import { groupRecordCodec } from '../../src/group/record-codec.ts'
import type { GroupRecord } from '../../src/group/records.ts'
import type { GroupSettings } from '../../src/group/settings.ts'
import type { CallOutcome, StateCall } from '../../src/group/share/state-calls.ts'
import { type Answer, GroupStory } from './group-story.ts'
import { StoryTopics } from './story-topics.ts'

const done: CallOutcome = { errorCode: ErrorCode.NONE, errorMessage: null }
export const unavailable: CallOutcome = {
  errorCode: ErrorCode.COORDINATOR_NOT_AVAILABLE,
  errorMessage: 'too few brokers'
}

type Lists = readonly { readonly topicId: string; readonly partitions: readonly number[] }[]

/** A fixture for the share group "g". The test acts as the share coordinators. Partitions have names such as "t-0". */
export class ShareStory extends GroupStory {
  /** The epoch last sent to each member. */
  private readonly epochs = new Map<string, number>()

  static with(partitionCounts: Readonly<Record<string, number>>, settings: Partial<GroupSettings> = {}): ShareStory {
    const topics = new StoryTopics()
    for (const [name, count] of Object.entries(partitionCounts)) topics.create(name, count)
    return new ShareStory(settings, [], topics)
  }

  /** Creates the next coordinator, which loads the records from their encoded bytes. */
  successor(log: readonly GroupRecord[] = this.log): ShareStory {
    const read = log.map((record) => {
      const { key, value } = groupRecordCodec.encode(record)
      return groupRecordCodec.decode(key, value)!
    })
    const next = new ShareStory({}, read, this.topics)
    for (const [memberId, epoch] of this.epochs) next.epochs.set(memberId, epoch)
    return next
  }

  /** Sends a heartbeat with the member's last epoch. Does not complete any calls to the share coordinators. */
  askToBeat(memberId: string, request: Partial<ShareGroupHeartbeatRequest> = {}): Answer<ShareGroupHeartbeatResponse> {
    const memberEpoch = this.epochs.get(memberId) ?? 0
    return this.ask((requestId) => ({
      type: 'share-heartbeat',
      requestId,
      clientId: 'client',
      clientHost: '/127.0.0.1',
      request: { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames: null, ...request }
    }))
  }

  askToEnter(memberId: string, subscribedTopicNames = ['t']): Answer<ShareGroupHeartbeatResponse> {
    return this.askToBeat(memberId, { memberEpoch: 0, subscribedTopicNames })
  }

  /** Sends a heartbeat and completes all the resulting share coordinator calls. */
  beat(memberId: string, request: Partial<ShareGroupHeartbeatRequest> = {}): ShareGroupHeartbeatResponse {
    const response = this.served(this.askToBeat(memberId, request))
    if (response.errorCode === ErrorCode.NONE) this.epochs.set(memberId, response.memberEpoch)
    return response
  }

  enter(memberId: string, subscribedTopicNames = ['t']): ShareGroupHeartbeatResponse {
    return this.beat(memberId, { memberEpoch: 0, subscribedTopicNames })
  }

  exit(memberId: string): ShareGroupHeartbeatResponse {
    return this.beat(memberId, { memberEpoch: -1 })
  }

  /** Returns the partitions in a response, or undefined if the response has no assignment. */
  told(response: ShareGroupHeartbeatResponse | undefined): readonly string[] | undefined {
    return response?.assignment ? this.named(response.assignment.topicPartitions) : undefined
  }

  /** Returns each member's partitions after every member has sent a heartbeat. */
  assignments(): Readonly<Record<string, readonly string[]>> {
    for (const { memberId } of this.describeShare().members) this.beat(memberId)
    const { members } = this.describeShare()
    return Object.fromEntries(
      members.map(({ memberId, assignment }) => [memberId, this.named(assignment.topicPartitions)])
    )
  }

  /** The calls that the oldest task makes, formatted as "t-0 at -1" or "t-0 deleted". */
  get calls(): readonly string[] {
    return (this.tasks[0]?.calls ?? []).map(
      (call) => `${this.nameOf(call)} ${call.start === undefined ? 'deleted' : `at ${call.start.startOffset}`}`
    )
  }

  get stateEpoch(): number {
    return this.tasks[0]!.calls[0]!.start!.stateEpoch
  }

  /** Completes the oldest task. Each call succeeds unless `fails` returns an outcome for it. */
  finishTask(fails: (partition: string) => CallOutcome | undefined = () => undefined): void {
    const task = this.tasks.shift()!
    this.handle({ type: 'share-task-done', task, outcomes: task.calls.map((call) => fails(this.nameOf(call)) ?? done) })
    this.advance(0)
  }

  served<Response>(answer: Answer<Response>): Response {
    while (this.tasks.length > 0) this.finishTask()
    return answer.response!
  }

  /** The contents of the group's state partition metadata record (type 15). */
  get states(): Readonly<Record<'initializing' | 'initialized' | 'deleting', readonly unknown[]>> {
    const { initializing, initialized, deleting } = this.core.state.shareGroups.get('g')!.states
    return {
      initializing: this.named(assignmentLists(initializing)),
      initialized: this.named(assignmentLists(initialized)),
      deleting: Array.from(deleting, (topicId) => this.topics.nameOf(topicId))
    }
  }

  describeShare(groupId = 'g'): DescribedGroup {
    return this.ask<DescribedGroup>((requestId) => ({ type: 'share-describe', requestId, groupId })).response!
  }

  /** For each topic, `offsets` lists the offsets of partitions 0, 1 and so on. */
  alter(offsets: Readonly<Record<string, readonly number[]>>): Answer<AlterShareGroupOffsetsResponse> {
    const topics = Object.entries(offsets).map(([topicName, starts]) => ({
      topicName,
      partitions: starts.map((startOffset, partitionIndex) => ({ partitionIndex, startOffset }))
    }))
    return this.ask((requestId) => ({ type: 'share-alter-offsets', requestId, request: { groupId: 'g', topics } }))
  }

  forget(...names: readonly string[]): Answer<DeleteShareGroupOffsetsResponse> {
    const topics = names.map((topicName) => ({ topicName }))
    return this.ask((requestId) => ({ type: 'share-delete-offsets', requestId, request: { groupId: 'g', topics } }))
  }

  private named(lists: Lists): readonly string[] {
    return lists
      .flatMap(({ topicId, partitions }) => partitions.map((partition) => this.nameOf({ topicId, partition })))
      .sort()
  }

  private nameOf({ topicId, partition }: StateCall): string {
    return `${this.topics.nameOf(topicId) ?? 'deleted'}-${partition}`
  }
}
