import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { Cluster, dialWith, fetchCommitted, noMember, parseBootstrap, sendCommit } from '@gregor/client'
import kafkajs, { type Admin, type Consumer, type Kafka } from 'kafkajs'
import { setTimeout as pause } from 'node:timers/promises'
import { startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { http, urlOf } from '../support/clients/http.ts'
import { ADMIN_TIMEOUT_MS as timeout, kafkaClient } from '../support/clients/kafka.ts'
import { until } from '../support/until.ts'

/** The tests of this file run in order, and share the clusters. Each has its own topics and groups. */

interface Found {
  readonly code: string
  readonly message: string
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

  async link(path: string, json?: object) {
    const reply = await http(`${urlOf(this.processes)}/admin/v1/links${path}`, { json })
    return reply.json as {
      topics?: string[]
      warnings: Found[]
      links: { localGroups: string[]; differences: Found[] }[]
    }
  }

  status = async () => (await this.link('')).links[0]!

  async produce(topic: string, count: number): Promise<void> {
    const producer = this.kafka.producer()
    await producer.connect()
    await producer.send({ topic, messages: Array.from({ length: count }, () => ({ value: 'x', partition: 0 })) })
    await producer.disconnect()
  }

  async commit(group: string, topic: string, offset: number): Promise<void> {
    const commit = { offsets: [{ topic, partition: 0, offset }], identity: noMember }
    const isStored = async () =>
      (await sendCommit(await this.cluster.coordinator(group, pause), group, commit)).length === 0
    await until(`${group} has committed`, isStored, 120_000)
  }

  async offset(group: string, topic: string): Promise<number | undefined> {
    const coordinator = await this.cluster.coordinator(group, pause)
    return (await fetchCommitted(coordinator, group, { partitions: [{ topic, partition: 0 }] })).offsets[0]?.offset
  }

  reaches = (group: string, topic: string, offset: number | undefined) =>
    until(`${group} is at offset ${offset} in ${topic}`, async () => (await this.offset(group, topic)) === offset)

  async join(groupId: string, topic: string) {
    const consumer = this.kafka.consumer({ groupId, maxWaitTimeInMs: 50 })
    consumers.push(consumer)
    await consumer.subscribe({ topic })
    await consumer.run({ autoCommit: false, eachMessage: async () => {} })
    return {
      commit: (offset: number) => consumer.commitOffsets([{ topic, partition: 0, offset: String(offset) }]),
      leave: () => consumer.disconnect()
    }
  }

  async readUpTo(group: string, topic: string, offset: number): Promise<void> {
    const member = await this.join(group, topic)
    await member.commit(offset)
    await member.leave()
  }
}

const consumers: Consumer[] = []
const topics = ['clock', 'first', 'second', 'tested', 'unclear', 'lost', 'backlog', 'output', 'back']
let a: Site
let b: Site
let ticks = 0

/** Waits until the link has made two whole rounds. */
async function rounds(): Promise<void> {
  for (let round = 0; round < 2; round++) {
    await a.commit('clock', 'clock', ++ticks % 10)
    await b.reaches('clock', 'clock', ticks % 10)
  }
}

async function copied(group: string, topic: string, offset: number): Promise<void> {
  await a.commit(group, topic, offset)
  await b.reaches(group, topic, offset)
}

const naming = (code: string, text: string) => expect.objectContaining({ code, message: expect.stringContaining(text) })

beforeAll(async () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
    'group.initial.rebalance.delay.ms': '0'
  }
  const start = async () => new Site(await startTestCluster({ brokers: 1, settings }))
  ;[a, b] = await Promise.all([start(), start()])
  await a.admin.createTopics({ topics: topics.map((topic) => ({ topic, numPartitions: 1 })), timeout })
  for (const topic of topics) await a.produce(topic, 10)
  expect(await b.link('', { name: 'dr', topics, bootstrap: [a.processes.bootstrap], copiesAcls: false })).toMatchObject(
    {
      link: 'dr'
    }
  )
})

afterAll(async () => {
  await Promise.all(consumers.map((consumer) => consumer.disconnect()))
  for (const site of [a, b]) {
    await site?.admin.disconnect()
    site?.cluster.close()
    await site?.processes.dispose()
  }
})

test('a group moves topic by topic, and keeps its progress in a mirror when it restarts', async () => {
  await copied('mover', 'first', 2)
  await b.readUpTo('mover', 'first', 6)
  await rounds()
  expect([await b.offset('mover', 'first'), (await b.status()).localGroups]).toEqual([6, ['mover']])
  const member = await b.join('mover', 'first')
  await copied('mover', 'second', 4)
  expect(await b.link('/dr/promote', { topics: ['first'] })).toMatchObject({
    warnings: [naming('groups-moved', 'mover in first-0')]
  })
  await copied('mover', 'second', 3)
  await member.leave()
  expect(await b.offset('mover', 'first')).toBe(6)
})

test('the commits of a test are replaced once the source commits, or while it has members', async () => {
  await copied('tester', 'tested', 2)
  await b.readUpTo('tester', 'tested', 9)
  await copied('tester', 'tested', 3)
  const real = await a.join('tester', 'tested')
  const tester = await b.join('tester', 'tested')
  await tester.commit(9)
  await rounds()
  expect(await b.offset('tester', 'tested')).toBe(9)
  // So far, the source's member may be the session of a consumer that has moved.
  expect((await b.status()).differences).toEqual([])
  await real.commit(4)
  await rounds()
  await tester.commit(9)
  await rounds()
  expect((await b.status()).differences).toEqual([naming('group-on-both-sides', 'tested-0 (9 here, 4 at the source)')])
  await tester.leave()
  await b.reaches('tester', 'tested', 4)
  await real.leave()
  expect(await b.status()).toMatchObject({ localGroups: [], differences: [] })
})

test('a promotion names an offset whose owner is unclear, and goes back only once that is accepted', async () => {
  await copied('idle', 'unclear', 2)
  await b.readUpTo('idle', 'unclear', 9)
  const refusal = await b.link('/dr/promote', { topics: ['unclear'] })
  expect(JSON.stringify(refusal)).toMatch(/Group idle .* unclear-0 \(9 here, 2 at the source\)/)
  const accepted = { topics: ['unclear'], accept: ['group-offsets-differ'] }
  const warnings = [naming('groups-rewound', 'idle in unclear-0 from 9 to 2')]
  expect(await b.link('/dr/promote', { ...accepted, dryRun: true })).toMatchObject({ warnings })
  expect(await b.offset('idle', 'unclear')).toBe(9)
  expect(await b.link('/dr/promote', accepted)).toMatchObject({ warnings })
  expect(await b.offset('idle', 'unclear')).toBe(2)
})

test('a deletion at the source is followed, but not for a hidden group or for offsets of this cluster', async () => {
  for (const group of ['deleted', 'hidden', 'moved']) await copied(group, 'tested', 5)
  await b.commit('moved', 'tested', 7)
  const acl = {
    resourceType: kafkajs.AclResourceTypes.GROUP,
    resourceName: 'hidden',
    resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
    principal: 'User:*',
    host: '*',
    operation: kafkajs.AclOperationTypes.DESCRIBE,
    permissionType: kafkajs.AclPermissionTypes.DENY
  }
  const cluster = { resourceType: kafkajs.AclResourceTypes.CLUSTER, resourceName: 'kafka-cluster' }
  // A user who may describe the cluster sees all groups in a listing.
  const denials = [acl, { ...acl, ...cluster }]
  const all = { operation: kafkajs.AclOperationTypes.ALL, permissionType: kafkajs.AclPermissionTypes.ALLOW }
  await a.admin.createAcls({ acl: [{ ...acl, ...cluster, ...all }, ...denials] })
  await a.admin.deleteGroups(['deleted', 'moved'])
  await b.reaches('deleted', 'tested', undefined)
  await rounds()
  expect([await b.offset('hidden', 'tested'), await b.offset('moved', 'tested')]).toEqual([5, 7])
  await a.admin.deleteAcls({ filters: denials })
  await rounds()
  expect((await b.status()).differences).toEqual([])
})

test('commits at the source follow a promotion, unless their output may be stranded there', async () => {
  const worker = await a.join('worker', 'backlog')
  await worker.commit(3)
  expect(await b.link('/dr/promote', { topics: ['backlog', 'output'] })).toMatchObject({
    warnings: [naming('groups-at-source', ': worker')]
  })
  await worker.commit(6)
  await b.reaches('worker', 'backlog', 6)
  await a.produce('output', 1)
  await worker.commit(8)
  await rounds()
  await rounds()
  await worker.leave()
  expect(await b.offset('worker', 'backlog')).toBe(6)
})

test('a group is copied on a quick way back, although a member was still there', async () => {
  const straggler = await a.join('returner', 'back')
  await straggler.commit(3)
  expect(await b.link('/dr/promote', { topics: ['back'] })).toMatchObject({ topics: ['back'] })
  await b.readUpTo('returner', 'back', 8)
  expect(await a.link('/dr/reverse', { topics: ['back'], bootstrap: [b.processes.bootstrap] })).toMatchObject({
    topics: ['back']
  })
  expect(await a.link('/dr/promote', { topics: ['back'] })).toMatchObject({ topics: ['back'] })
  await straggler.leave()
  expect(await a.offset('returner', 'back')).toBe(8)
})

test('with forwarding, a group that has moved keeps its offsets while it is stopped and its old session lingers', async () => {
  const [topic, name] = ['migrated', 'live']
  await a.admin.createTopics({ topics: [{ topic, numPartitions: 1 }], timeout })
  await a.produce(topic, 10)
  const settings = { topics: [topic], bootstrap: [a.processes.bootstrap], copiesAcls: false, forwardsWrites: true }
  expect(await b.link('', { name, ...settings })).toMatchObject({ link: name })
  const lingering = await a.join('migrant', topic)
  await lingering.commit(2)
  await b.reaches('migrant', topic, 2)
  await copied('trial', topic, 2)
  for (const group of ['migrant', 'trial']) await b.readUpTo(group, topic, 8)
  await copied('trial', topic, 3)
  expect(await b.link(`/${name}/verify`, {})).toMatchObject({ differences: [] })
  expect(await b.link(`/${name}/promote`, {})).toMatchObject({
    warnings: [
      naming('groups-moved', ': migrant in migrated-0 (8 here, 2 at the source)'),
      naming('groups-at-source', 'migrant')
    ]
  })
  await lingering.leave()
  expect([await b.offset('migrant', topic), await b.offset('trial', topic)]).toEqual([8, 3])
})

test("a failover undoes a test's commits, with a manager that has never reached the source", async () => {
  await copied('survivor', 'lost', 2)
  await b.readUpTo('survivor', 'lost', 9)
  await a.admin.disconnect()
  await a.processes.dispose()
  b.processes.process(1).signal('SIGKILL')
  await b.processes.process(1).ended
  await b.processes.start(1)
  await b.processes.ready(60_000)
  await until('the group is loaded', async () => (await b.offset('survivor', 'lost').catch(() => -1)) === 9)
  const { warnings } = await b.link('/dr/failover', { topics: ['lost'] })
  expect(warnings).toContainEqual(naming('groups-rewound', 'survivor in lost-0 from 9 to 2'))
  expect(await b.offset('survivor', 'lost')).toBe(2)
})
