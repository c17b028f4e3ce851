import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { FindCoordinatorApi } from '@gregor/protocol/messages/find-coordinator'
import { ListGroupsApi } from '@gregor/protocol/messages/list-groups'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { kafkaClient, listGroups, withAdmin } from '../../../../test/support/clients/kafka.ts'
import { rawClient } from '../../../../test/support/clients/raw-client.ts'
import { until } from '../../../../test/support/until.ts'
import { createCluster, type TestCluster } from '../src/index.ts'

let cluster: TestCluster
let kafka: Kafka

beforeAll(async () => {
  cluster = await createCluster({
    brokers: 3,
    topics: { ready: { partitions: 2, replicas: 2, config: { 'retention.ms': 7_200_000 } } }
  })
  kafka = kafkaClient(cluster.bootstrapServers)
})
beforeEach(() => cluster.clear())
afterEach(() => {
  cluster.heal()
  for (const id of [1, 2, 3]) {
    const broker = cluster.broker(id)
    if (broker.state === 'paused') broker.resume()
  }
})
afterAll(() => cluster.stop())

async function produce(topic: string, values: readonly string[], client = kafka): Promise<void> {
  const producer = client.producer({ idempotent: true, maxInFlightRequests: 1 })
  await producer.connect()
  try {
    await producer.send({ topic, messages: values.map((value) => ({ value })) })
  } finally {
    await producer.disconnect()
  }
}

async function consume(topic: string, count: number): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: `readers-of-${topic}`, maxWaitTimeInMs: 100 })
  const values: string[] = []
  await consumer.connect()
  try {
    await consumer.subscribe({ topics: [topic], fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void values.push(String(message.value)) })
    await until(`${count} records are read`, () => values.length >= count)
    return values
  } finally {
    await consumer.disconnect()
  }
}

describe('an in-process cluster', () => {
  test('replicates records and lets a group consume them immediately', async () => {
    await cluster.createTopic('orders', { config: { 'min.insync.replicas': 3 } })
    await produce('orders', ['one', 'two'])
    expect(await consume('orders', 2)).toEqual(['one', 'two'])
  })

  test('keeps acknowledged records when the leader is killed', async () => {
    await cluster.createTopic('orders')
    await produce('orders', ['before'])
    const leader = cluster.leaderOf('orders')
    await leader.kill()
    expect(leader.state).toBe('down')
    await produce('orders', ['after'])
    await leader.restart()
    expect(leader.state).toBe('running')
    expect(await consume('orders', 2)).toEqual(['before', 'after'])
  })

  test('keeps working while a broker is paused, and lets that broker rejoin when it resumes', async () => {
    await cluster.createTopic('orders')
    const leader = cluster.leaderOf('orders')
    leader.pause()
    expect(leader.state).toBe('paused')
    await until('another one leads', () => cluster.leaderOf('orders') !== leader)
    // The existing client would wait 30 seconds for the paused broker.
    const others = kafkaClient(cluster.brokers.filter((address) => address !== leader.address).join())
    await produce('orders', ['meanwhile'], others)
    leader.resume()
    await produce('orders', ['together'])
    expect(await consume('orders', 2)).toEqual(['meanwhile', 'together'])
  })

  test('removes an isolated broker from the ISR and adds it back once the network heals', async () => {
    await cluster.createTopic('orders')
    const { id } = cluster.leaderOf('orders')
    const others = [1, 2, 3].filter((other) => other !== id)
    cluster.partition([id], others)
    await until('another one leads', () => cluster.leaderOf('orders').id !== id)
    cluster.heal()
    await produce('orders', ['again'])
    expect(await consume('orders', 1)).toEqual(['again'])
  })

  test('blocks writes while a disk is full', async () => {
    await cluster.createTopic('orders', { replicas: 1 })
    const leader = cluster.leaderOf('orders')
    leader.fillDisk()
    let written = false
    const producing = produce('orders', ['patient']).then(() => {
      written = true
    })
    await new Promise((resolve) => {
      setTimeout(resolve, 300)
    })
    expect(written).toBe(false)
    leader.freeDisk()
    await producing
  })

  test('loses no records in a controlled restart', async () => {
    await cluster.createTopic('orders')
    await produce('orders', ['kept'])
    for (const id of [1, 2, 3]) await cluster.broker(id).restart()
    expect(await consume('orders', 1)).toEqual(['kept'])
  })

  test('clear() removes groups right after a restart, while coordinators are moving', async () => {
    for (const id of [1, 2, 3]) {
      await cluster.createTopic('orders')
      await produce('orders', ['old'])
      await consume('orders', 1)
      await cluster.broker(id).restart()
      await cluster.clear()
      expect(await withAdmin(kafka, listGroups)).toEqual([])
    }
  })

  test('clear() removes groups whose consumers could not leave', async () => {
    await cluster.createTopic('orders')
    await produce('orders', ['old'])
    cluster.failNext('LeaveGroup', { error: 'NOT_COORDINATOR' })
    await consume('orders', 1)
    await cluster.clear()
    expect(await withAdmin(kafka, listGroups)).toEqual([])
  })

  test('clear() removes KIP-848 groups whose members disappeared without leaving', async () => {
    await cluster.createTopic('orders')
    const join = {
      groupId: 'silent',
      memberId: 'one',
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: ['orders'],
      topicPartitions: []
    }
    const clients = await Promise.all(cluster.brokers.map((address) => rawClient(Number(address.split(':')[1]))))
    await until('its coordinator lets it join', async () => {
      const responses = await Promise.all(clients.map((client) => client.request(ConsumerGroupHeartbeatApi, 1, join)))
      return responses.some(({ errorCode }) => errorCode === ErrorCode.NONE)
    })
    for (const client of clients) client.close()
    await cluster.clear()
    expect(await withAdmin(kafka, listGroups)).toEqual([])
  })

  test('clear() empties a declared topic but keeps its partitions, replicas and configs', async () => {
    const stateOfReady = () =>
      withAdmin(kafka, async (admin) => {
        const { topics } = await admin.fetchTopicMetadata({ topics: ['ready'] })
        const resources = [{ type: 2, name: 'ready', configNames: ['retention.ms'] }]
        const described = await admin.describeConfigs({ resources, includeSynonyms: false })
        return {
          replicas: topics[0]!.partitions.map(({ replicas }) => replicas.length),
          ends: (await admin.fetchTopicOffsets('ready')).map(({ high }) => high),
          retention: described.resources[0]!.configEntries[0]!.configValue
        }
      })
    const declared = { replicas: [2, 2], ends: ['0', '0'], retention: '7200000' }
    await produce('ready', ['old'])
    await withAdmin(kafka, (admin) => admin.createPartitions({ topicPartitions: [{ topic: 'ready', count: 5 }] }))
    await cluster.clear()
    expect(await stateOfReady()).toEqual(declared)

    await cluster.createTopic('ready', { config: { 'retention.ms': 1000 } })
    expect(await stateOfReady()).toEqual({ replicas: [3], ends: ['0'], retention: '1000' })
    await expect(cluster.createTopic('ready')).rejects.toThrow('TOPIC_ALREADY_EXISTS')
    await cluster.deleteTopic('ready')
    await cluster.broker(3).stop()
    await cluster.clear()
    await cluster.broker(3).restart()
    expect(await stateOfReady()).toEqual(declared)
  })

  test('clear() removes topics and groups', async () => {
    await cluster.createTopic('orders')
    await produce('orders', ['old'])
    await consume('orders', 1)
    await cluster.clear()
    await withAdmin(kafka, async (admin) => {
      expect((await admin.listTopics()).toSorted()).toEqual(['__consumer_offsets', 'ready'])
      expect(await listGroups(admin)).toEqual([])
    })
  })
})

describe('createCluster', () => {
  test('a single broker supports share groups, and clear() removes them even if their members are unresponsive', async () => {
    const single = await createCluster({ topics: { jobs: { partitions: 2 } } })
    const client = await rawClient(Number(single.bootstrapServers.split(':')[1]))
    try {
      const join = { groupId: 'workers', memberId: 'one', memberEpoch: 0, subscribedTopicNames: ['jobs'] }
      await until('the member has partitions', async () => {
        await client.request(FindCoordinatorApi, 4, { coordinatorKeys: ['workers'] })
        const { assignment } = await client.request(ShareGroupHeartbeatApi, 1, join)
        return assignment?.topicPartitions[0]?.partitions.length === 2
      })
      await single.clear()
      expect((await client.request(ListGroupsApi, 5, {})).groups).toEqual([])
    } finally {
      client.close()
      await single.stop()
    }
  })

  test('accepts typed configs, for all brokers or per broker', async () => {
    const racks = await createCluster({ brokers: 2, config: (id) => ({ 'broker.rack': `rack-${id}` }) })
    try {
      const { brokers } = await withAdmin(kafkaClient(racks.bootstrapServers), (admin) => admin.describeCluster())
      expect(brokers.length).toBe(2)
    } finally {
      await racks.stop()
    }
  })

  test('creates clusters that are isolated from each other', async () => {
    const [one, other] = await Promise.all([createCluster(), createCluster()])
    await Promise.all([one.createTopic('same'), other.createTopic('same')])
    expect(one.brokers).not.toEqual(other.brokers)
    await Promise.all([one.stop(), other.stop()])
  })

  test.each([
    [{ brokers: 0 }, 'createCluster: brokers is 0, but must be an integer of at least 1'],
    [{ config: { 'num.partition': 3 } }, 'there is no config num.partition; did you mean num.partitions?'],
    [{ config: { 'num.partitions': 0 } }, 'num.partitions is 0; expected a whole number from 1'],
    [{ config: { listeners: 'PLAINTEXT://:9092' } }, 'the cluster itself sets listeners']
  ])('rejects %j', async (options, problem) => {
    await expect(createCluster(options as object)).rejects.toThrow(problem)
  })
})

describe('an invalid call throws an error that explains the problem', () => {
  test.each<[string, (cluster: TestCluster) => unknown]>([
    ['broker(4): valid broker ids are 1 to 3', (used) => used.broker(4)],
    ["leaderOf('nothing', 0): there is no such partition", (used) => used.leaderOf('nothing')],
    ['partition([1], [1,2]): broker 1 is on both sides', (used) => used.partition([1], [1, 2])],
    [
      "failNext('Produse'): there is no API Produse; did you mean Produce?",
      (used) => used.failNext('Produse' as 'Produce', { error: 'NOT_CONTROLLER' })
    ],
    [
      "failNext('Heartbeat'): this type of request has no topic",
      (used) => used.failNext('Heartbeat', { error: 'NOT_COORDINATOR', topic: 'orders' })
    ],
    [
      "failNext('Produce'): there is no broker 9; valid broker ids are 1 to 3",
      (used) => used.failNext('Produce', { error: 'NOT_CONTROLLER', broker: 9 })
    ]
  ])('%s', (problem, call) => {
    expect(() => call(cluster)).toThrow(problem)
  })

  test('a topic cannot be created twice', async () => {
    await cluster.createTopic('orders')
    await expect(cluster.createTopic('orders')).rejects.toThrow("createTopic('orders'): TOPIC_ALREADY_EXISTS")
  })
})
