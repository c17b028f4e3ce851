// Tests the schema registry on real processes. Each test builds on the state that the previous test leaves.
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import kafkajs, { type Admin, type Producer } from 'kafkajs'
import { framePayload } from '@gregor/data'
import { permissions } from '@gregor/kafka-api'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { JoinGroupApi } from '@gregor/protocol/messages/join-group'
import { LeaveGroupApi } from '@gregor/protocol/messages/leave-group'
import { avro } from '../../../packages/services/registry/test/support/schemas.ts'
import { killBroker, startTestCluster, type TestCluster } from '../../support/brokers/cluster.ts'
import { http, type HttpOptions, urlOf } from '../../support/clients/http.ts'
import { kafkaClient } from '../../support/clients/kafka.ts'
import { rawClient } from '../../support/clients/raw-client.ts'
import { ServerWithUsers, settingsFor } from '../../support/brokers/server-with-users.ts'
import { until } from '../../support/until.ts'

const topic = '_schemas'
const fewPartitions = { 'offsets.topic.num.partitions': '1', 'transaction.state.log.num.partitions': '1' }
let cluster: TestCluster
let admin: Admin
let producer: Producer

beforeAll(async () => {
  cluster = await startTestCluster({
    settings: { ...fewPartitions, 'group.initial.rebalance.delay.ms': '0' }
  })
  admin = kafkaClient(cluster.bootstrap).admin()
  producer = kafkaClient(cluster.bootstrap).producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner })
  await Promise.all([admin.connect(), producer.connect()])
}, 90_000)

afterAll(async () => {
  await Promise.all([admin?.disconnect(), producer?.disconnect()])
  await cluster?.dispose()
})

const ask = async (broker: number, path: string, options?: HttpOptions) =>
  (await http(urlOf(cluster, broker) + path, options)).json
const register = async (broker: number, name: string) =>
  (await ask(broker, `/subjects/${name}-value/versions`, { json: avro(name) })) as { readonly id: number }

/** Joins a group, as Confluent's registry and Karapace do. Returns a function that leaves the group. */
async function runOtherRegistry(): Promise<() => Promise<void>> {
  const groupId = 'schema-registry'
  const any = await rawClient(cluster.layout.brokers[0]!.kafkaPort)
  const { port } = await until('the group has a coordinator', async () => {
    const { coordinators } = await any.request(FindCoordinatorApi, 4, { keyType: 0, coordinatorKeys: [groupId] })
    return coordinators.find(({ errorCode }) => errorCode === 0)
  })
  any.close()
  const client = await rawClient(port)
  const protocols = [{ name: 'v0', metadata: Buffer.alloc(0) }]
  const join = {
    groupId,
    memberId: '',
    sessionTimeoutMs: 120_000,
    rebalanceTimeoutMs: 120_000,
    protocolType: 'sr',
    protocols
  }
  const memberId = await until('it has joined', async () => (await client.request(JoinGroupApi, 3, join)).memberId)
  return async () => {
    await client.request(LeaveGroupApi, 2, { groupId, memberId, members: [] })
    client.close()
  }
}

test('registering the first schema creates the topic, and the schema is immediately visible on all brokers', async () => {
  for (const broker of [1, 2, 3]) expect(await ask(broker, '/subjects')).toEqual([])
  expect(await admin.listTopics()).not.toContain(topic)
  expect(await register(1, 'first')).toEqual({ id: 1 })
  for (const broker of [3, 2, 1]) expect(await ask(broker, '/schemas/ids/1')).toEqual(avro('first'))
})

test('the topic is protected until an operator removes the protection', async () => {
  const refusal = { type: 'TOPIC_AUTHORIZATION_FAILED' }
  await expect(producer.send({ topic, messages: [{ key: 'a', value: 'b' }] })).rejects.toMatchObject(refusal)
  await expect(admin.deleteTopics({ topics: [topic] })).rejects.toMatchObject(refusal)
  const configEntries = [{ name: 'gregor.protected', value: 'false' }]
  await admin.alterConfigs({
    validateOnly: false,
    resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configEntries }]
  })
  await until('it is deleted', () =>
    admin.deleteTopics({ topics: [topic], timeout: 30_000 }).then(
      () => true,
      () => false
    )
  )
  await until('the registry is empty', async () => JSON.stringify(await ask(2, '/subjects')) === '[]')
})

test("another registry's topic stays read-only until that registry stops", async () => {
  await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3 }], timeout: 30_000 })
  const stopOther = await runOtherRegistry()
  expect(await register(2, 'ours')).toMatchObject({
    error_code: 42205,
    message: expect.stringContaining('Another schema registry')
  })
  const place = { subject: 'theirs-value', version: 1 }
  const messages = [
    {
      key: JSON.stringify({ keytype: 'SCHEMA', ...place, magic: 1 }),
      value: JSON.stringify({ ...place, id: 40, ...avro('theirs') })
    }
  ]
  await producer.send({ topic, messages, compression: kafkajs.CompressionTypes.GZIP })
  expect(await register(3, 'theirs')).toEqual({ id: 40 })
  await stopOther()
  expect(await register(2, 'ours')).toEqual({ id: 41 })
  const configNames = ['cleanup.policy', 'gregor.protected']
  await until('it is compacted and protected', async () => {
    const { resources } = await admin.describeConfigs({
      includeSynonyms: false,
      resources: [{ type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configNames }]
    })
    return resources[0]!.configEntries.map(({ configValue }) => configValue).join() === 'compact,true'
  })
})

test('every broker accepts a schema id from the moment of registration until the schema is permanently deleted', async () => {
  const configEntries = [{ name: 'confluent.value.schema.validation', value: 'true' }]
  await admin.createTopics({ topics: [{ topic: 'typed', numPartitions: 3, configEntries }], timeout: 30_000 })
  const send = (partition: number, id: number) =>
    producer
      .send({
        topic: 'typed',
        compression: partition % 2,
        messages: [{ partition, value: framePayload(id, { bytes: Buffer.alloc(0) }) }]
      })
      .then(
        () => 0,
        (error: { code: number }) => error.code
      )
  const { id } = await register(1, 'typed')
  for (const partition of [0, 1, 2]) expect([await send(partition, id), await send(partition, 40)]).toEqual([0, 87])
  for (const permanent of [false, true])
    await ask(1, `/subjects/typed-value?permanent=${permanent}`, { method: 'DELETE' })
  for (const partition of [0, 1, 2]) await until('the id is refused', async () => (await send(partition, id)) === 87)
})

test('no schema is lost and no id is reused if the leader is killed between a registration and a lookup', async () => {
  const { leader } = (await admin.fetchTopicMetadata({ topics: [topic] })).topics[0]!.partitions[0]!
  const others = [1, 2, 3].filter((broker) => broker !== leader)
  const names = Array.from({ length: 20 }, (_, n) => `s${n}`)
  const last = await register(leader, 'last')
  const underway = names.map((name, n) =>
    until(`${name} is registered`, async () => (await register(others[n % 2]!, name)).id, 60_000)
  )
  await Promise.race(underway)
  await killBroker(cluster, leader)
  expect(await ask(others[0]!, `/schemas/ids/${last.id}`)).toEqual(avro('last'))
  const ids = await Promise.all(underway)
  expect(new Set(ids)).toEqual(new Set(names.map((_, n) => last.id + 1 + n)))
  for (const [n, id] of ids.entries())
    expect(await ask(others[(n + 1) % 2]!, `/schemas/ids/${id}`)).toEqual(avro(names[n]!))
})

test('users must authenticate, and the topic ACLs determine their permissions', async () => {
  const users = [
    { name: 'writer', permissions: [permissions.topic.write] },
    { name: 'reader', permissions: [permissions.topic.read] },
    { name: 'stranger', permissions: [] }
  ]
  const secured = await startTestCluster({ brokers: 1, settings: { ...settingsFor(users), ...fewPartitions } })
  try {
    const { server } = await ServerWithUsers.open(secured.layout.brokers[0]!.kafkaPort, { topic: 'a', users })
    await server.close()
    const statuses = (path: string, options?: HttpOptions) =>
      Promise.all(
        ['writer', 'reader', 'stranger', 'nobody'].map(
          async (name) => (await http(urlOf(secured) + path, { ...options, user: `${name}:secret` })).status
        )
      )
    expect(await statuses('/subjects/a-value/versions', { json: avro('A') })).toEqual([200, 403, 403, 401])
    expect(await statuses('/contexts/:.:/schemas/ids/1')).toEqual([200, 200, 403, 401])
    expect(await statuses('/subjects/a-value', { method: 'DELETE' })).toEqual([403, 403, 403, 401])
  } finally {
    await secured.dispose()
  }
})
