import { BrokerId } from '@gregor/base'
import type { PartitionImage } from '@gregor/metadata'
import { ApiKey, ErrorCode, type Api } from '@gregor/protocol'
import { AddRaftVoterApi, type AddRaftVoterRequestInput } from '@gregor/protocol/messages/add-raft-voter'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterConfigsApi } from '@gregor/protocol/messages/alter-configs'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateDelegationTokenApi } from '@gregor/protocol/messages/create-delegation-token'
import { CreatePartitionsApi } from '@gregor/protocol/messages/create-partitions'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { DeleteAclsApi } from '@gregor/protocol/messages/delete-acls'
import { DeleteTopicsApi } from '@gregor/protocol/messages/delete-topics'
import { ElectLeadersApi } from '@gregor/protocol/messages/elect-leaders'
import { ExpireDelegationTokenApi } from '@gregor/protocol/messages/expire-delegation-token'
import { IncrementalAlterConfigsApi } from '@gregor/protocol/messages/incremental-alter-configs'
import { RemoveRaftVoterApi } from '@gregor/protocol/messages/remove-raft-voter'
import { RenewDelegationTokenApi } from '@gregor/protocol/messages/renew-delegation-token'
import { UnregisterBrokerApi } from '@gregor/protocol/messages/unregister-broker'
import { UnregisterControllerApi } from '@gregor/protocol/messages/unregister-controller'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { afterEach, describe, expect, test } from '@jest/globals'
import { Harness } from '../../../../broker/kafka-api/test/support/harness.ts'
import { adminOperations } from '../../../../broker/controller/src/core/admin/admin-operations.ts'
import { TestCluster } from '../../../../broker/controller/test/support/test-cluster.ts'

/** A client request that changes something on the controller. */
interface Change {
  readonly apiKey: number
  /** The error codes expected when the same change is submitted again as a new request. */
  readonly secondTime: readonly number[]
  /** Prepares the cluster, and resolves with a function that sends the request to a broker. */
  readonly prepare: (cluster: TestCluster, via: number) => Promise<(broker: Harness) => Promise<unknown>>
}

function change<Request, RequestInput, Response, ResponseInput>(
  api: Api<Request, RequestInput, Response, ResponseInput>,
  secondTime: readonly number[],
  requestFor: (cluster: TestCluster, via: number) => Promise<RequestInput>
): Change {
  const prepare: Change['prepare'] = async (cluster, via) => {
    const request = await requestFor(cluster, via)
    return (broker) => broker.call(api, api.versions.max, request)
  }
  return { apiKey: api.key, secondTime, prepare }
}

const timeoutMs = 5_000
const user = 'User:admin'
const tokens = { 'delegation.token.secret.key': 'secret' }
const noId = 'AAAAAAAAAAAAAAAAAAAAAA'
/** Allows User:alice to read the topic `there` from any host. */
const acl = {
  host: '*',
  operation: 3,
  permissionType: 3,
  principal: 'User:alice',
  resourceName: 'there',
  resourceType: 2
}
const credential = { name: 'alice', mechanism: 1 }
const newToken = { ownerPrincipalType: null, ownerPrincipalName: null, renewers: [], maxLifetimeMs: -1 }
const quota = {
  entity: [{ entityType: 'user', entityName: 'alice' }],
  ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }]
}
const topicResource = { resourceType: 2, resourceName: 'there' }

const movesTo = (replicas: number[] | null) => [{ name: 'there', partitions: [{ partitionIndex: 0, replicas }] }]

/** Every API that changes something on the controller. Some APIs have several test cases. */
const changes: Readonly<Record<string, Change>> = {
  CreateTopics: change(CreateTopicsApi, [ErrorCode.TOPIC_ALREADY_EXISTS], async () => ({
    topics: [{ name: 'new', numPartitions: 3, replicationFactor: 3, assignments: [], configs: [] }],
    timeoutMs,
    validateOnly: false
  })),
  'DeleteTopics by name': change(DeleteTopicsApi, [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION], async () => ({
    topics: [{ name: 'there', topicId: noId }],
    topicNames: [],
    timeoutMs
  })),
  'DeleteTopics by id': change(DeleteTopicsApi, [ErrorCode.UNKNOWN_TOPIC_ID], async (cluster, via) => ({
    topics: [{ name: null, topicId: cluster.node(via).image.topicByName('there')!.id }],
    topicNames: [],
    timeoutMs
  })),
  CreatePartitions: change(CreatePartitionsApi, [ErrorCode.INVALID_PARTITIONS], async () => ({
    topics: [{ name: 'there', count: 5, assignments: null }],
    timeoutMs,
    validateOnly: false
  })),
  AlterConfigs: change(AlterConfigsApi, [ErrorCode.NONE], async () => ({
    resources: [{ ...topicResource, configs: [{ name: 'retention.ms', value: '1000' }] }],
    validateOnly: false
  })),
  IncrementalAlterConfigs: change(IncrementalAlterConfigsApi, [ErrorCode.NONE], async () => ({
    resources: [{ ...topicResource, configs: [{ name: 'cleanup.policy', configOperation: 2, value: 'compact' }] }],
    validateOnly: false
  })),
  'ElectLeaders for a partition': change(
    ElectLeadersApi,
    [ErrorCode.NONE, ErrorCode.ELECTION_NOT_NEEDED],
    async (cluster, via) => {
      const partitions = await withoutPreferredLeader(cluster, via)
      return { electionType: 0, topicPartitions: [{ topic: 'there', partitions }], timeoutMs }
    }
  ),
  'ElectLeaders for all partitions': change(ElectLeadersApi, [ErrorCode.NONE], async (cluster, via) => {
    await withoutPreferredLeader(cluster, via)
    return { electionType: 0, topicPartitions: null, timeoutMs }
  }),
  AlterPartitionReassignments: change(AlterPartitionReassignmentsApi, [ErrorCode.NONE], async (_cluster, via) => ({
    timeoutMs,
    topics: movesTo([via])
  })),
  'AlterPartitionReassignments that cancels': change(
    AlterPartitionReassignmentsApi,
    [ErrorCode.NONE, ErrorCode.NO_REASSIGNMENT_IN_PROGRESS],
    async (cluster, via) => {
      await cluster.add(4)
      await cluster.untilReady()
      const options = { timeoutMs, from: { principal: 'User:test', clientId: 'test' } }
      const { client, image } = cluster.node(via)
      const request = { timeoutMs, topics: movesTo([via, 4]) }
      await cluster.finish(client.forward(AlterPartitionReassignmentsApi, 1, request, options))
      await cluster.time.until(() => image.reassignments.size === 1)
      return { timeoutMs, topics: movesTo(null) }
    }
  ),
  CreateAcls: change(CreateAclsApi, [ErrorCode.NONE], async () => ({ creations: [acl] })),
  DeleteAcls: change(DeleteAclsApi, [ErrorCode.NONE], async (cluster, via) => {
    const options = { timeoutMs, from: { principal: 'User:test', clientId: 'test' } }
    await cluster.finish(cluster.node(via).client.forward(CreateAclsApi, 3, { creations: [acl] }, options))
    await cluster.time.until(() => cluster.node(via).image.acls.size === 1)
    const { host, operation, permissionType, principal, resourceName, resourceType } = acl
    const filter = { hostFilter: host, operation, permissionType, principalFilter: principal }
    return { filters: [{ ...filter, resourceNameFilter: resourceName, resourceTypeFilter: resourceType }] }
  }),
  AlterUserScramCredentials: change(
    AlterUserScramCredentialsApi,
    [ErrorCode.RESOURCE_NOT_FOUND],
    async (cluster, via) => {
      const options = { timeoutMs, from: { principal: 'User:test', clientId: 'test' } }
      const upsertion = { ...credential, iterations: 4096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) }
      const added = { deletions: [], upsertions: [upsertion] }
      const { client } = cluster.node(via)
      const { results } = await cluster.finish(client.forward(AlterUserScramCredentialsApi, 0, added, options))
      expect(results).toEqual([{ user: 'alice', errorCode: ErrorCode.NONE, errorMessage: null }])
      await cluster.time.pass(1_000)
      return { deletions: [credential], upsertions: [] }
    }
  ),
  CreateDelegationToken: change(CreateDelegationTokenApi, [ErrorCode.NONE], async () => newToken),
  RenewDelegationToken: change(RenewDelegationTokenApi, [ErrorCode.NONE], async (cluster, via) => ({
    hmac: await tokenOf(cluster, via),
    renewPeriodMs: -1
  })),
  'ExpireDelegationToken with immediate expiry': change(
    ExpireDelegationTokenApi,
    [ErrorCode.DELEGATION_TOKEN_NOT_FOUND],
    async (cluster, via) => ({ hmac: await tokenOf(cluster, via), expiryTimePeriodMs: -1 })
  ),
  AlterClientQuotas: change(AlterClientQuotasApi, [ErrorCode.NONE], async () => ({
    entries: [quota],
    validateOnly: false
  })),
  UpdateFeatures: change(UpdateFeaturesApi, [ErrorCode.NONE], async () => ({
    featureUpdates: [{ feature: 'transaction.version', maxVersionLevel: 1, upgradeType: 2 }],
    timeoutMs,
    validateOnly: false
  })),
  UnregisterBroker: change(UnregisterBrokerApi, [ErrorCode.BROKER_ID_NOT_REGISTERED], async (cluster, via) => {
    await cluster.add(4)
    await cluster.untilReady()
    await cluster.kill(4)
    await cluster.time.until(() => cluster.node(via).image.brokers.get(BrokerId(4))?.fenced === true)
    return { brokerId: 4 }
  }),
  AddRaftVoter: change(AddRaftVoterApi, [ErrorCode.DUPLICATE_VOTER], newVoter),
  'AddRaftVoter of a voter that has not caught up': change(
    AddRaftVoterApi,
    [ErrorCode.DUPLICATE_VOTER],
    async (cluster, via) => {
      const request = await newVoter(cluster, via)
      await cluster.kill(4)
      const options = { timeoutMs, from: { principal: 'User:test', clientId: 'test' } }
      const { client } = cluster.node(via)
      const early = await cluster.finish(client.forward(AddRaftVoterApi, 1, { ...request, timeoutMs: 100 }, options))
      expect(early.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
      await cluster.time.until(() => cluster.node(via).image.quorumMembers.get(BrokerId(4))!.voter)
      await cluster.start(4)
      return request
    }
  ),
  UnregisterController: change(
    UnregisterControllerApi,
    [ErrorCode.CONTROLLER_ID_NOT_REGISTERED],
    async (cluster, via) => {
      cluster.controllersOnly.add(4)
      await newVoter(cluster, via)
      await cluster.kill(4)
      await cluster.time.pass(5_000)
      return { controllerId: 4 }
    }
  ),
  RemoveRaftVoter: change(RemoveRaftVoterApi, [ErrorCode.VOTER_NOT_FOUND], async (cluster, via) => {
    const voterId = cluster.ids.find((id) => id !== via && id !== cluster.activeId)!
    return { clusterId: null, voterId, voterDirectoryId: cluster.directoryIds.get(voterId)! }
  })
}

/** Starts a fourth node as a quorum observer, and resolves with the request that makes it a voter. */
async function newVoter(cluster: TestCluster, via: number): Promise<AddRaftVoterRequestInput> {
  await cluster.add(4)
  await cluster.untilReady()
  await cluster.time.until(() => cluster.node(via).image.quorumMembers.has(BrokerId(4)))
  const listeners = [{ name: 'CONTROLLER', host: '127.0.0.1', port: 19_094 }]
  return { clusterId: null, timeoutMs, voterId: 4, voterDirectoryId: cluster.directoryIds.get(4)!, listeners }
}

/** Creates a delegation token and resolves with its password. */
async function tokenOf(cluster: TestCluster, via: number): Promise<Buffer> {
  const options = { timeoutMs, from: { principal: user, clientId: 'test' } }
  const { hmac } = await cluster.finish(
    cluster.node(via).client.forward(CreateDelegationTokenApi, 3, newToken, options)
  )
  await cluster.time.pass(1_000)
  return hmac
}

/**
 * Kills a broker and waits until it is back in the ISR. Returns the partitions whose preferred leader is this broker
 * and whose current leader is a different broker.
 */
async function withoutPreferredLeader(cluster: TestCluster, via: number): Promise<number[]> {
  const away = BrokerId(cluster.ids.find((id) => id !== via && id !== cluster.activeId)!)
  const { image } = cluster.node(via)
  const partitions = (): readonly PartitionImage[] => image.topicByName('there')!.partitions
  const led = partitions().filter(({ leader }) => leader === away)
  await cluster.kill(away)
  await cluster.time.until(() => partitions().every(({ leader }) => leader !== away))
  await cluster.start(away)
  await cluster.untilReady()
  for (const partition of partitions()) {
    const isr = partition.replicas.map((brokerId) => ({ brokerId, brokerEpoch: image.brokers.get(brokerId)!.epoch }))
    await cluster.finish(cluster.node(partition.leader).client.alterPartition([{ ...partition, isr }]))
  }
  await cluster.time.until(() => partitions().every(({ isr }) => isr.includes(away)))
  return led.map(({ partition }) => partition)
}

function errorCodesIn(response: unknown): Set<number> {
  const codes = new Set<number>()
  JSON.stringify(response, (key, value: unknown) => {
    if (key === 'errorCode') codes.add(value as number)
    return value
  })
  return codes
}

/** Removes the timestamps, which always differ between the first attempt and the retry. */
const withoutTimes = (response: unknown): unknown =>
  JSON.parse(
    JSON.stringify(response, (key, value: unknown) => (key.endsWith('TimestampMs') ? Number(value) > 0 : value))
  )

let running: TestCluster | undefined
afterEach(async () => {
  await running?.stop()
  running = undefined
})

/**
 * Sends a change request to a broker other than the active controller, and then sends the same change again in a new
 * request.
 */
async function responsesTo({ prepare }: Change, { responsesToLose }: { responsesToLose: number }): Promise<unknown[]> {
  await running?.stop()
  const cluster = new TestCluster([1, 2, 3], { 'auto.leader.rebalance.enable': 'false', ...tokens })
  running = cluster
  await cluster.start()
  await cluster.untilReady()
  const via = cluster.ids.find((id) => id !== cluster.activeId)!
  await cluster.createTopic(via, 'there')
  const send = await prepare(cluster, via)
  const node = cluster.node(via)
  const broker = new Harness({
    config: {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': user,
      ...tokens
    },
    principal: user,
    time: cluster.time,
    ports: { metadata: node, controller: node.client }
  })
  cluster.network.responsesToLose = responsesToLose
  const first = await cluster.finish(send(broker))
  expect(cluster.network.responsesToLose).toBe(0)
  return [first, await cluster.finish(send(broker))]
}

describe('if the response to a forwarded change is lost, the broker retries and the client gets the original result', () => {
  test('these tests cover every change that the controller handles', () => {
    const served = [...adminOperations.keys(), ApiKey.AddRaftVoter, ApiKey.RemoveRaftVoter, ApiKey.UnregisterController]
    expect(new Set(Object.values(changes).map(({ apiKey }) => apiKey))).toEqual(new Set(served))
  })

  test.each(Object.entries(changes))('%s', async (_, each) => {
    const [heard, second] = await responsesTo(each, { responsesToLose: 0 })
    expect(errorCodesIn(heard)).toEqual(new Set([ErrorCode.NONE]))
    expect(errorCodesIn(second)).toEqual(new Set(each.secondTime))
    const [again] = await responsesTo(each, { responsesToLose: 1 })
    expect(withoutTimes(again)).toEqual(withoutTimes(heard))
  })
})
