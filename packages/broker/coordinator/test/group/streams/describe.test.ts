import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { Rejection } from '../../../src/group/consumer/responses.ts'
import { consumerPositions } from '../../../src/lag/consumer-partitions.ts'
import { internalTopic, StreamsStory, thread, topologyOf } from '../../support/streams-story.ts'

test('a group is described with its topology, the derived partition counts, its members and their tasks', () => {
  const story = new StreamsStory()
  story.start(thread('a', { rackId: 'r', userEndpoint: { host: 'h', port: 1 } }))
  const assignment = { activeTasks: [{ subtopologyId: '0', partitions: [0, 1] }], standbyTasks: [], warmupTasks: [] }
  expect(story.describeStreams()).toMatchObject({
    groupState: 'Stable',
    groupEpoch: 2,
    assignmentEpoch: 2,
    assignorName: 'sticky',
    topology: { subtopologies: [{ sourceTopics: ['in'], stateChangelogTopics: [{ name: 'log', partitions: 2 }] }] },
    members: [
      {
        memberId: 'a',
        memberEpoch: 2,
        rackId: 'r',
        processId: 'process-a',
        userEndpoint: { host: 'h' },
        assignment,
        targetAssignment: assignment
      }
    ]
  })
})

test('a group is listed with the type streams, and the other describe APIs point to StreamsGroupDescribe', () => {
  const story = new StreamsStory()
  expect(story.describeStreams().errorCode).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
  story.deleteTopic('in')
  story.enter(thread('a'))
  expect(story.describeStreams().topology?.subtopologies).toHaveLength(1)
  expect(story.list(['notready'], ['Streams'])).toEqual([
    { groupId: 'g', groupState: 'NotReady', groupType: 'streams', protocolType: 'streams' }
  ])
  expect(story.list([], ['classic', 'consumer', 'share'])).toEqual([])
  for (const described of [story.describe(), story.describeConsumers()])
    expect(described).toMatchObject({
      errorCode: ErrorCode.GROUP_ID_NOT_FOUND,
      errorMessage: expect.stringContaining('use StreamsGroupDescribe')
    })
})

test('the lag of a group covers all partitions of its source and repartition topics', () => {
  const story = new StreamsStory()
  story.createTopic('moved', 1)
  const topology = topologyOf(
    { sourceTopics: ['in'], repartitionSinkTopics: ['moved'] },
    { repartitionSourceTopics: [internalTopic('moved', { partitions: 1 })] }
  )
  story.commitOffsets({ in: [5], log: [1] })
  story.start(thread('a', { topology }))
  expect(consumerPositions(story.core.state, story.topics, 'g')).toEqual([
    { topic: 'in', partition: 0, offset: 5 },
    { topic: 'in', partition: 1, offset: undefined },
    { topic: 'moved', partition: 0, offset: undefined }
  ])
})

describe('endpoints for interactive queries', () => {
  const at = (host: string) => ({ userEndpoint: { host, port: 80 }, processId: host })
  const partitionsOf = (tasks: readonly string[]) => [
    { topic: 'in', partitions: tasks.map((task) => Number(task.at(-1))) }
  ]

  test('are an empty list if no member has an endpoint', () => {
    expect(new StreamsStory().enter(thread('a')).partitionsByUserEndpoint).toEqual([])
  })

  test('include a new member in its first response, and are sent to the others once', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a', at('x')))
    expect(story.beat(a).partitionsByUserEndpoint).toBeNull()
    expect(story.enter(thread('b', at('y'))).partitionsByUserEndpoint).toEqual([
      { userEndpoint: at('x').userEndpoint, activePartitions: partitionsOf(a.active), standbyPartitions: [] },
      { userEndpoint: at('y').userEndpoint, activePartitions: [], standbyPartitions: [] }
    ])
    expect(story.beat(a).partitionsByUserEndpoint).toHaveLength(2)
    expect(story.beat(a).partitionsByUserEndpoint).toBeNull()
  })

  test('include standby partitions, and omit a member that has left', () => {
    const story = new StreamsStory({ 'group.streams.num.standby.replicas': 1 })
    const [a, b] = story.start(thread('a', at('x')), thread('b', at('y')))
    expect(story.beat(a, { endpointInformationEpoch: -1 }).partitionsByUserEndpoint![1]).toMatchObject({
      activePartitions: partitionsOf(b.active),
      standbyPartitions: partitionsOf(a.active)
    })
    story.beat(b, { memberEpoch: -1 })
    expect(story.beat(a).partitionsByUserEndpoint).toHaveLength(1)
  })

  test('list a warm-up task as a standby task, as in Kafka', () => {
    const story = new StreamsStory({ 'group.streams.num.warmup.replicas': 2 })
    const [a, b] = story.start(thread('a', at('x')), thread('b', at('y')))
    expect(b.warmup).toEqual(['0_1'])
    expect(story.beat(a, { endpointInformationEpoch: -1 }).partitionsByUserEndpoint![1]).toMatchObject({
      activePartitions: [],
      standbyPartitions: partitionsOf(b.warmup)
    })
  })

  test('combine the partitions of all threads in an instance, and list only the partitions that exist in each source topic', () => {
    const story = new StreamsStory()
    story.createTopic('small', 1)
    const fields = { ...at('x'), topology: topologyOf({ sourceTopics: ['in', 'small'] }) }
    const [a] = story.start(thread('a', fields), thread('b', fields))
    expect(story.beat(a, { endpointInformationEpoch: -1 }).partitionsByUserEndpoint).toMatchObject([
      {
        activePartitions: [
          { topic: 'in', partitions: [0, 1] },
          { topic: 'small', partitions: [0] }
        ]
      }
    ])
  })

  test('have the same epoch on a new coordinator, unless they changed', () => {
    const first = new StreamsStory()
    const [a, b] = first.start(thread('a', at('x')), thread('b', at('y')))
    expect(first.reload().beat(b).partitionsByUserEndpoint).toBeNull()
    first.beat(a, { memberEpoch: -1 })
    expect(first.reload().beat(b).partitionsByUserEndpoint).toHaveLength(1)
  })
})

describe('the topology description', () => {
  const descriptionOf = (name: string) => ({
    subtopologies: [
      {
        subtopologyId: '0',
        nodes: [{ name, nodeType: 1, sourceTopics: ['in'], sinkTopic: null, stores: [], successors: [] }]
      }
    ],
    globalStores: []
  })
  const push = (
    story: StreamsStory,
    { name = 'source', ...fields }: { name?: string; memberId?: string; groupId?: string; topologyEpoch?: number } = {}
  ) => {
    const request = {
      groupId: 'g',
      memberId: 'a',
      topologyEpoch: 0,
      topologyDescription: descriptionOf(name),
      ...fields
    }
    return story.ask<Rejection>((requestId) => ({ type: 'streams-description', requestId, request })).errorCode
  }

  test('is requested once per heartbeat interval from a member that uses v1, until it arrives', () => {
    const story = new StreamsStory()
    const [a, b] = [thread('a'), thread('b')]
    const asked = [story.enter(thread('old'), {}, 0), story.enter(a), story.enter(b)]
    expect(asked.map((response) => response.topologyDescriptionRequired)).toEqual([false, true, false])
    expect(story.describeStreams()).toMatchObject({ topologyDescription: null, topologyDescriptionStatus: 1 })
    story.advance(5000)
    expect(story.beat(b).topologyDescriptionRequired).toBe(true)
    expect(push(story)).toBe(ErrorCode.NONE)
    story.advance(5000)
    expect(story.beat(a).topologyDescriptionRequired).toBe(false)
    expect(story.describeStreams()).toMatchObject({
      topologyDescription: descriptionOf('source'),
      topologyDescriptionStatus: 3
    })
    expect(story.describeStreams(false)).toMatchObject({ topologyDescription: null, topologyDescriptionStatus: 0 })
  })

  test('is kept after the members leave, but is requested again after a failover or an application restart', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a'))
    push(story)
    expect(story.reload().beat(a).topologyDescriptionRequired).toBe(true)
    story.beat(a, { memberEpoch: -1 })
    expect(story.describeStreams().topologyDescriptionStatus).toBe(3)
    expect(story.enter(a).topologyDescriptionRequired).toBe(true)
  })

  test('is rejected if the member or epoch is unknown or if it exceeds 1 MiB, and an oversized one is not requested again', () => {
    const story = new StreamsStory()
    const [a] = story.start(thread('a'))
    expect(push(story, { groupId: 'other' })).toBe(ErrorCode.GROUP_ID_NOT_FOUND)
    expect(push(story, { memberId: '' })).toBe(ErrorCode.INVALID_REQUEST)
    expect(push(story, { memberId: 'b' })).toBe(ErrorCode.UNKNOWN_MEMBER_ID)
    expect(push(story, { topologyEpoch: 1 })).toBe(ErrorCode.INVALID_REQUEST)
    expect(push(story, { name: 'x'.repeat(1 << 20) })).toBe(ErrorCode.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED)
    story.advance(5000)
    expect(story.beat(a).topologyDescriptionRequired).toBe(false)
    expect(story.describeStreams().topologyDescription).toBeNull()
  })
})
