import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { FetchApi } from '@gregor/protocol/messages/fetch'
import { HeartbeatApi } from '@gregor/protocol/messages/heartbeat'
import { ListOffsetsApi } from '@gregor/protocol/messages/list-offsets'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { ProduceApi } from '@gregor/protocol/messages/produce'
import { kafkaClient } from '../../../../test/support/clients/kafka.ts'
import { type RawClient, rawClient } from '../../../../test/support/clients/raw-client.ts'
import { createCluster, type TestCluster } from '../src/index.ts'

let cluster: TestCluster
let client: RawClient

beforeAll(async () => {
  cluster = await createCluster()
})
beforeEach(async () => {
  await cluster.clear()
  await cluster.createTopic('orders', { partitions: 2 })
  await cluster.createTopic('payments')
  client = await rawClient(cluster.broker(1).port)
})
afterEach(() => {
  client.close()
  expect(cluster.pendingFaults).toEqual([])
})
afterAll(() => cluster.stop())

/** Writes a record to each partition and returns the error codes by partition. */
async function produce(): Promise<Record<string, number>> {
  const records = buildRecordBatch({ records: [{ key: null, value: Buffer.from('x'), headers: [], timestamp: 1 }] })
  const topicData = [
    { name: 'orders', topicId: ZERO_TOPIC_ID, partitionData: [0, 1].map((index) => ({ index, records })) },
    { name: 'payments', topicId: ZERO_TOPIC_ID, partitionData: [{ index: 0, records }] }
  ]
  const { responses } = await client.request(ProduceApi, 12, { acks: -1, timeoutMs: 1000, topicData })
  return Object.fromEntries(
    responses.flatMap(({ name, partitionResponses }) =>
      partitionResponses.map(({ index, errorCode }) => [`${name}-${index}`, errorCode])
    )
  )
}

/** Returns the number of records in each partition. */
async function ends(): Promise<Record<string, number>> {
  const latest = { currentLeaderEpoch: -1, timestamp: -1 }
  const topics = [
    { name: 'orders', partitions: [0, 1].map((partitionIndex) => ({ partitionIndex, ...latest })) },
    { name: 'payments', partitions: [{ partitionIndex: 0, ...latest }] }
  ]
  const response = await client.request(ListOffsetsApi, 7, {
    replicaId: -1,
    isolationLevel: 0,
    timeoutMs: 1000,
    topics
  })
  return Object.fromEntries(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex, offset }) => [`${name}-${partitionIndex}`, offset])
    )
  )
}

const fetch = (waitMs = 0) =>
  client.request(FetchApi, 12, {
    maxWaitMs: waitMs,
    minBytes: 1,
    topics: ['orders', 'payments'].map((topic) => ({
      topic,
      topicId: ZERO_TOPIC_ID,
      partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 << 20 }]
    }))
  })

describe('failNext', () => {
  test('makes all partitions of one request fail', async () => {
    const fault = cluster.failNext('Produce', { error: 'NOT_ENOUGH_REPLICAS' })
    const code = ErrorCode.NOT_ENOUGH_REPLICAS
    expect(await produce()).toEqual({ 'orders-0': code, 'orders-1': code, 'payments-0': code })
    expect(fault).toMatchObject({ struck: 1, left: 0 })
    expect(await ends()).toEqual({ 'orders-0': 0, 'orders-1': 0, 'payments-0': 0 })
    expect(await produce()).toEqual({ 'orders-0': 0, 'orders-1': 0, 'payments-0': 0 })
  })

  test('makes one partition fail without affecting the others', async () => {
    cluster.failNext('Produce', { topic: 'orders', partition: 1, error: 'NOT_LEADER_OR_FOLLOWER' })
    const code = ErrorCode.NOT_LEADER_OR_FOLLOWER
    expect(await produce()).toEqual({ 'orders-0': 0, 'orders-1': code, 'payments-0': 0 })
    expect(await ends()).toEqual({ 'orders-0': 1, 'orders-1': 0, 'payments-0': 1 })
  })

  test('applies several faults to different parts of one request', async () => {
    cluster.failNext('Produce', { topic: 'orders', partition: 0, error: 'KAFKA_STORAGE_ERROR' })
    cluster.failNext('Produce', { topic: 'payments', error: 'TOPIC_AUTHORIZATION_FAILED' })
    expect(await produce()).toEqual({
      'orders-0': ErrorCode.KAFKA_STORAGE_ERROR,
      'orders-1': 0,
      'payments-0': ErrorCode.TOPIC_AUTHORIZATION_FAILED
    })
  })

  test('fires as many times as requested', async () => {
    cluster.failNext('Heartbeat', { error: 'REBALANCE_IN_PROGRESS', times: 2 })
    const heartbeat = { groupId: 'nobody', generationId: 1, memberId: 'me' }
    const codes = []
    for (let count = 0; count < 3; count++) codes.push((await client.request(HeartbeatApi, 4, heartbeat)).errorCode)
    expect(codes).toEqual([
      ErrorCode.REBALANCE_IN_PROGRESS,
      ErrorCode.REBALANCE_IN_PROGRESS,
      ErrorCode.COORDINATOR_NOT_AVAILABLE
    ])
  })

  test('applies to topics that are listed only in the response', async () => {
    await produce()
    cluster.failNext('Fetch', { topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER' })
    const { errorCode, responses } = await fetch()
    expect(errorCode).toBe(0)
    expect(Object.fromEntries(responses.map(({ topic, partitions }) => [topic, partitions[0]!.errorCode]))).toEqual({
      orders: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      payments: 0
    })

    cluster.failNext('Metadata', { topic: 'orders', error: 'LEADER_NOT_AVAILABLE' })
    const metadata = await client.request(MetadataApi, 12, { topics: null })
    expect(metadata.brokers.length).toBe(1)
    expect(Object.fromEntries(metadata.topics.map(({ name, errorCode }) => [name, errorCode]))).toEqual({
      orders: ErrorCode.LEADER_NOT_AVAILABLE,
      payments: 0
    })
  })

  test('stays pending until a request matches or the fault is cancelled', async () => {
    const fault = cluster.failNext('Produce', { clientId: 'somebody else', error: 'NOT_CONTROLLER' })
    expect(await produce()).toEqual({ 'orders-0': 0, 'orders-1': 0, 'payments-0': 0 })
    expect(cluster.pendingFaults).toEqual([fault])
    fault.cancel()
  })

  test('does not cause a retrying client to lose or duplicate records', async () => {
    const kafka = kafkaClient(cluster.bootstrapServers)
    const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 })
    await producer.connect()
    cluster.failNext('Produce', { topic: 'payments', error: 'NOT_LEADER_OR_FOLLOWER' })
    cluster.disconnectNext('Produce', { topic: 'payments', served: true })
    await producer.send({ topic: 'payments', messages: [{ value: 'once' }] })
    await producer.disconnect()
    expect((await ends())['payments-0']).toBe(1)
  })
})

test('delayNext delays the response', async () => {
  cluster.delayNext('Metadata', { delayMs: 200 })
  const start = performance.now()
  await client.request(MetadataApi, 12, { topics: null })
  expect(performance.now() - start).toBeGreaterThan(195)
})

test('disconnectNext can close the connection either before or after the request takes effect', async () => {
  cluster.disconnectNext('Produce')
  await expect(produce()).rejects.toThrow('closed')
  client = await rawClient(cluster.broker(1).port)
  expect((await ends())['payments-0']).toBe(0)
  cluster.disconnectNext('Produce', { served: true })
  await expect(produce()).rejects.toThrow('closed')
  client = await rawClient(cluster.broker(1).port)
  expect((await ends())['payments-0']).toBe(1)
})
