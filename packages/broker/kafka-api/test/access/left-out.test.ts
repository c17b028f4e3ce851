// Tests that a response omits any information that the client is not authorized to see.
import { describe, expect, test } from '@jest/globals'
import { ZERO_TOPIC_ID } from '@gregor/base'
import { encodeVersioned, ErrorCode } from '@gregor/protocol'
import { AddPartitionsToTxnApi } from '@gregor/protocol/messages/add-partitions-to-txn'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { encodeConsumerProtocolSubscription } from '@gregor/protocol/messages/consumer-protocol-subscription'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DescribeClusterApi } from '@gregor/protocol/messages/describe-cluster'
import { DescribeGroupsApi } from '@gregor/protocol/messages/describe-groups'
import { DescribeLogDirsApi } from '@gregor/protocol/messages/describe-log-dirs'
import { DescribeTopicPartitionsApi } from '@gregor/protocol/messages/describe-topic-partitions'
import { DescribeTransactionsApi } from '@gregor/protocol/messages/describe-transactions'
import { InitProducerIdApi } from '@gregor/protocol/messages/init-producer-id'
import { JoinGroupApi } from '@gregor/protocol/messages/join-group'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { ListTransactionsApi } from '@gregor/protocol/messages/list-transactions'
import { MetadataApi } from '@gregor/protocol/messages/metadata'
import { OffsetCommitApi } from '@gregor/protocol/messages/offset-commit'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import { cluster, group, type Permission, topic, transactionalId } from '../../src/access/permissions.ts'
import { aclFor, allow, authorizer } from '../support/acls.ts'
import { Harness } from '../support/harness.ts'
import { realTime } from '../support/real-time.ts'

/** Creates two topics, and grants the permissions only on "orders". */
async function withOrders(...permissions: readonly Permission[]): Promise<Harness> {
  const harness = new Harness({ time: realTime, config: { 'authorizer.class.name': authorizer } })
  for (const name of ['orders', 'salaries', '__consumer_offsets', '__transaction_state']) {
    harness.cluster.addTopic({ name, leaders: [1] })
  }
  await new Promise(setImmediate)
  allowNamed(harness, 'orders', ...permissions)
  return harness
}

function allowNamed(harness: Harness, name: string, ...permissions: readonly Permission[]): void {
  harness.cluster.replay(permissions.map((permission) => ({ type: 'acl', acl: aclFor(permission, { name }) })))
}

const bits = (...codes: readonly number[]): number => codes.reduce((sum, code) => sum | (1 << code), 0)

describe('topics that the client may not describe', () => {
  test.each([0, 1, 13])('are omitted from Metadata v%i', async (version) => {
    const harness = await withOrders(topic.read)
    const all = version === 0 ? [] : null
    const { topics, brokers } = await harness.call(MetadataApi, version, { topics: all })
    expect(topics.map(({ name }) => name)).toEqual(['orders'])
    expect(brokers).toHaveLength(3)
  })

  test('get an authorization error if they are requested by name in Metadata v0, and the response still lists the brokers', async () => {
    const harness = await withOrders(topic.read)
    const { topics, brokers } = await harness.call(MetadataApi, 0, {
      topics: [{ name: 'salaries', topicId: ZERO_TOPIC_ID }]
    })
    expect(topics.map(({ name, errorCode }) => [name, errorCode])).toEqual([['salaries', 29]])
    expect(brokers).toHaveLength(3)
  })

  test('are omitted from the DescribeTopicPartitions response and do not appear in its cursor', async () => {
    const harness = await withOrders()
    const ask = () =>
      harness.call(DescribeTopicPartitionsApi, 0, { topics: [], cursor: null, responsePartitionLimit: 1 })
    expect(await ask()).toMatchObject({ topics: [], nextCursor: null })
    allowNamed(harness, 'orders', topic.describe)
    expect(await ask()).toMatchObject({ topics: [{ name: 'orders' }], nextCursor: null })
  })

  test.each([2, 7, 8, 9])("are omitted from a group's offsets in OffsetFetch v%i", async (version) => {
    const harness = await withOrders(topic.read)
    allow(harness, group.read, topic.read)
    const committed = ['orders', 'salaries'].map((name) => ({
      name,
      topicId: ZERO_TOPIC_ID,
      partitions: [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }]
    }))
    await harness.call(OffsetCommitApi, 8, { groupId: 'g', memberId: '', topics: committed })
    harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(topic.read) }])
    const ask = async (names: readonly string[] | null) => {
      const topics = names && names.map((name) => ({ name, topicId: ZERO_TOPIC_ID, partitionIndexes: [0] }))
      const group = { groupId: 'g', topics }
      const response = await harness.call(OffsetFetchApi, version, version >= 8 ? { groups: [group] } : { ...group })
      const { errorCode, topics: reported } = version >= 8 ? response.groups[0]! : response
      return { errorCode, topics: reported.map(({ name, partitions }) => [name, partitions[0]!.errorCode]) }
    }
    expect(await ask(null)).toEqual({ errorCode: 0, topics: [['orders', 0]] })
    const topics = [
      ['orders', 0],
      ['salaries', 29]
    ]
    expect(await ask(['orders', 'salaries'])).toEqual({ errorCode: 0, topics })
  })
})

test('a client sees only the groups that it may describe, or all groups if it has Describe on the cluster', async () => {
  const harness = await withOrders(topic.read)
  allow(harness, group.read, topic.read)
  for (const groupId of ['mine', 'theirs']) {
    const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: '' }]
    await harness.call(OffsetCommitApi, 8, {
      groupId,
      memberId: '',
      topics: [{ name: 'orders', topicId: ZERO_TOPIC_ID, partitions }]
    })
  }
  harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(group.read) }])
  const list = async () =>
    (await harness.call(ListGroupsApi, 4, { statesFilter: [] })).groups.map(({ groupId }) => groupId)
  expect(await list()).toEqual([])
  allowNamed(harness, 'mine', group.describe)
  expect(await list()).toEqual(['mine'])
  const request = { groups: ['mine', 'theirs'], includeAuthorizedOperations: true }
  const { groups } = await harness.call(DescribeGroupsApi, 5, request)
  expect(groups.map(({ errorCode, authorizedOperations }) => [errorCode, authorizedOperations])).toEqual([
    [0, bits(8)],
    [ErrorCode.GROUP_AUTHORIZATION_FAILED, -2147483648]
  ])
  const old = await harness.call(DescribeGroupsApi, 0, { groups: ['mine'] })
  expect(old.groups).toMatchObject([{ errorCode: 0, authorizedOperations: -2147483648 }])
  allow(harness, cluster.describe)
  expect((await list()).toSorted()).toEqual(['mine', 'theirs'])
})

test('a subscription pattern matches only topics that the client may access, and a group is hidden if it uses a topic that the client may not access', async () => {
  const harness = await withOrders(topic.read)
  allow(harness, group.read)
  const member = { groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 1000, topicPartitions: [] }
  const joined = await harness.call(ConsumerGroupHeartbeatApi, 1, { ...member, subscribedTopicRegex: '.*s' })
  const orders = harness.cluster.image.topicByName('orders')!.id
  expect(joined.assignment?.topicPartitions).toEqual([{ topicId: orders, partitions: [0] }])
  const describeGroup = async () =>
    (await harness.call(ConsumerGroupDescribeApi, 1, { groupIds: ['g'], includeAuthorizedOperations: false }))
      .groups[0]!
  expect(await describeGroup()).toMatchObject({ errorCode: 0, members: [{ memberId: 'm' }] })
  harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(topic.read, { name: 'orders' }) }])
  expect(await describeGroup()).toMatchObject({ errorCode: ErrorCode.TOPIC_AUTHORIZATION_FAILED, members: [] })
})

test('when a classic member joins, the subscription patterns of other members do not start matching a topic that the client may not describe', async () => {
  const harness = await withOrders(topic.read)
  allow(harness, group.read)
  const member = { groupId: 'g', memberId: 'm', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] }
  const assignment = async () =>
    (await harness.call(ConsumerGroupHeartbeatApi, 1, { ...member, subscribedTopicRegex: '[a-z]+' })).assignment
  const before = await assignment()
  expect(before?.topicPartitions).toHaveLength(1)
  harness.groups.onAclsChanged()
  const metadata = encodeVersioned(
    encodeConsumerProtocolSubscription,
    { topics: [], ownedPartitions: [] },
    { version: 1 }
  )
  const join = {
    groupId: 'g',
    memberId: '',
    sessionTimeoutMs: 60_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata }]
  }
  expect(await harness.call(JoinGroupApi, 0, join)).toMatchObject({ errorCode: ErrorCode.NONE })
  expect(await assignment()).toEqual(before)
})

test('transaction responses omit unauthorized transactions and topics', async () => {
  const harness = await withOrders()
  allow(harness, transactionalId.write, topic.write)
  const { producerId, producerEpoch } = await harness.call(InitProducerIdApi, 3, {
    transactionalId: 'tx',
    transactionTimeoutMs: 60_000
  })
  await harness.call(AddPartitionsToTxnApi, 3, {
    v3AndBelowTransactionalId: 'tx',
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: producerEpoch,
    v3AndBelowTopics: ['orders', 'salaries'].map((name) => ({ name, partitions: [0] })),
    transactions: []
  })
  const list = async () =>
    (await harness.call(ListTransactionsApi, 0, { stateFilters: [], producerIdFilters: [] })).transactionStates
  const topicsOf = async () => {
    const { transactionStates } = await harness.call(DescribeTransactionsApi, 0, { transactionalIds: ['tx'] })
    return transactionStates[0]!.topics.map((written) => written.topic)
  }
  expect(await list()).toHaveLength(1)
  expect(await topicsOf()).toEqual(['orders', 'salaries'])
  harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(topic.write) }])
  allowNamed(harness, 'orders', topic.describe)
  expect(await topicsOf()).toEqual(['orders'])
  harness.cluster.replay([{ type: 'removeAcl', acl: aclFor(transactionalId.write) }])
  expect(await list()).toEqual([])
})

test('DescribeLogDirs returns an empty list to an unauthorized client if the version has no top-level error code', async () => {
  const harness = await withOrders()
  harness.logDirs = [
    {
      path: '/data',
      failure: undefined,
      freeBytes: 1,
      usedBytes: 1,
      totalBytes: 2,
      isShort: false,
      isCordoned: false,
      logs: [],
      futures: []
    }
  ]
  const ask = (version: number) => harness.call(DescribeLogDirsApi, version, { topics: null })
  expect(await ask(1)).toMatchObject({ errorCode: 0, results: [] })
  expect(await ask(3)).toMatchObject({ errorCode: ErrorCode.CLUSTER_AUTHORIZATION_FAILED, results: [] })
  allow(harness, cluster.describe)
  expect(await ask(1)).toMatchObject({ errorCode: 0, results: [{ logDir: '/data' }] })
})

test('omits the configs of a new topic if the client may not describe them', async () => {
  const harness = await withOrders()
  allow(harness, topic.create)
  const create = async (name: string) => {
    const request = {
      topics: [{ name, numPartitions: 2, replicationFactor: 1, assignments: [], configs: [] }],
      timeoutMs: 100
    }
    return (await harness.call(CreateTopicsApi, 5, request)).topics[0]
  }
  const hidden = { errorCode: 0, topicConfigErrorCode: 29, numPartitions: -1, replicationFactor: -1, configs: [] }
  expect(await create('first')).toMatchObject(hidden)
  allow(harness, topic.describeConfigs)
  expect(await create('second')).toMatchObject({ errorCode: 0, topicConfigErrorCode: 0, numPartitions: 2 })
})

test('returns authorized operations for topics that do not exist', async () => {
  const harness = await withOrders()
  allow(harness, topic.describe)
  const names = ['ghosts', 'no/name']
  const expected = names.map((name) => ({ name, topicAuthorizedOperations: bits(8) }))
  const message = {
    topics: names.map((name) => ({ name, topicId: ZERO_TOPIC_ID })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true
  }
  expect((await harness.call(MetadataApi, 12, message)).topics).toMatchObject(expected)
  const requested = { topics: names.map((name) => ({ name })), cursor: null }
  expect((await harness.call(DescribeTopicPartitionsApi, 0, requested)).topics).toMatchObject(expected)
})

test('authorized operations include only those that the client may perform (KIP-430)', async () => {
  const harness = await withOrders(topic.read, topic.alterConfigs)
  const ask = (version: number) =>
    harness.call(MetadataApi, version, {
      topics: [{ name: 'orders', topicId: ZERO_TOPIC_ID }],
      includeTopicAuthorizedOperations: true,
      includeClusterAuthorizedOperations: true
    })
  const topics = [{ topicAuthorizedOperations: bits(3, 8, 10, 11) }]
  expect(await ask(8)).toMatchObject({ topics, clusterAuthorizedOperations: 0 })
  const ofCluster = async () =>
    (await harness.call(DescribeClusterApi, 0, { includeClusterAuthorizedOperations: true }))
      .clusterAuthorizedOperations
  expect(await ofCluster()).toBe(0)
  allow(harness, cluster.alter)
  expect(await ask(8)).toMatchObject({ topics, clusterAuthorizedOperations: bits(7, 8) })
  expect(await ofCluster()).toBe(bits(7, 8))
  // The log contains no entries about denied requests.
  expect(harness.logger.lines).toEqual([])
})
