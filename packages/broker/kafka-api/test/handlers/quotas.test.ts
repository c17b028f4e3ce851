import { describe, expect, test } from '@jest/globals'
import { kinds, type QuotaKey } from '@gregor/metadata'
import { ApiKey, encodeRequest, ErrorCode } from '@gregor/protocol'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { type ComponentData, DescribeClientQuotasApi } from '@gregor/protocol/messages/describe-client-quotas'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { ProduceApi, type ProduceRequestInput } from '@gregor/protocol/messages/produce'
import { Harness } from '../support/harness.ts'
import { batchOf } from '../support/records.ts'

type Names = Readonly<Record<string, string | null>>

/** Creates a broker with a quota. The client connects as ANONYMOUS with the client id `test`. */
function brokerWith(names: Names, key: QuotaKey, limit: number, config: Readonly<Record<string, string>> = {}) {
  const harness = new Harness({ config })
  const topicId = harness.cluster.addTopic({ name: 'flights', leaders: [1] })
  harness.cluster.replay([kinds.quotas.record(new Map(Object.entries(names)), key, limit)])
  return { harness, topicId }
}

const nameOf = (code: number): string | undefined => Object.entries(ErrorCode).find(([, known]) => known === code)?.[0]

describe('DescribeClientQuotas', () => {
  const harness = new Harness()
  const alice: Names = { user: 'alice' }
  const aliceAnywhere: Names = { user: 'alice', 'client-id': null }
  const anybody: Names = { user: null }
  const client: Names = { 'client-id': 'app' }
  const address: Names = { ip: '10.0.0.1' }
  for (const names of [alice, aliceAnywhere, anybody, client, address]) {
    harness.cluster.replay([kinds.quotas.record(new Map(Object.entries(names)), 'request_percentage', 50)])
  }
  const exact = (entityType: string, match: string): ComponentData => ({ entityType, matchType: 0, match })
  const byDefault = (entityType: string): ComponentData => ({ entityType, matchType: 1, match: null })
  const any = (entityType: string): ComponentData => ({ entityType, matchType: 2, match: null })

  test.each<[string, readonly ComponentData[], boolean, readonly Names[]]>([
    ['all entities', [], false, [alice, aliceAnywhere, anybody, client, address]],
    ['nothing if a strict filter has no components', [], true, []],
    ['all user quotas', [any('user')], false, [alice, aliceAnywhere, anybody]],
    ['user-only quotas', [any('user')], true, [alice, anybody]],
    ["one user's quotas", [exact('user', 'alice')], false, [alice, aliceAnywhere]],
    ['the default quotas', [byDefault('user')], false, [anybody]],
    ["one user's quotas for all client ids", [exact('user', 'alice'), any('client-id')], true, [aliceAnywhere]],
    ['IP quotas', [any('ip')], true, [address]]
  ])('finds %s', async (_, components, strict, expected) => {
    const { entries } = await harness.call(DescribeClientQuotasApi, 1, { components, strict })
    const found = entries!.map(({ entity }) => Object.fromEntries(entity.map((it) => [it.entityType, it.entityName])))
    expect(found).toEqual(expected)
    for (const { values } of entries!) expect(values).toEqual([{ key: 'request_percentage', value: 50 }])
  })

  // The errors are the same as Apache Kafka's.
  test.each<[string, readonly ComponentData[], string, string]>([
    ['an unknown entity type', [any('shoe')], 'UNSUPPORTED_VERSION', 'Unsupported entity type shoe'],
    ['an empty entity type', [any('')], 'INVALID_REQUEST', 'Invalid empty entity type.'],
    ['an unknown match type', [{ ...any('user'), matchType: 9 }], 'INVALID_REQUEST', 'Unknown match type 9'],
    ['an exact match without a name', [{ ...any('user'), matchType: 0 }], 'INVALID_REQUEST', 'MATCH_TYPE_EXACT'],
    [
      'an any-name match that specifies a name',
      [{ ...exact('user', 'a'), matchType: 2 }],
      'INVALID_REQUEST',
      'MATCH_TYPE_SPECIFIED'
    ],
    [
      'a default match that specifies a name',
      [{ ...exact('user', 'a'), matchType: 1 }],
      'INVALID_REQUEST',
      'MATCH_TYPE_DEFAULT'
    ],
    ['a duplicate entity type', [any('user'), any('user')], 'INVALID_REQUEST', 'cannot appear more than once'],
    ['a filter that combines users and addresses', [any('user'), any('ip')], 'INVALID_REQUEST', 'IP filter component']
  ])('rejects %s', async (_, components, error, message) => {
    const response = await harness.call(DescribeClientQuotasApi, 1, { components, strict: false })
    expect([nameOf(response.errorCode), response.entries]).toEqual([error, null])
    expect(response.errorMessage).toContain(message)
  })
})

test('quota changes are forwarded to the controller', async () => {
  const harness = new Harness()
  const entity = [{ entityType: 'user', entityName: 'a' }]
  const response = { throttleTimeMs: 0, entries: [{ errorCode: 0, errorMessage: null, entity }] }
  harness.controller.answers.set(ApiKey.AlterClientQuotas, response)
  const request = { entries: [{ entity, ops: [] }], validateOnly: false }
  expect(await harness.call(AlterClientQuotasApi, 1, request)).toEqual(response)
  harness.controller.reachable = false
  expect((await harness.call(AlterClientQuotasApi, 1, request)).entries).toMatchObject([
    { errorCode: ErrorCode.REQUEST_TIMED_OUT, entity }
  ])
})

describe('a producer over its quota', () => {
  const produceTo = (topicId: string, acks = 1): ProduceRequestInput => ({
    acks,
    timeoutMs: 1000,
    topicData: [{ topicId, partitionData: [{ index: 0, records: batchOf(['a'.repeat(1000)]) }] }]
  })
  const bytesOf = (message: ProduceRequestInput): number =>
    Buffer.concat(encodeRequest(ProduceApi, { correlationId: 77, clientId: 'test', version: 13, message })).length - 4

  test('gets a response with the throttle time, and its connection is paused', async () => {
    const { harness, topicId } = brokerWith({ user: 'ANONYMOUS' }, 'producer_byte_rate', 100)
    const request = produceTo(topicId)
    expect((await harness.call(ProduceApi, 13, request)).throttleTimeMs).toBe(bytesOf(request) * 10 - 10_000)
    const { throttleTimeMs, responses } = await harness.call(ProduceApi, 13, request)
    expect(throttleTimeMs).toBe(bytesOf(request) * 20 - 10_000)
    expect(responses[0]!.partitionResponses[0]).toMatchObject({ errorCode: 0, baseOffset: 1 })
    expect(harness.pauses).toEqual([bytesOf(request) * 10 - 10_000, throttleTimeMs])
  })

  test('is also paused after a request that gets no response (acks=0)', async () => {
    const { harness, topicId } = brokerWith({ 'client-id': 'test' }, 'producer_byte_rate', 1)
    const request = produceTo(topicId, 0)
    expect(await harness.maybeCall(ProduceApi, 13, request)).toBeUndefined()
    expect(harness.pauses).toEqual([bytesOf(request) * 1000 - 10_000])
  })

  test("quota.window.num, quota.window.size.seconds: a producer's burst allowance is the total quota of all windows except one", async () => {
    const config = { 'quota.window.num': '3', 'quota.window.size.seconds': '2' }
    const { harness, topicId } = brokerWith({ user: null }, 'producer_byte_rate', 100, config)
    const request = produceTo(topicId)
    expect((await harness.call(ProduceApi, 13, request)).throttleTimeMs).toBe(bytesOf(request) * 10 - 4000)
  })

  test('is not throttled once the quota is removed, or if the quota belongs to another client', async () => {
    const { harness, topicId } = brokerWith({ user: 'alice' }, 'producer_byte_rate', 1)
    expect((await harness.call(ProduceApi, 13, produceTo(topicId))).throttleTimeMs).toBe(0)
    const everybody = new Map([['user', null]])
    harness.cluster.replay([kinds.quotas.record(everybody, 'producer_byte_rate', 1)])
    expect((await harness.call(ProduceApi, 13, produceTo(topicId))).throttleTimeMs).toBeGreaterThan(0)
    harness.cluster.replay([kinds.quotas.record(everybody, 'producer_byte_rate', undefined)])
    expect((await harness.call(ProduceApi, 13, produceTo(topicId))).throttleTimeMs).toBe(0)
  })
})

describe('a consumer over its quota', () => {
  const batch = batchOf(['a'.repeat(1000)])
  /** The quota allows one batch per second. */
  async function consumer(limit = batch.length, records = batch) {
    const { harness, topicId } = brokerWith({ 'client-id': null }, 'consumer_byte_rate', limit)
    const topicData = [{ topicId, partitionData: [{ index: 0, records }] }]
    await harness.call(ProduceApi, 13, { acks: 1, timeoutMs: 1, topicData })
    const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1_000_000 }]
    const fetch = async (sessionId = 0, sessionEpoch = -1) => {
      const topics = sessionEpoch > 0 ? [] : [{ topicId, partitions }]
      const request = { maxWaitMs: 0, minBytes: 1, maxBytes: 1_000_000, sessionId, sessionEpoch, topics }
      const { responses, ...response } = await harness.call(FetchApi, 18, request)
      return { ...response, bytes: responses[0]?.partitions[0]?.records?.length ?? 0 }
    }
    return { harness, fetch }
  }

  test('gets no records until the throttle time has passed, and then catches up', async () => {
    const { harness, fetch } = await consumer()
    const first = await fetch(0, 0)
    expect(first).toMatchObject({ throttleTimeMs: 0, bytes: batch.length })
    for (let more = 0; more < 9; more++) expect(await fetch()).toMatchObject({ throttleTimeMs: 0, bytes: batch.length })
    const { sessionId } = first
    expect(await fetch(sessionId, 1)).toMatchObject({ throttleTimeMs: 1000, bytes: 0, sessionId, errorCode: 0 })
    expect(await fetch(0, 0)).toMatchObject({ throttleTimeMs: 1000, bytes: 0, sessionId: 0, errorCode: 0 })
    expect(harness.pauses).toEqual([1000, 1000])
    harness.time.advance(11_000)
    expect(await fetch(sessionId, 2)).toMatchObject({ throttleTimeMs: 0, bytes: batch.length, sessionId })
  })

  test('has its fetch size capped at the burst allowance', async () => {
    const { harness, fetch } = await consumer()
    await fetch()
    expect(harness.replicas.fetches.at(-1)!.maxBytes).toBe(10 * batch.length)
  })

  test('eventually gets a batch even if the batch exceeds the burst allowance', async () => {
    const { harness, fetch } = await consumer(1)
    expect(await fetch()).toMatchObject({ throttleTimeMs: 0, bytes: batch.length })
    const { throttleTimeMs, bytes } = await fetch()
    expect([throttleTimeMs, bytes]).toEqual([batch.length * 1000, 0])
    harness.time.advance(throttleTimeMs)
    expect(await fetch()).toMatchObject({ throttleTimeMs: 0, bytes: batch.length })
  })

  test('never gets a throttle time that overflows the response field', async () => {
    const { fetch } = await consumer(1, batchOf(['a'.repeat(3_000_000)]))
    await fetch()
    expect((await fetch()).throttleTimeMs).toBe(2 ** 31 - 1)
  })
})

test('a client that exceeds its request time quota is throttled for at most a second', async () => {
  const { harness } = brokerWith({ user: null }, 'request_percentage', 1)
  const { groups } = harness
  const heartbeat = groups.heartbeat.bind(groups)
  groups.heartbeat = (...given) => {
    harness.time.advance(150)
    return heartbeat(...given)
  }
  const request = { groupId: 'g', generationId: 1, memberId: 'm' }
  // 150 ms out of 10 s is 1.5%.
  expect((await harness.call(HeartbeatApi, 4, request)).throttleTimeMs).toBe(1000)
  expect(harness.pauses).toEqual([1000])
  harness.time.advance(11_000)
  expect((await harness.call(HeartbeatApi, 0, request)).throttleTimeMs).toBe(0)
  expect(harness.pauses).toEqual([1000, 1000])
})
