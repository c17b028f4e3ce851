import type { DescribedGroup } from '@gregor/protocol/messages/streams-group-describe'
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse
} from '@gregor/protocol/messages/streams-group-heartbeat'
import {
  type HeartbeatFields,
  internalTopic,
  StreamsThread,
  topologyOf
} from '../../../../../test/support/java/streams.ts'
import { groupRecordCodec } from '../../src/group/record-codec.ts'
import type { GroupRecord } from '../../src/group/records.ts'
import type { GroupSettings } from '../../src/group/settings.ts'
import type { StreamsHeartbeatResult } from '../../src/group/streams/inputs.ts'
import { type Answer, GroupStory } from './group-story.ts'
import { StoryTopics } from './story-topics.ts'

export * from '../../../../../test/support/java/streams.ts'

/** Reads "in" and keeps its state in "log". */
export const counting = topologyOf({ sourceTopics: ['in'], stateChangelogTopics: [internalTopic('log')] })

export const NO_LISTS = { activeTasks: null, standbyTasks: null, warmupTasks: null }

export const thread = (memberId: string, fields: HeartbeatFields = {}): StreamsThread =>
  new StreamsThread(memberId, { topology: counting, ...fields })

export const statusCodes = ({ status }: StreamsGroupHeartbeatResponse): number[] | undefined =>
  status?.map(({ statusCode }) => statusCode)

function twoPartitions(): StoryTopics {
  const topics = new StoryTopics()
  for (const name of ['in', 'log']) topics.create(name, 2)
  return topics
}

/** By default, the topics of `counting` exist with two partitions, and tasks move without delays or warm-ups. */
export class StreamsStory extends GroupStory {
  readonly #settings: Partial<GroupSettings>

  constructor(settings: Partial<GroupSettings> = {}, log: readonly GroupRecord[] = [], topics = twoPartitions()) {
    const immediate = {
      'group.streams.initial.rebalance.delay.ms': 0,
      'group.streams.assignment.interval.ms': 0,
      'group.streams.num.warmup.replicas': 0
    }
    super({ ...immediate, ...settings }, log, topics)
    this.#settings = settings
  }

  /** Returns a new coordinator that has loaded these records from their stored form. */
  reload(log: readonly GroupRecord[] = this.log): StreamsStory {
    const stored = log
      .map((record) => groupRecordCodec.encode(record))
      .map(({ key, value }) => groupRecordCodec.decode(key, value)!)
    const next = new StreamsStory(this.#settings, stored, this.topics)
    for (const [name, value] of this.overrides) next.overrides.set(name, value)
    return next
  }

  /** Sends a request without passing the response to the thread. */
  send(request: StreamsGroupHeartbeatRequest, version = 1): Answer<StreamsHeartbeatResult> {
    return this.ask((requestId) => ({
      type: 'streams-heartbeat',
      requestId,
      request,
      version,
      clientId: 'client',
      clientHost: '/127.0.0.1'
    }))
  }

  enter(member: StreamsThread, fields: HeartbeatFields = {}, version = 1): StreamsGroupHeartbeatResponse {
    return member.receive(this.send(member.joinRequest(fields), version).response!.response)
  }

  beat(member: StreamsThread, fields: HeartbeatFields = {}, version = 1): StreamsGroupHeartbeatResponse {
    return member.receive(this.send(member.request(fields), version).response!.response)
  }

  /** Adds the threads to the group, and sends heartbeats until the group is stable. */
  start<Threads extends readonly StreamsThread[]>(...threads: Threads): Threads {
    for (const member of threads) this.enter(member)
    this.settle(...threads)
    return threads
  }

  settle(...threads: readonly StreamsThread[]): void {
    for (let round = 0; round < 4; round++) for (const member of threads) this.beat(member)
    const { groupState } = this.describeStreams()
    if (groupState !== 'Stable') throw new Error(`The group is ${groupState}`)
  }

  describeStreams(includeTopologyDescription = true, groupId = 'g'): DescribedGroup {
    return this.ask<DescribedGroup>((requestId) => ({
      type: 'streams-describe',
      requestId,
      groupId,
      includeTopologyDescription
    })).response!
  }
}

/** Keeps the latest record of each key, and drops tombstones. */
export function compacted(log: readonly GroupRecord[]): GroupRecord[] {
  const latest = new Map(log.map((record) => [groupRecordCodec.encode(record).key.toString('hex'), record]))
  const kept = new Set(latest.values())
  return log.filter((record) => kept.has(record) && record.value !== null)
}
