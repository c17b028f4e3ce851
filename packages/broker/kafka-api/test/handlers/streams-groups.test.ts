import { describe, expect, test } from '@jest/globals'
import { featureRecord, streamsGroupsAreOff, streamsVersion } from '@gregor/metadata'
import { ApiKey, ErrorCode } from '@gregor/protocol'
import { StreamsGroupDescribeApi } from '@gregor/protocol/messages/streams-group-describe'
import { StreamsGroupHeartbeatApi } from '@gregor/protocol/messages/streams-group-heartbeat'
import { StreamsGroupTopologyDescriptionUpdateApi } from '@gregor/protocol/messages/streams-group-topology-description-update'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { internalTopic, StreamsThread, topologyOf } from '../../../../../test/support/java/streams.ts'
import { cluster, group, topic } from '../../src/access/permissions.ts'
import { aclFor, allow, authorizer } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'

const changelog = internalTopic('log', { topicConfigs: [{ key: 'cleanup.policy', value: 'compact' }] })
const topology = topologyOf({ sourceTopics: ['in'], stateChangelogTopics: [changelog] })
const turn = () => new Promise(setImmediate)

async function start(config: Readonly<Record<string, string>> = {}) {
  // Only the handlers use this clock. The coordinator runs in real time.
  const time = new ManualTime()
  const harness = new Harness({
    time: realTime,
    config: { 'group.streams.initial.rebalance.delay.ms': '0', ...config },
    ports: { clock: time, scheduler: time }
  })
  harness.cluster.addTopic({ name: 'in', leaders: [1, 1] })
  harness.cluster.addTopic({ name: '__consumer_offsets', leaders: [1] })
  harness.cluster.replay([featureRecord(streamsVersion, 1)])
  harness.cluster.onDelta(({ partitions }) =>
    harness.groups.onTopicsChanged(partitions.map(({ after }) => after.topic))
  )
  await turn()
  const member = new StreamsThread('m', { topology })
  const join = async (version = 1) =>
    member.receive(await harness.call(StreamsGroupHeartbeatApi, version, member.joinRequest()))
  const beat = async (fields = {}) =>
    member.receive(await harness.call(StreamsGroupHeartbeatApi, 1, member.request(fields)))
  const describeGroup = async (version = 1) => {
    const request = { groupIds: ['g'], includeAuthorizedOperations: true, includeTopologyDescription: version > 0 }
    return (await harness.call(StreamsGroupDescribeApi, version, request)).groups[0]!
  }
  return { harness, time, member, join, beat, describeGroup }
}

const missing = (text: string) => [{ statusCode: 3, statusDetail: expect.stringContaining(text) }]

test.each([0, 1])(
  'a v%i join creates the internal topics on behalf of the client and returns the assigned tasks',
  async (version) => {
    const { harness, member, join, describeGroup } = await start()
    expect(await join(version)).toMatchObject({
      status: [],
      topologyDescriptionRequired: version === 1,
      partitionsByUserEndpoint: []
    })
    expect(member.active).toEqual(['0_0', '0_1'])
    expect(harness.controller.forwarded).toMatchObject([
      {
        from: { principal: 'User:ANONYMOUS' },
        request: {
          topics: [
            {
              name: 'log',
              numPartitions: 2,
              replicationFactor: -1,
              configs: [{ name: 'cleanup.policy', value: 'compact' }]
            }
          ]
        }
      }
    ])
    expect((await describeGroup(version)).groupState).toBe('Stable')
  }
)

test('a failure to create an internal topic is reported in the status, and the creation is retried after two heartbeat intervals', async () => {
  const { harness, time, join, beat, describeGroup } = await start()
  harness.controller.answers.set(ApiKey.CreateTopics, {
    topics: [{ name: 'log', errorCode: ErrorCode.INVALID_REPLICATION_FACTOR, errorMessage: 'Too few brokers' }]
  })
  expect((await join()).status).toEqual(missing('Topic log could not be created: Too few brokers'))
  expect((await describeGroup(1)).notReadyReason).toMatch(/missing: log\. Topic log could not be created: Too few/)
  harness.controller.answers.clear()
  time.advance(9999)
  expect((await beat()).status).toEqual(missing('Too few brokers'))
  expect(harness.controller.forwarded).toHaveLength(1)
  time.advance(1)
  await beat()
  expect((await beat()).status).toEqual([])
})

test('a join waits two seconds for a slow controller, and does not re-add a member that left during the wait', async () => {
  const { harness, time, join, beat, describeGroup } = await start()
  harness.controller.answers.set(ApiKey.CreateTopics, new Promise(() => {}))
  const joining = join()
  while (harness.controller.forwarded.length === 0) await turn()
  await beat({ memberEpoch: -1 })
  time.advance(2000)
  expect(await joining).toMatchObject({ status: missing('log'), heartbeatIntervalMs: 500 })
  expect((await describeGroup()).groupState).toBe('Empty')
})

test('while streams groups are disabled, the error explains how to enable them', async () => {
  const { harness, join, describeGroup } = await start({ 'group.coordinator.rebalance.protocols': 'classic,consumer' })
  const errorCode = ErrorCode.UNSUPPORTED_VERSION
  expect(await join()).toMatchObject({ errorCode, errorMessage: expect.stringContaining('Add "streams" to') })
  harness.cluster.replay([featureRecord(streamsVersion, 0)])
  for (const response of [await join(), await describeGroup()])
    expect(response).toMatchObject({ errorCode, errorMessage: streamsGroupsAreOff })
})

describe('with an authorizer', () => {
  const secured = async (...names: readonly string[]) => {
    const started = await start({ 'authorizer.class.name': authorizer })
    allow(started.harness, group.read)
    started.harness.cluster.replay(names.map((name) => ({ type: 'acl', acl: aclFor(topic.describe, { name }) })))
    return started
  }

  test('joining a group also requires Describe permission on the internal topics', async () => {
    const { join } = await secured('in')
    expect(await join()).toMatchObject({
      errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
      errorMessage: expect.stringContaining('Describe permission on topic log')
    })
  })

  test.each([topic.create, cluster.create])(
    'internal topics are created only if the client has Create permission on the $resource',
    async (permission) => {
      const { harness, join, beat } = await secured('in', 'log')
      expect((await join()).status).toEqual(missing('does not have Create permission on topic log'))
      expect(harness.controller.forwarded).toEqual([])
      allow(harness, permission)
      await beat()
      expect((await beat()).status).toEqual([])
    }
  )

  test('a group is visible even if its topology description omits the prefix of a repartition topic', async () => {
    const { harness, describeGroup } = await secured('in', 'g-words')
    const repartitioning = topologyOf(
      { sourceTopics: ['in'], repartitionSinkTopics: ['g-words'] },
      { repartitionSourceTopics: [internalTopic('g-words')] }
    )
    await harness.call(StreamsGroupHeartbeatApi, 1, new StreamsThread('m', { topology: repartitioning }).joinRequest())
    const nodes = [{ name: 'sink', nodeType: 3, sourceTopics: [], sinkTopic: 'words', stores: [], successors: [] }]
    const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] }
    const update = { groupId: 'g', memberId: 'm', topologyEpoch: 0, topologyDescription }
    await harness.call(StreamsGroupTopologyDescriptionUpdateApi, 0, update)
    expect(await describeGroup()).toMatchObject({ errorCode: ErrorCode.NONE, topologyDescription })
  })

  test('a group is hidden if the client lacks Describe permission on a topic in its topology or topology description', async () => {
    const { harness, join, describeGroup } = await secured('in', 'log')
    await join()
    expect((await describeGroup()).errorCode).toBe(ErrorCode.NONE)
    const nodes = [{ name: 'sink', nodeType: 3, sourceTopics: [], sinkTopic: 'secret', stores: [], successors: [] }]
    const topologyDescription = { subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] }
    await harness.call(StreamsGroupTopologyDescriptionUpdateApi, 0, {
      groupId: 'g',
      memberId: 'm',
      topologyEpoch: 0,
      topologyDescription
    })
    const hidden = { errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, topology: null, members: [] }
    expect(await describeGroup()).toMatchObject(hidden)
    expect((await describeGroup(0)).errorCode).toBe(ErrorCode.NONE)
    harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(topic.describe, { name: 'log' }) }])
    expect(await describeGroup(0)).toMatchObject(hidden)
  })
})
