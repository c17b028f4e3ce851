// Tests the features of streams groups (KIP-1071) with Kafka Streams 4.4. The tests share a broker and a JVM.
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import kafkajs from 'kafkajs'
import { killBroker, startTestCluster, type TestCluster } from '../support/brokers/cluster.ts'
import { compileJava } from '../support/java/java.ts'
import { kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import {
  isLongRun,
  PARTITIONS,
  patientTransactions,
  quickStreamsSettings,
  StreamsApplication,
  vocabulary
} from '../support/java/streams-application.ts'
import { type Settings, StreamsHost, type StreamsInstance, WAIT_MS } from '../support/java/streams-host.ts'
import { until } from '../support/until.ts'

jest.setTimeout(480_000)

let cluster: TestCluster
let host: StreamsHost
beforeAll(async () => {
  await compileJava()
  host = new StreamsHost()
  const classic = { 'group.min.session.timeout.ms': '1000', 'group.initial.rebalance.delay.ms': '0' }
  cluster = await startTestCluster({
    brokers: 1,
    settings: { ...quickStreamsSettings, ...classic, 'group.streams.num.warmup.replicas': '0' }
  })
})
afterAll(() => Promise.all([host?.dispose(), cluster?.dispose()]))

const create = (id: string, partitions?: Record<string, number>) =>
  new StreamsApplication(cluster.bootstrap, id).create(partitions)
const closeAll = (...instances: StreamsInstance[]) => Promise.all(instances.map((instance) => instance.close()))
const runs = (instance: StreamsInstance, tasks: number) =>
  instance.until(`it runs ${tasks} tasks`, ({ state, active }) => state === 'RUNNING' && active.length === tasks)
/** The second subtopology does the counting, so it is the stateful one. */
const stateful = (tasks: readonly string[]): string[] => tasks.filter((task) => task.startsWith('1_'))

test.concurrent('each instance knows which hosts can answer an interactive query, even after an instance leaves', async () => {
  const application = await create('queries')
  await application.configure({ 'num.standby.replicas': 1 })
  const start = (name: string) => application.start(host, name, { 'application.server': `${name}:80` })
  const [a, b] = await Promise.all([start('a'), start('b')])
  await Promise.all([runs(a, PARTITIONS), runs(b, PARTITIONS), application.write()])
  // Each instance learns about the other hosts from its own heartbeats, possibly after it has received its tasks.
  const answer = async (instance: StreamsInstance, word: string, standbys: number) => {
    const found = await instance.query(word).catch(() => undefined)
    return found?.count === application.countOf(word) && found.standbys.length === standbys ? found : undefined
  }
  for (const word of vocabulary) {
    const agreed = async () => {
      const answers = await Promise.all([answer(a, word, 1), answer(b, word, 1)])
      return answers[0] !== undefined && answers[0].active === answers[1]?.active ? answers : undefined
    }
    const [atA, atB] = await until(`both instances find ${word} at the same host`, agreed, WAIT_MS)
    expect(atA).toEqual(atB)
    expect([atA!.active, ...atA!.standbys].toSorted()).toEqual(['a', 'b'])
  }
  await b.close()
  await runs(a, 2 * PARTITIONS)
  for (const word of vocabulary) {
    const found = await until(`${word} is found without a standby`, () => answer(a, word, 0), WAIT_MS)
    expect(found).toEqual({ active: 'a', standbys: [], count: application.countOf(word) })
  }
  await a.close()
})

test.concurrent('standbys are placed in a different zone from their active tasks', async () => {
  const application = await create('zones')
  await application.configure({ 'num.standby.replicas': 1, 'rack.aware.assignment.tags': 'zone' })
  const start = (zone: string, index: number) => application.start(host, zone + index, { 'client.tag.zone': zone })
  const instances = await Promise.all(['east', 'east', 'west', 'west'].map(start))
  await Promise.all(instances.map((instance) => runs(instance, 2)))
  await application.reaches('Stable', 4)
  const heldIn = async (zone: StreamsInstance[]) => {
    const statuses = await Promise.all(zone.map((instance) => instance.status()))
    return statuses.flatMap(({ active, standby }) => stateful([...active, ...standby])).toSorted()
  }
  for (const zone of [instances.slice(0, 2), instances.slice(2)]) {
    const isComplete = async () => (await heldIn(zone)).join() === '1_0,1_1,1_2,1_3'
    await until('the zone has one copy of each task', isComplete, WAIT_MS)
  }
  await closeAll(...instances)
})

const warmups = { 'num.warmup.replicas': 2, 'task.offset.interval.ms': 60_000 }

test.concurrent('a new instance warms up a task before it takes the task over', async () => {
  const application = await create('warm-ups')
  const acceptableLag = 50
  await application.configure({ ...warmups, 'acceptable.recovery.lag': acceptableLag })
  const a = await application.start(host, 'a', patientTransactions)
  await application.write(2000)
  await application.expectExactCounts(host, a)
  const b = await application.start(host, 'b', patientTransactions)
  const { active, restored } = await runs(b, PARTITIONS)
  // Without a warm-up, each task would wait for about 2,500 changelog records.
  expect(stateful(active)).not.toEqual([])
  expect(restored).toBeLessThanOrEqual(acceptableLag * stateful(active).length)
  await application.write()
  await application.expectExactCounts(host, b)
  await closeAll(a, b)
})

test.concurrent('a warm-up completes even if the changelog is empty and the client cannot determine its lag', async () => {
  const application = await create('idle')
  await application.configure(warmups)
  const a = await application.start(host, 'a')
  await runs(a, 2 * PARTITIONS)
  const b = await application.start(host, 'b')
  const { standby } = await b.until('it warms up', (status) => status.standby.length === 2)
  expect(stateful((await runs(b, PARTITIONS)).active)).toEqual(standby)
  await closeAll(a, b)
})

test.concurrent('a static member gets its tasks back after a restart, without a rebalance', async () => {
  const application = await create('static')
  const start = (name: string) => application.start(host, name, { ...patientTransactions, 'group.instance.id': name })
  const [a, b] = await Promise.all([start('a'), start('b')])
  const [, { active }] = await Promise.all([runs(a, PARTITIONS), runs(b, PARTITIONS)])
  const { groupEpoch } = await application.reaches('Stable', 2)
  await b.close()
  await application.write()
  const restarted = await start('b')
  expect(await runs(restarted, PARTITIONS)).toMatchObject({ active })
  expect(await application.reaches('Stable', 2)).toMatchObject({ groupEpoch })
  await application.expectExactCounts(host, restarted)
  const twin = await application.start(host, 'twin', { 'group.instance.id': 'b' })
  expect(await twin.failure()).toContain('UnreleasedInstanceIdException')
  await closeAll(a, restarted)
})

test.concurrent('one instance can shut down the whole application', async () => {
  const application = await create('poisoned')
  // An instance that fails does not leave its group.
  await application.configure({ 'session.timeout.ms': 8000 })
  const instances = await Promise.all(['a', 'b'].map((name) => application.start(host, name)))
  await Promise.all(instances.map((instance) => runs(instance, PARTITIONS)))
  await application.send(['poison'])
  for (const instance of instances)
    await until('the instance has stopped', async () => (await instance.status()).state === 'ERROR', WAIT_MS)
  expect(await application.reaches('Empty', 0)).toMatchObject({ members: [] })
})

test.concurrent('an application waits for permission to create its internal topics', async () => {
  const secured = await startTestCluster({
    brokers: 1,
    settings: {
      ...quickStreamsSettings,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'allow.everyone.if.no.acl.found': 'true'
    }
  })
  try {
    const application = await new StreamsApplication(secured.bootstrap, 'denied').create()
    const { AclOperationTypes: operations, AclPermissionTypes: permissions, AclResourceTypes: resources } = kafkajs
    const rules = (permissionType: number, operation: number) =>
      [
        { resourceType: resources.CLUSTER, resourceName: 'kafka-cluster' },
        { resourceType: resources.TOPIC, resourceName: 'denied-counts-changelog' }
      ].map((resource) => ({
        ...resource,
        resourcePatternType: kafkajs.ResourcePatternTypes.LITERAL,
        principal: 'User:ANONYMOUS',
        host: '*',
        operation,
        permissionType
      }))
    const denials = rules(permissions.DENY, operations.CREATE)
    await withAdmin(kafkaClient(secured.bootstrap), async (admin) => {
      await admin.createAcls({ acl: [...rules(permissions.ALLOW, operations.ALL), ...denials] })
      const instance = await application.start(host, 'a')
      await application.reaches('NotReady', 1)
      await application.write()
      expect(await admin.listTopics()).not.toContain('denied-counts-changelog')
      await admin.deleteAcls({ filters: denials })
      await application.expectExactCounts(host, instance)
      await instance.close()
    })
  } finally {
    await secured.dispose()
  }
})

const longTest = isLongRun ? test : test.skip

// This test is not concurrent, because it restarts the broker.
longTest('an application keeps its offsets when it changes its protocol or its topology', async () => {
  const application = await create('changes', { lines: PARTITIONS, other: 2, counts: 1 })
  const classic = {
    'group.protocol': 'classic',
    'consumer.session.timeout.ms': 2000,
    'consumer.heartbeat.interval.ms': 300
  }
  const steps: Settings[] = [classic, {}, { topology: 'count-twice' }, classic]
  for (const settings of steps) {
    await application.write()
    const instance = await application.start(host, 'a', settings)
    await application.expectExactCounts(host, instance)
    expect((await instance.status()).active).toHaveLength(2 * PARTITIONS + ('topology' in settings ? 4 : 0))
    await instance.close()
    // A classic instance does not leave its group when it closes.
    await withAdmin(kafkaClient(cluster.bootstrap), async (admin) => {
      const isEmpty = async () => (await admin.describeGroups(['changes'])).groups[0]!.members.length === 0
      if (settings === classic) await until('the session has expired', isEmpty)
    })
    // The coordinator must load the records of both kinds of group.
    await killBroker(cluster, 1)
    await cluster.start(1)
    await cluster.ready(60_000)
  }
})
