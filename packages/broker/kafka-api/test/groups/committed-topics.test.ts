import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { resolveCommittedTopics } from '../../src/groups/committed-topics.ts'
import { Harness } from '../support/harness.ts'

const ZERO = 'AAAAAAAAAAAAAAAAAAAAAA'
const UNKNOWN = 'zzzzzzzzzzzzzzzzzzzzzw'
const { NONE, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, OFFSET_METADATA_TOO_LARGE } = ErrorCode

/** Creates a cluster with the two-partition topic `flights`. */
async function withFlights(): Promise<{ readonly harness: Harness; readonly topicId: string }> {
  const harness = new Harness({ config: { 'offsets.topic.num.partitions': '1' } })
  await harness.call(FindCoordinatorApi, 6, { keyType: 0, coordinatorKeys: ['any'] })
  await new Promise(setImmediate)
  return { harness, topicId: harness.cluster.addTopic({ name: 'flights', leaders: [1, 1] }) }
}

type Topic = Parameters<typeof OffsetCommitApi.encodeRequest>[1]['topics'][number]

/** Commits offsets, and advances the clock until the broker stops waiting for new topic metadata. */
async function commit(harness: Harness, version: number, topics: readonly Topic[]): Promise<Record<string, string[]>> {
  const answer = harness.call(OffsetCommitApi, version, { groupId: 'g', memberId: '', topics })
  await new Promise(setImmediate)
  harness.time.advance(250)
  const response = await answer
  return Object.fromEntries(
    response.topics.map(({ name, topicId, partitions }) => [
      version >= 10 ? topicId : name,
      partitions.map(({ partitionIndex, errorCode }) => `${partitionIndex}: ${errorCode}`)
    ])
  )
}

const partition = (partitionIndex: number, committedOffset: number, more = {}) => ({
  partitionIndex,
  committedOffset,
  committedMetadata: '',
  ...more
})

describe('OffsetCommit', () => {
  test.each([2, 3, 4, 5, 6, 7, 8, 9, 10])('v%i accepts offsets only for partitions that exist', async (version) => {
    const { harness, topicId } = await withFlights()
    const byId = version >= 10
    const partitions = [partition(0, 7), partition(2, 7), partition(1, 8), partition(-1, 7)]
    const responded = await commit(harness, version, [
      { name: 'gone', topicId: byId ? UNKNOWN : ZERO, partitions: [partition(0, 7)] },
      { name: 'flights', topicId: byId ? topicId : ZERO, partitions }
    ])
    expect(responded).toEqual({
      [byId ? UNKNOWN : 'gone']: [`0: ${byId ? UNKNOWN_TOPIC_ID : UNKNOWN_TOPIC_OR_PARTITION}`],
      [byId ? topicId : 'flights']: [
        `0: ${NONE}`,
        `2: ${UNKNOWN_TOPIC_OR_PARTITION}`,
        `1: ${NONE}`,
        `-1: ${UNKNOWN_TOPIC_OR_PARTITION}`
      ]
    })
    const all = await harness.call(OffsetFetchApi, 9, { groups: [{ groupId: 'g', topics: null }] })
    const stored = all.groups[0]!.topics.flatMap(({ name, partitions: found }) =>
      found.map((each) => `${name}-${each.partitionIndex}: ${each.committedOffset}`)
    )
    expect(stored).toEqual(['flights-0: 7', 'flights-1: 8'])
  })

  test('accepts a negative offset and any leader epoch, and rejects metadata that is too long', async () => {
    const { harness } = await withFlights()
    const committedMetadata = 'x'.repeat(4097)
    const partitions = [partition(0, -5, { committedLeaderEpoch: 99 }), partition(1, 1, { committedMetadata })]
    expect(await commit(harness, 9, [{ name: 'flights', topicId: ZERO, partitions }])).toEqual({
      flights: [`0: ${NONE}`, `1: ${OFFSET_METADATA_TOO_LARGE}`]
    })
    const topics = [{ name: 'flights', topicId: ZERO, partitionIndexes: [0, 1] }]
    const fetched = await harness.call(OffsetFetchApi, 9, { groups: [{ groupId: 'g', topics }] })
    expect(fetched.groups[0]!.topics[0]!.partitions).toMatchObject([
      { committedOffset: -5, committedLeaderEpoch: 99 },
      { committedOffset: -1, committedLeaderEpoch: -1 }
    ])
  })

  test('waits briefly for the metadata of a topic that was created through another broker', async () => {
    const { harness } = await withFlights()
    const topics = [{ name: 'new', topicId: ZERO, partitions: [partition(0, 3)] }]
    const answer = harness.call(OffsetCommitApi, 9, { groupId: 'g', memberId: '', topics })
    await new Promise(setImmediate)
    harness.time.advance(100)
    harness.cluster.addTopic({ name: 'new', leaders: [2] })
    expect((await answer).topics[0]!.partitions).toEqual([{ partitionIndex: 0, errorCode: NONE }])
  })
})

test("returns the coordinator's results in request order, with the same topic names or ids as the request", async () => {
  const { harness, topicId } = await withFlights()
  const requested = [
    { name: 'flights', topicId: ZERO, partitions: [partition(5, 1), partition(1, 2), partition(0, 3)] },
    { name: 'gone', topicId: ZERO, partitions: [partition(0, 4)] },
    { name: 'empty', topicId: ZERO, partitions: [] }
  ]
  const topics = resolveCommittedTopics(requested, { image: harness.cluster.image, byId: false })
  expect(topics.complete).toBe(false)
  expect(topics.known).toEqual([{ name: 'flights', topicId, partitions: [partition(1, 2), partition(0, 3)] }])
  const partitions = topics.known[0]!.partitions.map(({ partitionIndex }) => ({
    partitionIndex,
    errorCode: partitionIndex
  }))
  expect(topics.answer([{ name: 'flights', topicId, partitions }])).toEqual([
    {
      name: 'flights',
      topicId: ZERO,
      partitions: [
        { partitionIndex: 5, errorCode: UNKNOWN_TOPIC_OR_PARTITION },
        { partitionIndex: 1, errorCode: 1 },
        { partitionIndex: 0, errorCode: 0 }
      ]
    },
    { name: 'gone', topicId: ZERO, partitions: [{ partitionIndex: 0, errorCode: UNKNOWN_TOPIC_OR_PARTITION }] }
  ])
})
