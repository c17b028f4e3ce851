import { describe, expect, test } from '@jest/globals'
import { BrokerId, LeaderEpoch, Offset, ProducerId, type TopicId } from '@gregor/base'
import { rackAwareSelector } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { FetchApi, type FetchRequestInput } from '@gregor/protocol/messages/fetch'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'

async function setUp(config: Readonly<Record<string, string>> = {}) {
  const harness = new Harness({ config })
  const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1, 1] })
  await harness.call(ProduceApi, 13, {
    acks: 1,
    timeoutMs: 1,
    topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf(['a', 'b', 'c']) }] }]
  })
  return { harness, topicId }
}

const request = (
  topicId: TopicId | string,
  options: Partial<FetchRequestInput> & { readonly partition?: number; readonly fetchOffset?: number } = {}
): FetchRequestInput => {
  const { partition = 0, fetchOffset = 0, ...rest } = options
  const topics = [{ topicId, partitions: [{ partition, fetchOffset, partitionMaxBytes: 1_000_000 }] }]
  return { maxWaitMs: 500, minBytes: 1, maxBytes: 10_000_000, topics, ...rest }
}

describe('a fetch', () => {
  test('returns the available records', async () => {
    const { harness, topicId } = await setUp()
    const { responses, errorCode } = await harness.call(FetchApi, 18, request(topicId))
    expect(errorCode).toBe(0)
    expect(responses[0]!.topicId).toBe(topicId)
    expect(responses[0]!.partitions[0]).toMatchObject({
      partitionIndex: 0,
      errorCode: 0,
      highWatermark: 3,
      lastStableOffset: 3,
      logStartOffset: 0,
      preferredReadReplica: -1
    })
    expect(responses[0]!.partitions[0]!.records).toHaveLength(batchOf(['a', 'b', 'c']).length)
  })

  test.each([4, 5, 6, 7, 11, 12])('finds the topic by name in v%i', async (version) => {
    const { harness } = await setUp()
    const topics = [
      {
        topic: 'flights',
        topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
      }
    ]
    const { responses } = await harness.call(FetchApi, version, request('', { topics }))
    expect(responses[0]).toMatchObject({ topic: 'flights', partitions: [{ errorCode: 0, highWatermark: 3 }] })
  })

  test('waits until data arrives', async () => {
    const { harness, topicId } = await setUp()
    const fetched = harness.call(FetchApi, 18, request(topicId, { fetchOffset: 3 }))
    expect(harness.replicas.waiting.size).toBe(1)
    await harness.call(ProduceApi, 13, {
      acks: 1,
      timeoutMs: 1,
      topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf(['d']) }] }]
    })
    expect((await fetched).responses[0]!.partitions[0]!.records).toHaveLength(batchOf(['d']).length)
    expect(harness.goneTasks.size).toBe(0)
  })

  test('is canceled when the connection closes', async () => {
    const { harness, topicId } = await setUp()
    const fetched = harness.maybeCall(FetchApi, 18, request(topicId, { fetchOffset: 3 }))
    for (const task of harness.goneTasks) task()
    expect(await fetched).toBeUndefined()
    expect(harness.replicas.waiting.size).toBe(0)
  })

  test('fetch.max.bytes: the response size is capped at the limit', async () => {
    const { harness, topicId } = await setUp({ 'fetch.max.bytes': '2048' })
    await harness.call(FetchApi, 18, request(topicId, { minBytes: 5000, fetchOffset: 0, maxWaitMs: 0 }))
    expect(harness.replicas.fetches[0]).toMatchObject({ maxBytes: 2048, minBytes: 2048 })
  })

  test('returns the list of aborted transactions only for read_committed', async () => {
    const { harness, topicId } = await setUp()
    const committed = await harness.call(FetchApi, 18, request(topicId, { isolationLevel: 1 }))
    expect(committed.responses[0]!.partitions[0]!.abortedTransactions).toEqual([])
    const [producerId, firstOffset, lastOffset] = [ProducerId(70), Offset(1), Offset(2)]
    harness.replicas.aborted = [{ producerId, firstOffset, lastOffset, lastStableOffset: Offset(3) }]
    const reported = await harness.call(FetchApi, 18, request(topicId, { isolationLevel: 1 }))
    expect(reported.responses[0]!.partitions[0]!.abortedTransactions).toEqual([{ producerId, firstOffset }])
    expect(harness.replicas.fetches[0]!.readCommitted).toBe(true)
    const uncommitted = await harness.call(FetchApi, 18, request(topicId))
    expect(uncommitted.responses[0]!.partitions[0]!.abortedTransactions).toBeNull()
  })
})

describe('follower fetching (KIP-392)', () => {
  const brokers = [
    { id: 1, rack: 'a' },
    { id: 2, rack: 'b' },
    { id: 3, rack: 'b', fenced: true },
    { id: 4, rack: 'b', listeners: ['OTHER'] }
  ]
  /** Returns the brokers that are considered close to a consumer, or undefined if it reads only from leaders. */
  async function nearTo(rackId: string, config = {}, version = 18): Promise<number[] | undefined> {
    const harness = new Harness({ config, brokers })
    const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const topics = request(topicId).topics.map((wanted) => ({ ...wanted, topic: 'flights' }))
    await harness.call(FetchApi, version, request(topicId, { topics, rackId, maxWaitMs: 0 }))
    const { followerReads } = harness.replicas.fetches[0]!
    return followerReads && brokers.map(({ id }) => BrokerId(id)).filter((id) => followerReads.isNear(id))
  }
  const byRack = { 'broker.rack': 'a', 'replica.selector.class': rackAwareSelector }

  test("replica.selector.class: selects live, reachable brokers in the client's rack", async () => {
    expect(await nearTo('b', byRack)).toEqual([2])
    expect(await nearTo('b', byRack, 11)).toEqual([2])
    // Three cases: the client is in this broker's rack, it sent no rack, or its rack has no usable broker.
    for (const rackId of ['a', '', 'c']) expect(await nearTo(rackId, byRack)).toEqual([])
  })

  test.each([
    ['b/1', [2], [2, 3]],
    ['b/9', [], [2, 3]],
    ['b', [], [2, 3]],
    ['a/2', [4], undefined],
    ['a', [], undefined]
  ])(
    'a client in rack %s prefers the brokers %j, and falls back to %j if the leader is in another site',
    async (rackId, near, inSite) => {
      const inSites = ['a/1', 'b/1', 'b/2', 'a/2'].map((rack, index) => ({ id: index + 1, rack }))
      const harness = new Harness({ config: { ...byRack, 'broker.rack': 'a/1' }, brokers: inSites })
      const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
      await harness.call(FetchApi, 18, request(topicId, { rackId, maxWaitMs: 0 }))
      const { isNear, isInSite } = harness.replicas.fetches[0]!.followerReads!
      const ids = inSites.map(({ id }) => BrokerId(id))
      expect([ids.filter(isNear), isInSite && ids.filter(isInSite)]).toEqual([near, inSite])
    }
  )

  test('is used only if the client supports it and the broker is configured for it', async () => {
    expect(await nearTo('b')).toBeUndefined()
    const { harness } = await setUp(byRack)
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1000 }]
    const topics = [{ topic: 'flights', topicId: 'AAAAAAAAAAAAAAAAAAAAAA', partitions }]
    await harness.call(FetchApi, 10, request('', { topics }))
    expect(harness.replicas.fetches[0]!.followerReads).toBeUndefined()
  })

  test('returns the preferred read replica to the client', async () => {
    const { harness, topicId } = await setUp(byRack)
    harness.replicas.preferredReplica = BrokerId(2)
    const { responses } = await harness.call(FetchApi, 18, request(topicId, { rackId: 'b' }))
    expect(responses[0]!.partitions[0]!.preferredReadReplica).toBe(2)
  })
})

describe('errors', () => {
  test('a fetch that includes an unknown topic returns immediately with the data of the other topics', async () => {
    const { harness, topicId } = await setUp()
    const topics = [...request(topicId, { fetchOffset: 3 }).topics, ...request('zzzzzzzzzzzzzzzzzzzzzw').topics]
    const { responses } = await harness.call(FetchApi, 18, request(topicId, { topics }))
    expect(responses.map(({ partitions }) => partitions[0]!.errorCode)).toEqual([0, ErrorCode.UNKNOWN_TOPIC_ID])
    expect(harness.replicas.fetches[0]!.maxWaitMs).toBe(0)
  })

  test('after a leader change, the response has a leader hint, which includes the endpoint in v16 and later', async () => {
    const { harness, topicId } = await setUp()
    const leaderHint = { leaderId: BrokerId(2), leaderEpoch: LeaderEpoch(9) }
    harness.replicas.refusals.set(`${topicId}-0`, { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, leaderHint })
    for (const version of [13, 16]) {
      const { responses, nodeEndpoints } = await harness.call(FetchApi, version, request(topicId))
      expect(responses[0]!.partitions[0]).toMatchObject({
        errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
        currentLeader: { leaderId: 2, leaderEpoch: 9 }
      })
      expect(nodeEndpoints.map(({ nodeId }) => nodeId)).toEqual(version >= 16 ? [2] : [])
    }
  })

  test('a client that claims to be a replica is rejected (CVE-2018-1288)', async () => {
    const { harness, topicId } = await setUp()
    const asReplica = request(topicId, { replicaState: { replicaId: 2, replicaEpoch: 1 } })
    expect((await harness.call(FetchApi, 15, asReplica)).errorCode).toBe(ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
    expect((await harness.call(FetchApi, 14, request(topicId, { replicaId: 2 }))).errorCode).toBe(
      ErrorCode.CLUSTER_AUTHORIZATION_FAILED
    )
    const topics = [
      {
        topic: 'flights',
        topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
        partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }]
      }
    ]
    const old = await harness.call(FetchApi, 4, request(topicId, { topics, replicaId: 2 }))
    expect(old.responses[0]!.partitions[0]!.errorCode).toBe(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
    expect(harness.replicas.fetches).toHaveLength(0)
  })
})

describe('incremental sessions', () => {
  test('include only changes, in both requests and responses', async () => {
    const { harness, topicId } = await setUp()
    const partitions = [0, 1].map((partition) => ({ partition, fetchOffset: 0, partitionMaxBytes: 1000 }))
    const first = await harness.call(FetchApi, 18, request('', { sessionEpoch: 0, topics: [{ topicId, partitions }] }))
    expect(first.sessionId).toBeGreaterThan(0)
    expect(first.responses[0]!.partitions).toHaveLength(2)
    const next = request(topicId, { sessionId: first.sessionId, sessionEpoch: 1, fetchOffset: 3 })
    const second = harness.call(FetchApi, 18, next)
    harness.replicas.expireFetches()
    expect(await second).toMatchObject({ errorCode: 0, sessionId: first.sessionId, responses: [] })
    // Partition 0 returned data, so partition 1 is now read first.
    const entries = harness.replicas.fetches[1]!.entries.map(({ partition, fetchOffset }) => [partition, fetchOffset])
    expect(entries).toEqual([
      [1, 0],
      [0, 3]
    ])
  })

  test('an unknown session causes a top-level error', async () => {
    const { harness, topicId } = await setUp()
    const response = await harness.call(FetchApi, 18, request(topicId, { sessionId: 5, sessionEpoch: 3 }))
    expect(response).toMatchObject({ errorCode: ErrorCode.FETCH_SESSION_ID_NOT_FOUND, sessionId: 0, responses: [] })
  })
})
