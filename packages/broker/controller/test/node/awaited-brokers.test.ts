import { afterEach, expect, jest, test } from '@jest/globals'
import { AclOperation, AclPatternType, AclPermission, AclResourceType } from '@gregor/metadata'
import { AlterClientQuotasApi } from '@gregor/protocol/messages/alter-client-quotas'
import { AlterPartitionReassignmentsApi } from '@gregor/protocol/messages/alter-partition-reassignments'
import { AlterUserScramCredentialsApi } from '@gregor/protocol/messages/alter-user-scram-credentials'
import { CreateAclsApi } from '@gregor/protocol/messages/create-acls'
import { CreateTopicsApi } from '@gregor/protocol/messages/create-topics'
import { TestCluster } from '../support/test-cluster.ts'

let cluster: TestCluster
afterEach(() => cluster.stop())

const options = { timeoutMs: 5000, from: { principal: 'User:test', clientId: 'test' } }

const changes: Readonly<Record<string, (name: string) => Promise<unknown>>> = {
  'an ACL': (resourceName) => {
    const resource = { resourceType: AclResourceType.topic, resourceName, resourcePatternType: AclPatternType.literal }
    const grant = {
      principal: 'User:app',
      host: '*',
      operation: AclOperation.read,
      permissionType: AclPermission.allow
    }
    return cluster.node(1).client.forward(CreateAclsApi, 3, { creations: [{ ...resource, ...grant }] }, options)
  },
  'a user': (name) => {
    const user = {
      name,
      mechanism: 1,
      iterations: 4096,
      salt: Buffer.alloc(16, 1),
      saltedPassword: Buffer.alloc(32, 2)
    }
    return cluster
      .node(1)
      .client.forward(AlterUserScramCredentialsApi, 0, { deletions: [], upsertions: [user] }, options)
  },
  'a quota': (entityName) => {
    const ops = [{ key: 'producer_byte_rate', value: 1000, remove: false }]
    const entries = [{ entity: [{ entityType: 'user', entityName }], ops }]
    return cluster.node(1).client.forward(AlterClientQuotasApi, 1, { entries, validateOnly: false }, options)
  },
  'a reassignment': (name) => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas: [1, 2, 3, 4] }] }]
    const request = { timeoutMs: 5000, allowReplicationFactorChange: true, topics }
    return cluster.node(1).client.forward(AlterPartitionReassignmentsApi, 1, request, options)
  }
}

test.each(Object.entries(changes))(
  'all brokers confirm %s without waiting for their next periodic heartbeat',
  async (_, change) => {
    cluster = new TestCluster([1, 2, 3, 4])
    await cluster.start()
    await cluster.untilReady()
    for (const name of ['first', 'second', 'third']) {
      await cluster.createTopic(1, name)
      const { image } = cluster.active!
      const [indexBefore, startMs] = [image.appliedIndex, cluster.time.monotonicMs()]
      await cluster.finish(change(name))
      expect(cluster.time.monotonicMs() - startMs).toBeLessThan(100)
      for (const node of cluster.nodes.values()) expect(node.image.appliedIndex).toBeGreaterThan(indexBefore)
    }
  }
)

test('a large request does not wait for a broker to confirm the parts that do not affect it', async () => {
  cluster = new TestCluster([1, 2, 3])
  await cluster.start()
  await cluster.untilReady()
  // A real broker sends a heartbeat once it has opened the logs of its new partitions.
  for (const [id, node] of cluster.nodes) {
    const stop = node.onDelta((_, image) => {
      if (image.topicByName(id === 1 ? 'topic-0' : 'topic-199') === undefined) return
      node.lifecycle.applied()
      stop()
    })
  }
  const topics = Array.from({ length: 200 }, (_, index) => ({
    name: `topic-${index}`,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: [{ partitionIndex: 0, brokerIds: [index === 0 ? 1 : 2] }],
    configs: []
  }))
  const request = { topics, timeoutMs: 5000, validateOnly: false }
  const [startMs, onIndex] = [cluster.time.monotonicMs(), jest.fn()]
  await cluster.finish(cluster.node(3).client.forward(CreateTopicsApi, 7, request, { ...options, onIndex }))
  expect(cluster.time.monotonicMs() - startMs).toBeLessThan(200)
  expect(cluster.node(2).image.topics.size).toBe(200)
  expect(onIndex.mock.calls).toEqual([[cluster.active!.image.appliedIndex]])
})
