import { expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import type { DescribeShareGroupOffsetsRequestTopic } from '@gregor/protocol/messages/describe-share-group-offsets'
import type { LagPorts } from '../src/lag/ports.ts'
import { client, CoordinatorStory, loaded } from './support/coordinator-story.ts'
import { unavailable } from './support/share-story.ts'

const endsAt = (broker: number, partitions: readonly unknown[]) =>
  broker === 1 ? Promise.resolve(partitions.map(() => 40)) : Promise.reject(new Error('no response'))

/** All partitions end at offset 40. The leader of partition 1 does not respond. */
const lag: LagPorts = {
  leaderOf: (_topic, partition) => (partition === 1 ? 2 : 1),
  leaderEpochOf: () => 4,
  keptEnds: () => Promise.reject(new Error('The current leaders have loaded the states')),
  ends: endsAt,
  stableEnds: endsAt,
  starts: (_broker, partitions) => Promise.resolve(partitions.map(() => 0)),
  lookupsOf: () => Promise.resolve([]),
  retentionMs: () => Infinity,
  timestampAt: () => Promise.resolve(0)
}

const joining = { groupId: 'g', memberId: 'a', memberEpoch: 0, rackId: null, subscribedTopicNames: ['t'] }

/** Runs the log and the share coordinators until the response is available. */
async function response<Response>(story: CoordinatorStory, promise: Promise<Response>): Promise<Response> {
  for (let turn = 0; turn < 5; turn++) {
    story.settle()
    await loaded()
  }
  return promise
}

async function leading(): Promise<CoordinatorStory> {
  const story = new CoordinatorStory(undefined, {}, lag)
  story.topics.create('t', 5)
  story.lead(1)
  await loaded()
  return story
}

/**
 * Sets up a member that reads topic t. The first three partitions start at offsets 8, 8 and 50. The fourth partition
 * has no start offset yet. The coordinator of the fifth partition is failing.
 */
async function working(): Promise<CoordinatorStory> {
  const story = await leading()
  await response(story, story.coordinator.shareGroups.heartbeat(joining, client))
  for (const [partition, startOffset] of [8, 8, 50].entries()) {
    const state = { stateEpoch: 3, leaderEpoch: 4, startOffset, deliveryCompleteCount: 2 }
    story.shareStates.states.set(`g ${story.topics.byName('t')!.id} ${partition}`, state)
  }
  story.shareStates.refuse = ({ partition }) => (partition === 4 ? unavailable : undefined)
  return story
}

async function offsets(
  story: CoordinatorStory,
  groupId: string,
  requested: DescribeShareGroupOffsetsRequestTopic[] | null
) {
  const { errorCode, topics } = await story.coordinator.shareGroups.describeOffsets({ groupId, topics: requested })
  expect(errorCode).toBe(ErrorCode.NONE)
  return topics.flatMap(({ topicName, partitions }) =>
    partitions.map((found) => [`${topicName}-${found.partitionIndex}`, found.startOffset, found.lag, found.errorCode])
  )
}

test('the lag is the number of unprocessed records between the start and end offsets, or -1 if that number is unknown', async () => {
  expect(await offsets(await working(), 'g', null)).toEqual([
    ['t-0', 8, 30, 0],
    ['t-1', 8, -1, 0],
    ['t-2', 50, 0, 0],
    ['t-3', -1, -1, 0],
    ['t-4', -1, -1, unavailable.errorCode]
  ])
})

test('unknown groups, topics and partitions return no offsets and no error', async () => {
  const story = await working()
  const requested = [
    { topicName: 't', partitions: [9, 0] },
    { topicName: 'missing', partitions: [0] }
  ]
  expect(await offsets(story, 'g', requested)).toEqual([
    ['t-9', -1, -1, 0],
    ['t-0', 8, 30, 0],
    ['missing-0', -1, -1, 0]
  ])
  expect(await offsets(story, 'other', null)).toEqual([])
})

test('share groups are counted and have lag metrics', async () => {
  const story = await working()
  story.scrape()
  await loaded()
  expect(Object.fromEntries(story.counts)).toMatchObject({
    'gregor_group_lag_records g': 30,
    'gregor_group_lag_seconds g': story.time.wallMs() / 1000,
    'kafka_server_group_coordinator_metrics_share_group_count stable': 1,
    'kafka_server_group_coordinator_metrics_share_group_count empty': 0,
    kafka_server_group_coordinator_metrics_share_group_rebalance_count: 1,
    kafka_coordinator_group_groupmetadatamanager_numgroupsstable: 0,
    gregor_group_coordinator_members: 1
  })
})

test('state that was left over from an earlier group is detected and replaced, even if that state is newer', async () => {
  const story = await leading()
  const key = `g ${story.topics.byName('t')!.id} 0`
  story.shareStates.states.set(key, { stateEpoch: 900, leaderEpoch: 0, startOffset: 7, deliveryCompleteCount: 0 })
  await response(story, story.coordinator.shareGroups.heartbeat(joining, client))
  story.time.advance(250)
  await response(story, loaded())
  expect(story.shareStates.states.get(key)).toMatchObject({ startOffset: -1 })
})

test('with share.version 0, every request returns an error and nothing is written', async () => {
  const story = await leading()
  story.whyNoShareGroups = 'off'
  const { shareGroups } = story.coordinator
  const topics = [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 1 }] }]
  const responses = await Promise.all([
    shareGroups.heartbeat(joining, client),
    shareGroups.describe('g'),
    shareGroups.describeOffsets({ groupId: 'g', topics: null }),
    shareGroups.alterOffsets({ groupId: 'g', topics }),
    shareGroups.deleteOffsets({ groupId: 'g', topics })
  ])
  expect(responses).toMatchObject(
    responses.map(() => ({ errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: 'off' }))
  )
  story.time.advance(0)
  expect(story.log.pending).toEqual([])
})

test('if the coordinator resigns while a heartbeat response is delayed, the response redirects the member to the next coordinator', async () => {
  const story = await leading()
  const joined = story.coordinator.shareGroups.heartbeat(joining, client)
  story.resign(2)
  expect((await joined).errorCode).toBe(ErrorCode.NOT_COORDINATOR)
})

test('each change of share state gets a later ticket than the one before, also from the next coordinator', async () => {
  const story = await leading()
  const topics = [{ topicName: 't', partitions: [{ partitionIndex: 0, startOffset: 3 }] }]
  const reset = () => response(story, story.coordinator.shareGroups.alterOffsets({ groupId: 'g', topics }))
  await reset()
  await reset()
  story.lead(2)
  await loaded()
  await reset()
  const { tickets } = story.shareStates
  expect(tickets.map(({ coordinatorEpoch }) => coordinatorEpoch)).toEqual([1, 1, 2])
  expect(tickets[1]!.sequence).toBeGreaterThan(tickets[0]!.sequence)
})
