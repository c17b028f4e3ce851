import { describe, expect, test } from '@jest/globals'
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { DescribeConfigsApi, type DescribeConfigsResult } from '@gregor/protocol/messages/describe-configs'
import { DescribeProducersApi } from '@gregor/protocol/messages/describe-producers'
import { DescribeTopicPartitionsApi } from '@gregor/protocol/messages/describe-topic-partitions'
import { ListConfigResourcesApi } from '@gregor/protocol/messages/list-config-resources'
import { CLUSTER_ID } from '../support/fake-cluster.ts'
import { Harness } from '../support/harness.ts'

describe('DescribeCluster', () => {
  const brokers = [{ id: 1 }, { id: 2, fenced: true }]

  test('returns the brokers, including fenced ones on request', async () => {
    const harness = new Harness({ brokers })
    const some = await harness.call(DescribeClusterApi, 2, { includeClusterAuthorizedOperations: true })
    expect(some).toMatchObject({
      errorCode: 0,
      clusterId: CLUSTER_ID,
      controllerId: 1,
      clusterAuthorizedOperations: 8096
    })
    expect(some.brokers).toEqual([{ brokerId: 1, host: 'host1', port: 9091, rack: null, isFenced: false }])
    const all = await harness.call(DescribeClusterApi, 2, {
      includeClusterAuthorizedOperations: false,
      includeFencedBrokers: true
    })
    expect(all.brokers.map(({ brokerId, isFenced }) => [brokerId, isFenced])).toEqual([
      [1, false],
      [2, true]
    ])
  })

  test('rejects a request for controller endpoints', async () => {
    const request = { includeClusterAuthorizedOperations: false, endpointType: 2 }
    const response = await new Harness({ brokers }).call(DescribeClusterApi, 1, request)
    expect(response).toMatchObject({ errorCode: ErrorCode.MISMATCHED_ENDPOINT_TYPE, brokers: [] })
    expect(response.errorMessage).toContain('--bootstrap-server')
  })
})

describe('DescribeConfigs', () => {
  async function ask(
    harness: Harness,
    resource: { type: number; name: string; keys?: string[] },
    options = {}
  ): Promise<DescribeConfigsResult> {
    const { type: resourceType, name: resourceName, keys = null } = resource
    const request = { resources: [{ resourceType, resourceName, configurationKeys: keys }], ...options }
    return (await harness.call(DescribeConfigsApi, 4, request)).results[0]!
  }

  test('describes another broker only if that broker is down, and returns only its dynamic configs', async () => {
    const harness = new Harness({ brokers: [{ id: 1 }, { id: 2 }, { id: 3, fenced: true }] })
    harness.cluster.setConfig(ConfigResourceType.broker, '3', 'gregor.drain', 'true')
    const down = await ask(harness, { type: 4, name: '3' })
    expect(down.configs.map(({ name, value, configSource }) => [name, value, configSource])).toEqual([
      ['gregor.drain', 'true', 2]
    ])
    expect(await ask(harness, { type: 4, name: '2' })).toMatchObject({
      errorCode: ErrorCode.INVALID_REQUEST,
      errorMessage: expect.stringContaining('Send the request to broker 2')
    })
  })

  test('returns a topic config with all its synonyms', async () => {
    const harness = new Harness({ config: { 'log.retention.hours': '2', 'log.retention.ms': '6000' } })
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    // An earlier version stored the value exactly as typed.
    harness.cluster.setConfig(ConfigResourceType.topic, 'flights', 'retention.ms', '5000 ')
    const resource = { type: 2, name: 'flights', keys: ['retention.ms', 'no.such.key'] }
    const { configs } = await ask(harness, resource, { includeSynonyms: true, includeDocumentation: true })
    expect(configs).toHaveLength(1)
    expect(configs[0]).toMatchObject({
      name: 'retention.ms',
      value: '5000',
      readOnly: false,
      configSource: 1,
      isSensitive: false,
      configType: 5,
      documentation: expect.stringMatching(/./)
    })
    expect(configs[0]!.synonyms).toEqual([
      { name: 'retention.ms', value: '5000', source: 1 },
      { name: 'log.retention.ms', value: '6000', source: 4 },
      { name: 'log.retention.hours', value: '2', source: 4 },
      { name: 'log.retention.hours', value: '168', source: 5 }
    ])
  })

  test('converts a broker config from hours or minutes to milliseconds, but does not report the broker config as the source (as in Kafka)', async () => {
    const harness = new Harness({ config: { 'log.retention.hours': '2' } })
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const resource = { type: 2, name: 'flights', keys: ['retention.ms'] }
    const { configs } = await ask(harness, resource, { includeSynonyms: true })
    expect(configs[0]).toMatchObject({ value: '7200000', configSource: 5, synonyms: [] })
  })

  test('describes a client metrics subscription', async () => {
    const harness = new Harness()
    harness.cluster.setConfig(ConfigResourceType.clientMetrics, 'm', 'interval.ms', '100')
    const { configs } = await ask(harness, { type: 16, name: 'm' }, { includeSynonyms: true })
    expect(
      configs.map(({ name, value, configSource, synonyms }) => [name, value, configSource, synonyms.length])
    ).toEqual([
      ['metrics', '', 5, 0],
      ['interval.ms', '100', 7, 1],
      ['match', '', 5, 0]
    ])
  })

  test("describes a group's configs, falling back to the broker's values", async () => {
    const harness = new Harness({ config: { 'group.consumer.heartbeat.interval.ms': '6000' } })
    harness.cluster.setConfig(ConfigResourceType.group, 'g', 'consumer.session.timeout.ms', '50000')
    const keys = ['consumer.session.timeout.ms', 'consumer.heartbeat.interval.ms']
    const { configs } = await ask(harness, { type: 32, name: 'g', keys }, { includeSynonyms: true })
    expect(configs).toMatchObject([
      { name: 'consumer.session.timeout.ms', value: '50000', configSource: 8, readOnly: false },
      {
        name: 'consumer.heartbeat.interval.ms',
        value: '6000',
        configSource: 4,
        synonyms: [{ name: 'group.consumer.heartbeat.interval.ms', value: '6000', source: 4 }, { source: 5 }]
      }
    ])
    expect((await ask(harness, { type: 32, name: '' })).errorCode).toBe(ErrorCode.INVALID_REQUEST)
  })

  test('returns all topic configs, and omits synonyms and documentation by default', async () => {
    const harness = new Harness()
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    const { configs } = await ask(harness, { type: 2, name: 'flights' })
    expect(configs.length).toBeGreaterThan(20)
    expect(configs.every(({ synonyms, documentation }) => synonyms.length === 0 && documentation === null)).toBe(true)
  })

  test("returns this broker's configs and marks the dynamic ones as changeable", async () => {
    const harness = new Harness({ config: { 'num.partitions': '6' } })
    const { configs } = await ask(harness, { type: 4, name: '1', keys: ['num.partitions', 'max.connections'] })
    const byName = new Map(configs.map((config) => [config.name, config]))
    expect(byName.get('max.connections')).toMatchObject({ value: '2147483647', readOnly: false, configSource: 5 })
    expect(byName.get('num.partitions')).toMatchObject({ value: '6', readOnly: true, configSource: 4 })
    expect(byName.size).toBe(2)
  })

  test('returns only the cluster-wide broker defaults that were set', async () => {
    const harness = new Harness()
    expect((await ask(harness, { type: 4, name: '' })).configs).toEqual([])
    harness.cluster.setConfig(ConfigResourceType.broker, '', 'max.connections', '50')
    const { configs } = await ask(harness, { type: 4, name: '' })
    expect(configs.map(({ name, value, configSource }) => [name, value, configSource])).toEqual([
      ['max.connections', '50', 3]
    ])
  })

  test.each([
    [2, 'absent', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION],
    [2, 'not/valid', ErrorCode.INVALID_TOPIC_EXCEPTION],
    [4, '2', ErrorCode.INVALID_REQUEST],
    [4, 'x', ErrorCode.INVALID_REQUEST],
    [16, '', ErrorCode.INVALID_REQUEST],
    [99, 'x', ErrorCode.INVALID_REQUEST]
  ])('rejects resource type %i with name %s', async (type, name, errorCode) => {
    const result = await ask(new Harness(), { type, name })
    expect(result).toMatchObject({ errorCode, resourceType: type, resourceName: name, configs: [] })
    expect(result.errorMessage).toBeTruthy()
  })
})

describe('ListConfigResources', () => {
  async function list(version: number, ...resourceTypes: number[]): Promise<unknown> {
    const harness = new Harness({ brokers: [{ id: 1 }, { id: 2, fenced: true }] })
    harness.cluster.addTopic({ name: 'flights', leaders: [1] })
    harness.cluster.setConfig(ConfigResourceType.clientMetrics, 'm', 'interval.ms', '100')
    harness.cluster.setConfig(ConfigResourceType.group, 'g', 'consumer.session.timeout.ms', '50000')
    const request = version === 0 ? {} : { resourceTypes }
    const { errorCode, configResources } = await harness.call(ListConfigResourcesApi, version, request)
    return errorCode || configResources.map((resource) => `${resource.resourceType} ${resource.resourceName}`)
  }

  test('lists the resources that have configs, optionally filtered by type', async () => {
    expect(await list(1)).toEqual(['2 flights', '4 1', '8 1', '16 m', '32 g'])
    expect(await list(1, 16, 2)).toEqual(['2 flights', '16 m'])
    expect(await list(0)).toEqual(['16 m'])
    expect(await list(1, 99)).toBe(ErrorCode.UNSUPPORTED_VERSION)
  })
})

describe('DescribeTopicPartitions', () => {
  function setUp(): Harness {
    const harness = new Harness()
    harness.cluster.addTopic({ name: 'b', leaders: [1, 2, 3] })
    harness.cluster.addTopic({ name: 'a', leaders: [1, 2], isr: [1], elr: [2] })
    return harness
  }

  test('returns all topics sorted by name, with eligible leader replicas', async () => {
    const { topics, nextCursor } = await setUp().call(DescribeTopicPartitionsApi, 0, { topics: [] })
    expect(topics.map(({ name, partitions }) => [name, partitions.length])).toEqual([
      ['a', 2],
      ['b', 3]
    ])
    expect(topics[0]!.partitions[0]).toMatchObject({
      leaderId: 1,
      isrNodes: [1],
      eligibleLeaderReplicas: [2],
      lastKnownElr: []
    })
    expect(nextCursor).toBeNull()
  })

  test("max.request.partition.size.limit: caps the number of partitions per response, regardless of the client's limit", async () => {
    const harness = new Harness({ config: { 'max.request.partition.size.limit': '2' } })
    harness.cluster.addTopic({ name: 'a', leaders: [1, 1, 1] })
    const request = { topics: [], responsePartitionLimit: 100 }
    const { topics, nextCursor } = await harness.call(DescribeTopicPartitionsApi, 0, request)
    expect([topics[0]!.partitions.length, nextCursor]).toEqual([2, { topicName: 'a', partitionIndex: 2 }])
  })

  test('pages through partitions with the cursor', async () => {
    const harness = setUp()
    const pages: [string | null, number[]][][] = []
    let cursor: { topicName: string; partitionIndex: number } | null = null
    do {
      const page: Awaited<ReturnType<typeof next>> = await next()
      pages.push(
        page.topics.map(({ name, partitions }) => [name, partitions.map(({ partitionIndex }) => partitionIndex)])
      )
      cursor = page.nextCursor
    } while (cursor !== null)
    expect(pages).toEqual([[['a', [0, 1]]], [['b', [0, 1]]], [['b', [2]]]])

    function next() {
      return harness.call(DescribeTopicPartitionsApi, 0, { topics: [], responsePartitionLimit: 2, cursor })
    }
  })

  test('handles unknown topic names and a cursor that points to a deleted topic', async () => {
    const request = {
      topics: ['zz', 'b', 'no/name'].map((name) => ({ name })),
      cursor: { topicName: 'aa', partitionIndex: 1 }
    }
    const { topics } = await setUp().call(DescribeTopicPartitionsApi, 0, request)
    expect(topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([
      ['b', 0],
      ['no/name', ErrorCode.INVALID_TOPIC_EXCEPTION],
      ['zz', ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]
    ])
  })

  test('returns an error for each topic if the cursor is invalid', async () => {
    const request = { topics: [{ name: 'a' }], cursor: { topicName: 'a', partitionIndex: -1 } }
    const { topics, nextCursor } = await setUp().call(DescribeTopicPartitionsApi, 0, request)
    expect(topics).toMatchObject([{ name: 'a', errorCode: ErrorCode.INVALID_REQUEST, partitions: [] }])
    expect(nextCursor).toBeNull()
  })
})

test('DescribeProducers returns the producers of a partition', async () => {
  const harness = new Harness()
  harness.cluster.addTopic({ name: 'flights', leaders: [1] })
  const { topics } = await harness.call(DescribeProducersApi, 0, {
    topics: [{ name: 'flights', partitionIndexes: [0, 8] }]
  })
  expect(topics[0]!.partitions).toEqual([
    {
      partitionIndex: 0,
      errorCode: 0,
      errorMessage: null,
      activeProducers: [
        {
          producerId: 4000,
          producerEpoch: 0,
          lastSequence: 41,
          lastTimestamp: 1_700_000_000_000,
          coordinatorEpoch: -1,
          currentTxnStartOffset: -1
        }
      ]
    },
    {
      partitionIndex: 8,
      errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      errorMessage: expect.any(String),
      activeProducers: []
    }
  ])
})
