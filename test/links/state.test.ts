import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { Cluster, dialWith, fetchCommitted, noMember, parseBootstrap, sendCommit } from '@gregor/client'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { OffsetFetchApi } from '@gregor/protocol/messages/offset-fetch'
import kafkajs, { type Admin, type Kafka } from 'kafkajs'
import { setTimeout as pause } from 'node:timers/promises'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ADMIN_TIMEOUT_MS as timeout, kafkaClient, transactionTimeout } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

/** The tests of this file run in order, and share the clusters. */

interface Status {
  readonly copiedGroups: number
  readonly localGroups: readonly string[]
  readonly missingUsers: readonly string[]
  readonly mirrors: readonly { readonly topic: string; readonly state: string; readonly partitions: number }[]
  readonly problems: readonly { readonly code: string; readonly message: string }[]
}

class Site {
  readonly processes: TestCluster
  readonly kafka: Kafka
  readonly admin: Admin
  readonly cluster: Cluster

  constructor(processes: TestCluster) {
    this.processes = processes
    this.kafka = kafkaClient(processes.bootstrap)
    this.admin = this.kafka.admin()
    const bootstrap = parseBootstrap(processes.bootstrap, 'the addresses')
    this.cluster = new Cluster({ bootstrap, dial: dialWith({ timeoutMs: 20_000 }) })
  }

  call = async (path: string, json?: unknown, method?: string): Promise<unknown> => {
    const reply = await http(urlOf(this.processes) + path, { json, ...(method && { method }) })
    return reply.json ?? reply.text
  }

  async link(path: string, json: object = {}): Promise<void> {
    expect(await this.call(`/admin/v1/links${path}`, json)).toMatchObject({ link: 'dr' })
  }

  status = async (): Promise<Status> => ((await this.call('/admin/v1/links')) as { links: Status[] }).links[0]!
  codes = async (): Promise<string[]> => (await this.status()).problems.map(({ code }) => code).sort()
  register = (subject: string, type: string) => this.call(`/subjects/${subject}/versions`, { schema: `"${type}"` })
  coordinator = (group: string) => this.cluster.coordinator(group, pause)

  async produce(topic: string, count: number): Promise<void> {
    const producer = this.kafka.producer()
    await producer.connect()
    await producer.send({ topic, messages: Array.from({ length: count }, () => ({ value: 'x', partition: 0 })) })
    await producer.disconnect()
  }

  async commit(group: string, offset: number): Promise<void> {
    const offsets = [{ topic: 'in', partition: 0, offset, leaderEpoch: 0, metadata: 'note' }]
    const isStored = async () =>
      (await sendCommit(await this.coordinator(group), group, { offsets, identity: noMember })).length === 0
    await until(`${group} has committed`, isStored, 120_000)
  }

  async offset(group: string): Promise<number | undefined> {
    const partitions = [{ topic: 'in', partition: 0 }]
    return (await fetchCommitted(await this.coordinator(group), group, { partitions })).offsets[0]?.offset
  }

  reaches = (group: string, offset: number) =>
    until(`${group} is at offset ${offset}`, async () => (await this.offset(group)) === offset)

  async joinAndLeave(groupId: string): Promise<void> {
    const consumer = this.kafka.consumer({ groupId, maxWaitTimeInMs: 50 })
    await consumer.subscribe({ topic: 'idle' })
    await consumer.run({ eachMessage: async () => {} })
    await consumer.disconnect()
  }

  async overrides(name: string): Promise<Record<string, string>> {
    const resources = [{ type: kafkajs.ConfigResourceTypes.TOPIC, name }]
    const { configEntries } = (await this.admin.describeConfigs({ resources, includeSynonyms: false })).resources[0]!
    const own = configEntries.filter(({ configSource }) => configSource === kafkajs.ConfigSource.TOPIC_CONFIG)
    return Object.fromEntries(own.map(({ configName, configValue }) => [configName, configValue]))
  }
}

const sites: Site[] = []
let a: Site
let b: Site
const GROUPS = 300
const aclOf = (principal: string) => ({
  resourceType: kafkajs.AclResourceTypes.TOPIC,
  resourceName: 'in',
  resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
  principal,
  host: '*',
  operation: kafkajs.AclOperationTypes.READ,
  permissionType: kafkajs.AclPermissionTypes.ALLOW
})

async function startSite(settings: Record<string, string> = {}): Promise<Site> {
  const common = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
    'offsets.topic.num.partitions': '3',
    'transaction.state.log.num.partitions': '1',
    'share.coordinator.state.topic.num.partitions': '1',
    'group.initial.rebalance.delay.ms': '0'
  }
  const site = new Site(await startTestCluster({ brokers: 1, settings: { ...common, ...settings } }))
  sites.push(site)
  await site.admin.connect()
  return site
}

beforeAll(async () => {
  ;[a, b] = await Promise.all([startSite({ 'log.retention.hours': '1000' }), startSite()])
  const topics = ['in', 'out', 'clash', 'doomed', 'idle'].map((topic) => ({ topic }))
  await Promise.all([
    a.admin.createTopics({ topics, timeout }),
    b.admin.createTopics({ topics: [{ topic: 'clash' }], timeout })
  ])
  await Promise.all([a.produce('in', 10), a.register('s', 'int'), b.call('/config', { compatibility: 'FULL' }, 'PUT')])
  await Promise.all(Array.from({ length: GROUPS }, (_, index) => a.commit(`g${index}`, 1)))
  await a.admin.createAcls({ acl: [aclOf('User:alice'), aclOf('User:both')] })
  await b.admin.createAcls({ acl: [aclOf('User:both')] })
  await b.link('', { name: 'dr', bootstrap: [a.processes.bootstrap], excludedTopics: ['clash'] })
})

afterAll(async () => {
  for (const { cluster } of sites) cluster.close()
  await Promise.all(sites.map(({ admin, processes }) => admin.disconnect().then(() => processes.dispose())))
})

test('copies topics, inherited configs, ACLs, schemas and group offsets', async () => {
  await until('all groups are copied', async () => (await b.status()).copiedGroups === GROUPS, 120_000)
  const idOf = async ({ cluster }: Site) => (await cluster.topic('in')).topicId
  expect(await idOf(b)).toBe(await idOf(a))
  expect(await b.overrides('in')).toEqual({ 'retention.ms': '3600000000' })
  const request = { groups: [{ groupId: 'g7', topics: null }] }
  const { groups } = await (await b.coordinator('g7')).request(OffsetFetchApi, request, { max: 9 })
  expect(groups[0]?.topics[0]?.partitions).toMatchObject([
    { committedOffset: 1, committedLeaderEpoch: 0, metadata: 'note' }
  ])
  await until('the users are listed', async () => String((await b.status()).missingUsers) === 'alice,both')
  await until('the schema is copied', async () => String(await b.call('/subjects')) === 's')
  expect(await b.register('s', 'int')).toMatchObject({ id: 1 })
  expect(await b.register('t', 'long')).toMatchObject({
    error_code: 42205,
    message: expect.stringContaining('link dr')
  })
})

test('follows changes, never overwrites a local topic, and keeps the mirror of a deleted topic', async () => {
  await b.admin.createTopics({ topics: [{ topic: 'late' }], timeout })
  await a.admin.createTopics({ topics: [{ topic: 'late' }], timeout })
  await a.admin.createPartitions({ topicPartitions: [{ topic: 'out', count: 3 }], timeout })
  const configEntries = [{ name: 'max.message.bytes', value: '5000' }]
  await a.admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: 'out', configEntries }]
  })
  await a.admin.deleteAcls({ filters: [aclOf('User:alice'), aclOf('User:both')] })
  await a.admin.deleteTopics({ topics: ['doomed'], timeout })
  const isStopped = async () => (await b.status()).mirrors.some(({ state }) => state === 'source-deleted')
  await until('the deletion is noticed', isStopped)
  await until('the clash is reported', async () => String(await b.codes()) === 'topic-exists')
  await until('the config is copied', async () => (await b.overrides('out'))['max.message.bytes'] === '5000')
  await until('the ACLs are removed', async () => (await b.status()).missingUsers.length === 0)
  const { principal: _, ...anyPrincipal } = aclOf('')
  const { resources } = await b.admin.describeAcls(anyPrincipal)
  expect(resources[0]?.acls.map(({ principal }) => principal)).toEqual(['User:both'])
  const { mirrors } = await b.status()
  expect(mirrors.filter(({ topic }) => ['doomed', 'late', 'out'].includes(topic))).toMatchObject([
    { topic: 'doomed', state: 'source-deleted' },
    { topic: 'out', partitions: 3 }
  ])
  expect(await b.call('/metrics')).toContain('gregor_link_problems{link="dr"} 1\n')
})

test('applies offsets while another topic has an open transaction, also in a group that has read another topic here', async () => {
  await b.joinAndLeave('g1')
  const producer = a.kafka.producer({ transactionalId: 'job', idempotent: true, transactionTimeout })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'out', messages: [{ value: 'x', partition: 0 }] })
  await Promise.all([a.commit('g0', 5), a.commit('g1', 5)])
  const topics = [{ topicName: 'in', partitions: [{ partitionIndex: 0, startOffset: 4 }] }]
  const setStart = async () =>
    (await a.coordinator('queue')).request(AlterShareGroupOffsetsApi, { groupId: 'queue', topics })
  await until('the share group exists', async () => (await setStart()).responses[0]?.partitions[0]?.errorCode === 0)
  await b.reaches('g0', 5)
  await transaction.commit()
  await producer.disconnect()
  await b.reaches('g1', 5)
  expect((await b.status()).localGroups).toEqual([])
  await until('the start offset is copied', async () => {
    const request = { groups: [{ groupId: 'queue', topics: null }] }
    const { groups } = await (await b.coordinator('queue')).request(DescribeShareGroupOffsetsApi, request)
    return groups[0]?.topics[0]?.partitions[0]?.startOffset === 4
  })
})

test('reports writes to the old source after a failover, until that cluster becomes a mirror', async () => {
  await a.joinAndLeave('g2')
  // This offset arrives only once the cut has the last transaction, which the failover could otherwise lose.
  await a.commit('g0', 6)
  await b.reaches('g0', 6)
  await b.link('/dr/failover', { confirmed: true })
  expect(await b.register('t', 'long')).toMatchObject({ id: 2 })
  expect(await a.register('diverged', 'string')).toMatchObject({ id: 2 })
  await a.produce('in', 2)
  await until('the writes are reported', async () =>
    String(await b.call('/metrics')).includes('after_failover{link="dr"} 2\n')
  )
  expect(await b.codes()).toEqual(['source-writes-after-failover', 'source-writes-after-failover'])

  await b.produce('in', 20)
  await b.commit('g2', 25)
  await a.commit('only-at-the-old-source', 22)
  await a.link('/dr/reverse', { bootstrap: [b.processes.bootstrap] })
  await a.reaches('only-at-the-old-source', 0)
  await a.reaches('g2', 25)
  await until('the old source has the new schemas', async () => String(await a.call('/subjects')) === 's,t')
  await until('the problem is gone', async () => (await b.codes()).length === 0)
})

test('imports schemas from a registry with their original ids, and continues the id sequence after the promotion', async () => {
  const c = await startSite()
  await b.call('/config/t', { compatibility: 'NONE' }, 'PUT')
  await c.link('', {
    name: 'dr',
    bootstrap: [b.processes.bootstrap],
    topics: ['idle'],
    schemas: { registryUrl: urlOf(b.processes) }
  })
  await until('the schemas are imported', async () => String(await c.call('/subjects')) === 's,t')
  expect(await c.register('u', 'double')).toMatchObject({ error_code: 42205 })
  await Promise.all([b.register('t', 'float'), b.call('/subjects/s', undefined, 'DELETE')])
  await c.link('/dr/promote')
  expect([await c.call('/subjects'), await c.call('/schemas/ids/3')]).toMatchObject([['t'], { schema: '"float"' }])
  expect(await c.register('t', 'double')).toMatchObject({ id: 4 })
})
