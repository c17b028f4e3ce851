// Brokers running the previous release must interoperate with brokers running the current version, both during an upgrade
// and during a rollback.
import { gregorVersion } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { ConsumerGroupDescribeApi } from '@gregor/protocol/messages/consumer-group-describe'
import { ConsumerGroupHeartbeatApi } from '@gregor/protocol/messages/consumer-group-heartbeat'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { afterEach, expect, test } from '@jest/globals'
import { activeController, startTestCluster, stopBroker, type TestCluster } from '../../support/brokers/cluster.ts'
import { hasRelease, previousRelease, releaseCommand } from '../../support/brokers/releases.ts'
import { fetchOffsets, inSyncReplicas, kafkaClient, withAdmin } from '../../support/clients/kafka.ts'
import { type Load, startLoad } from '../../support/clients/load.ts'
import { rawClient } from '../../support/clients/raw-client.ts'
import { readAll } from '../../support/clients/reader.ts'
import { until } from '../../support/until.ts'

const topic = 'rolling'
const partitions = 6
const group = 'reader'
/** The highest `gregor.version` that the previous release supports. */
const PREVIOUS_LEVEL_MAX = 6

/** The `gregor` command of each broker. Undefined means the current version. */
const commands = new Map<number, string | undefined>()
let cluster: TestCluster
let load: Load | undefined
afterEach(async () => {
  await load?.stop()
  load = undefined
  await cluster?.dispose()
}, 60_000)

async function restart(id: number, command: string | undefined): Promise<void> {
  await stopBroker(cluster, id)
  commands.set(id, command)
  await cluster.start(id)
}

/** Waits until it is safe to restart the next broker. */
async function inSync(): Promise<void> {
  const whole = () =>
    withAdmin(kafkaClient(cluster.bootstrap), async (admin) =>
      (await inSyncReplicas(admin, topic)).every((isr) => isr.length === 3)
    )
  await until('all replicas are in sync', () => whole().catch(() => false), 120_000)
  const { size } = load!.acknowledged
  await until('writes continue', () => load!.acknowledged.size > size + 100)
}

/** Asks a broker to set gregor.version. Returns the error message, or null on success. */
async function setLevel(via: number, level: number, direction: 'up' | 'down' = 'up'): Promise<string | null> {
  const client = await rawClient(cluster.layout.brokers[via - 1]!.kafkaPort)
  const update = { feature: gregorVersion.name, maxVersionLevel: level, upgradeType: direction === 'up' ? 1 : 2 }
  const request = { featureUpdates: [update], timeoutMs: 10_000, validateOnly: false }
  const { errorMessage } = await client.request(UpdateFeaturesApi, 1, request)
  client.close()
  return errorMessage
}

/** Returns all broker ids, with the active controller last. */
async function inOrder(): Promise<[number, number, number]> {
  const controller = await activeController(cluster.layout)
  const [first, second] = [1, 2, 3].filter((id) => id !== controller)
  return [first!, second!, controller]
}

const upgrading = hasRelease(previousRelease) ? test : test.skip

upgrading(
  'a cluster under load is upgraded and rolled back, one broker at a time, without losing data',
  async () => {
    const old = await releaseCommand(previousRelease)
    for (const id of [1, 2, 3]) commands.set(id, old)
    cluster = await startTestCluster({ commandOf: (id) => commands.get(id) })
    const kafka = kafkaClient(cluster.bootstrap)
    await withAdmin(kafka, async (admin) => {
      const topics = [{ topic, numPartitions: partitions, replicationFactor: 3 }]
      await admin.createTopics({ topics })
      await admin.setOffsets({ groupId: group, topic, partitions: [{ partition: 0, offset: '7' }] })
    })
    load = startLoad(kafka, cluster.layout, topic)

    for (const id of await inOrder()) {
      await restart(id, undefined)
      await inSync()
    }
    expect(await setLevel(1, gregorVersion.maxLevel)).toBeNull()
    expect(await setLevel(1, PREVIOUS_LEVEL_MAX, 'down')).toBeNull()
    for (const id of await inOrder()) {
      await restart(id, old)
      await inSync()
    }

    await load.stop()
    expect(load.failures).toEqual([])
    const found = await readAll(cluster.layout, topic, { partitions })
    expect(found.map(({ value }) => value ?? '').toSorted()).toEqual([...load.acknowledged.keys()].toSorted())
    const offsets = await withAdmin(kafka, (admin) => fetchOffsets(admin, group, [topic]))
    expect(offsets[0]!.partitions.find(({ partition }) => partition === 0)!.offset).toBe('7')
  },
  400_000
)

upgrading(
  'the previous release reads group members, and a metadata log whose gregor.version was raised and lowered again',
  async () => {
    commands.clear()
    const settings = { 'offsets.topic.num.partitions': '1' }
    cluster = await startTestCluster({ brokers: 1, settings, commandOf: (id) => commands.get(id) })
    const port = cluster.layout.brokers[0]!.kafkaPort
    const kafka = kafkaClient(cluster.bootstrap)
    await withAdmin(kafka, async (admin) => {
      await admin.createTopics({ topics: [{ topic, numPartitions: partitions }] })
      await admin.setOffsets({ groupId: group, topic, partitions: [{ partition: 0, offset: '7' }] })
    })
    const run = async (command: string | undefined): Promise<void> => {
      await restart(1, command)
      await cluster.ready(60_000)
      const isrs = await withAdmin(kafka, (admin) => inSyncReplicas(admin, topic))
      expect(isrs).toEqual(Array.from({ length: partitions }, () => [1]))
      const offsets = await withAdmin(kafka, (admin) => fetchOffsets(admin, group, [topic]))
      expect(offsets[0]!.partitions.find(({ partition }) => partition === 0)!.offset).toBe('7')
    }

    expect(await setLevel(1, 4)).toBeNull()
    // A restart changes the leader of every partition, and at level 4 the log stores only those changes.
    await run(undefined)
    expect(await setLevel(1, 1, 'down')).toBeNull()
    let client = await rawClient(port)
    const member = { memberId: '', memberEpoch: 0, rebalanceTimeoutMs: 60_000, topicPartitions: [] }
    const joining = { groupId: 'members', ...member, subscribedTopicNames: [topic] }
    expect((await client.request(ConsumerGroupHeartbeatApi, 0, joining)).errorCode).toBe(ErrorCode.NONE)
    client.close()

    await run(await releaseCommand(previousRelease))
    client = await rawClient(port)
    const asked = { groupIds: ['members'], includeAuthorizedOperations: false }
    const { groups } = await client.request(ConsumerGroupDescribeApi, 1, asked)
    client.close()
    // Member type 1 means that the member uses the consumer protocol.
    expect(groups).toMatchObject([{ members: [{ subscribedTopicNames: [topic], memberType: 1 }] }])
  },
  180_000
)
