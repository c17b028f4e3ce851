// Checks every API in the broker's table, so that a new API cannot escape the memory budget.
import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { ELEMENT_COST, encodeRequest } from '@gregor/protocol'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { apiSchemas } from '../../../../shared/protocol/src/generator/schemas.ts'
import type { Field } from '../../../../shared/protocol/src/schema/schema.ts'
import { createBrokerMemory, planMemory } from '../../src/memory/broker-memory.ts'
import { ConnectionMemory } from '../../src/memory/connection-memory.ts'
import type { ServedApi } from '../../src/requests/api-registry.ts'
import { isDescribing, REPEATS_MAX } from '../../src/requests/describing-apis.ts'
import { brokerConnection } from '../../src/requests/request-context.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'
import { type Message, sampleMessage } from '../support/sample-message.ts'

const mebibyte = 1024 * 1024
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve))

const apis = Array.from(new Harness().registry, ({ api }) => {
  const { request, response } = apiSchemas.find(({ key }) => key === api.key)!
  return { name: api.name, api, version: api.versions.max, request, response }
})
type Row = (typeof apis)[number]

const sampleOf = (fields: readonly Field[], version: number): Message => sampleMessage(fields, version, ZERO_TOPIC_ID)

/** Returns one copy of the value for each list in it, at any depth. In that copy, the list has `count` elements. */
function withLongList(value: unknown, count: number): unknown[] {
  if (Array.isArray(value)) {
    const [element] = value as unknown[]
    return [Array.from({ length: count }, () => element), ...withLongList(element, count).map((inner) => [inner])]
  }
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return []
  return Object.entries(value).flatMap(([key, field]) =>
    withLongList(field, count).map((long) => ({ ...value, [key]: long }))
  )
}

/** The number of lists that are nested in each other. */
const depthOf = (fields: readonly Field[]): number =>
  Math.max(
    0,
    ...fields.map(({ type }) => {
      if (type.kind === 'array') return 1 + (typeof type.element === 'string' ? 0 : depthOf(type.element.fields))
      return type.kind === 'struct' ? depthOf(type.struct.fields) : 0
    })
  )

function setUp(plan: Partial<ReturnType<typeof planMemory>> = {}) {
  const harness = new Harness({ time: realTime })
  const pools = createBrokerMemory({ ...planMemory(512 * mebibyte), ...plan })
  /** Serves a request on a new connection, and resolves with the size of the response. */
  const send = async ({ api, version }: { api: ServedApi['api']; version: number }, message: unknown) => {
    const frame = Buffer.concat(encodeRequest(api, { correlationId: 1, clientId: 'test', version, message }))
    const memory = new ConnectionMemory(pools)
    const call = harness.dispatcher.prepare(frame.subarray(4), {
      connection: brokerConnection,
      memory,
      onGone: () => () => {}
    })
    const response = await call.run()
    call.leaving?.()
    memory.releaseSmall()
    return Buffer.concat(response ?? []).length
  }
  return { harness, pools, send }
}

const withLists = apis.filter(({ request }) => depthOf(request) > 0)
const longRequests = ({ request, version }: Row, count: number) => withLongList(sampleOf(request, version), count)

describe.each(withLists)('$name', (row) => {
  test('closes the connection if any list needs more memory than there is', async () => {
    const { send } = setUp({ lists: 500 * ELEMENT_COST })
    const requests = longRequests(row, 501)
    expect(requests).not.toEqual([])
    for (const request of requests) await expect(send(row, request)).rejects.toThrow('lists need more than')
  })

  test('waits for memory for a long list, and releases it with the response', async () => {
    const { harness, pools, send } = setUp()
    harness.replaceHandlers(() => sampleOf(row.response, row.version))
    const pool = row.name === 'Produce' ? pools.batches : pools.lists
    pool.take(pool.bytesMax)
    const response = send(row, longRequests(row, 1000)[0])
    await turn()
    expect(pool.waiting).toBe(1)
    pool.release(pool.bytesMax)
    expect(pool.usedBytes).toBeGreaterThanOrEqual(1000 * ELEMENT_COST)
    await response
    expect(pool.usedBytes).toBe(0)
  })

  test('does not wait behind long lists if its own are short', async () => {
    const { harness, pools, send } = setUp()
    harness.replaceHandlers(() => sampleOf(row.response, row.version))
    pools.lists.take(pools.lists.bytesMax)
    await send(row, longRequests(row, 20)[0])
    expect([pools.lists.waitCount, pools.small.usedBytes, pools.batches.usedBytes]).toEqual([0, 0, 0])
  })
})

/** In these APIs, a repeated element cannot multiply a large result. */
const notMultiplying = new Set([
  // The response has a small result for each partition in the request.
  'Produce',
  'ListOffsets',
  'OffsetCommit',
  'DeleteRecords',
  'OffsetForLeaderEpoch',
  'AddPartitionsToTxn',
  'WriteTxnMarkers',
  'TxnOffsetCommit',
  'AlterReplicaLogDirs',
  'ElectLeaders',
  'AlterPartitionReassignments',
  'ListPartitionReassignments',
  'OffsetDelete',
  'AlterClientQuotas',
  'ShareAcknowledge',
  'AlterShareGroupOffsets',
  'DescribeQuorum',
  // The request's byte limit applies to all partitions together.
  'Fetch',
  'ShareFetch',
  // The list is a filter, or is treated as a set.
  'Metadata',
  'DescribeLogDirs',
  'DescribeDelegationToken',
  'DescribeClientQuotas',
  'DescribeUserScramCredentials',
  'DescribeTopicPartitions',
  // A repeated name is an error.
  'CreateTopics',
  // The response describes one member, whatever the lists contain.
  'ConsumerGroupHeartbeat',
  'ShareGroupHeartbeat',
  'StreamsGroupHeartbeat'
])

test.each(withLists.filter(({ name, response }) => depthOf(response) > 1 && !notMultiplying.has(name)))(
  '$name rejects a request that repeats a name too often',
  async (row) => {
    const { harness, send } = setUp()
    let served = 0
    harness.replaceHandlers(() => (served++, sampleOf(row.response, row.version)))
    const repeating = (count: number): unknown => {
      const request = longRequests(row, count)[0] as { resources?: object[] }
      // Only a resource without a list of keys gets all of its configs.
      const resources = request.resources?.map((resource) => ({ ...resource, configurationKeys: null }))
      return { ...request, resources }
    }
    await send(row, repeating(REPEATS_MAX))
    await send(row, repeating(REPEATS_MAX + 1))
    expect([served, harness.logger.lines]).toEqual([1, [expect.stringContaining(`more than ${REPEATS_MAX} times`)]])
  }
)

describe.each(apis.filter(({ name }) => isDescribing(name)))('a large $name response', (row) => {
  const request = sampleOf(row.request, row.version)
  const large = () => withLongList(sampleOf(row.response, row.version), 35_000)[0]

  test('is built again once unread responses no longer fill the memory', async () => {
    const { harness, pools, send } = setUp()
    let served = 0
    harness.replaceHandlers(() => (served++, large()))
    pools.answers.take(pools.answers.bytesMax)
    const response = send(row, request)
    await turn()
    expect([served, pools.answers.waiting]).toEqual([1, 1])
    pools.answers.release(pools.answers.bytesMax)
    expect([await response, served]).toEqual([pools.answers.usedBytes, 2])
  })

  test('becomes an error if it can never fit', async () => {
    const { harness, send } = setUp({ answers: 50_000 })
    harness.replaceHandlers(large)
    expect(await send(row, request)).toBeLessThan(1000)
    expect(harness.logger.lines).toEqual([expect.stringContaining('The response is too large')])
  })
})

test('Metadata returns a repeated topic once, and DescribeGroups returns each repetition, as in Kafka', async () => {
  const { harness } = setUp()
  harness.cluster.addTopic({ name: 'flights', leaders: [1] })
  const names = ['flights', 'none', ...Array<string>(5000).fill('flights'), 'none']
  const request = { topics: names.map((name) => ({ name, topicId: ZERO_TOPIC_ID })), allowAutoTopicCreation: false }
  expect((await harness.call(MetadataApi, 9, request)).topics.map(({ name }) => name)).toEqual(['flights', 'none'])
  const { groups } = await harness.call(DescribeGroupsApi, 5, { groups: ['a', 'b', 'a'] })
  expect(groups.map(({ groupId }) => groupId)).toEqual(['a', 'b', 'a'])
})

test('a long name counts once for each element of the list that follows it', async () => {
  const partitions = Array.from({ length: 3000 }, (_, partitionIndex) => ({ partitionIndex, timestamp: -1 }))
  const request = { replicaId: -1, topics: [{ name: 'x'.repeat(30_000), partitions }] }
  await expect(setUp().send({ api: ListOffsetsApi, version: 7 }, request)).rejects.toThrow('lists need more than')
})

test('requests for 10,000 topics are served with the least memory that a broker can have', async () => {
  const { send } = setUp(planMemory(192 * mebibyte))
  const names = Array.from({ length: 10_000 }, (_, number) => `orders.europe.customer-${number}`)
  const metadata = { topics: names.map((name) => ({ name })), allowAutoTopicCreation: false }
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }]
  const fetch = { maxWaitMs: 0, minBytes: 1, topics: names.map((topic) => ({ topic, partitions })) }
  expect(await send({ api: MetadataApi, version: 9 }, metadata)).toBeGreaterThan(300_000)
  expect(await send({ api: FetchApi, version: 12 }, fetch)).toBeGreaterThan(300_000)
})
