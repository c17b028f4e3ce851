// Brokers running the first release must interoperate with brokers running the current version, both during an upgrade
// and during a rollback.
import { gregorVersion, shareVersion } from '@gregor/metadata'
import { ErrorCode } from '@gregor/protocol'
import { AlterShareGroupOffsetsApi } from '@gregor/protocol/messages/alter-share-group-offsets'
import { DescribeShareGroupOffsetsApi } from '@gregor/protocol/messages/describe-share-group-offsets'
import { UpdateFeaturesApi } from '@gregor/protocol/messages/update-features'
import { afterEach, expect, test } from '@jest/globals'
import { activeController, startTestCluster, stopBroker, type TestCluster } from '../support/cluster.ts'
import { hasRelease, releaseCommand } from '../support/releases.ts'
import { fetchOffsets, inSyncReplicas, kafkaClient, withAdmin } from '../support/kafka.ts'
import { type Load, startLoad } from '../support/load.ts'
import { rawClient } from '../support/raw-client.ts'
import { readAll } from '../support/reader.ts'
import { until } from '../support/until.ts'

const topic = 'rolling'
const partitions = 6
const group = 'reader'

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

/** Asks a broker to set a feature level. Returns the error message, or null on success. */
async function setLevel(via: number, level: number, { name, firstLevel } = gregorVersion): Promise<string | null> {
  const client = await rawClient(cluster.layout.brokers[via - 1]!.kafkaPort)
  const update = { feature: name, maxVersionLevel: level, upgradeType: level === firstLevel ? 2 : 1 }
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

const upgrading = hasRelease('first') ? test : test.skip

upgrading(
  'a cluster under load is upgraded and rolled back, one broker at a time, without losing data',
  async () => {
    const old = await releaseCommand('first')
    for (const id of [1, 2, 3]) commands.set(id, old)
    cluster = await startTestCluster({ commandOf: (id) => commands.get(id) })
    const kafka = kafkaClient(cluster.bootstrap)
    await withAdmin(kafka, async (admin) => {
      const topics = [{ topic, numPartitions: partitions, replicationFactor: 3 }]
      await admin.createTopics({ topics })
      await admin.setOffsets({ groupId: group, topic, partitions: [{ partition: 0, offset: '7' }] })
    })
    load = startLoad(kafka, cluster.layout, topic)

    // The first two brokers registered with an old controller, which did not store their supported features. The next
    // controller stores them when it takes over.
    for (const id of await inOrder()) {
      await restart(id, undefined)
      await inSync()
    }
    const [first, second, controller] = await inOrder()
    expect(await setLevel(controller, 2)).toBeNull()
    expect(await setLevel(controller, 2, shareVersion)).toBeNull()
    expect(await setLevel(controller, 0, shareVersion)).toBeNull()

    await restart(first, old)
    const refusal = 'does not support finalized version 2 of gregor.version'
    await until('the first release is refused', () =>
      cluster.output.some(({ broker, line }) => broker === first && line.includes(refusal))
    )
    expect(await setLevel(controller, 1)).toBeNull()
    await inSync()
    expect(await setLevel(controller, 2)).toContain(`Broker ${first} only supports versions 1-1. Upgrade it first`)
    expect(await setLevel(controller, 2, shareVersion)).toContain(`Broker ${first} only supports versions 0-0`)
    for (const id of [second, controller]) {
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
  'share groups are disabled after an upgrade, and their offsets survive a rollback once they have been enabled',
  async () => {
    const old = await releaseCommand('first')
    commands.set(1, old)
    const settings = { 'offsets.topic.num.partitions': '1' }
    cluster = await startTestCluster({ brokers: 1, settings, commandOf: (id) => commands.get(id) })
    const port = cluster.layout.brokers[0]!.kafkaPort
    const kafka = kafkaClient(cluster.bootstrap)
    await withAdmin(kafka, async (admin) => {
      await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] })
      await admin.setOffsets({ groupId: group, topic, partitions: [{ partition: 0, offset: '7' }] })
    })
    const run = async (command: string | undefined): Promise<void> => {
      await restart(1, command)
      await cluster.ready(60_000)
      const offsets = await withAdmin(kafka, (admin) => fetchOffsets(admin, group, [topic]))
      expect(offsets[0]!.partitions[0]!.offset).toBe('7')
    }

    await run(undefined)
    let client = await rawClient(port)
    const start = {
      groupId: 'workers',
      topics: [{ topicName: topic, partitions: [{ partitionIndex: 0, startOffset: 3 }] }]
    }
    expect((await client.request(AlterShareGroupOffsetsApi, 0, start)).errorCode).toBe(ErrorCode.UNSUPPORTED_VERSION)
    expect(await setLevel(1, 2, shareVersion)).toBeNull()
    const { responses } = await client.request(AlterShareGroupOffsetsApi, 0, start)
    expect(responses).toMatchObject([{ partitions: [{ errorCode: ErrorCode.NONE }] }])
    expect(await setLevel(1, 0, shareVersion)).toBeNull()
    client.close()

    await run(old)
    await run(undefined)
    expect(await setLevel(1, 2, shareVersion)).toBeNull()
    client = await rawClient(port)
    const { groups } = await client.request(DescribeShareGroupOffsetsApi, 1, {
      groups: [{ groupId: 'workers', topics: null }]
    })
    client.close()
    expect(groups).toMatchObject([{ topics: [{ topicName: topic, partitions: [{ startOffset: 3 }] }] }])
  },
  180_000
)

const downgrading = hasRelease('second') ? test : test.skip

downgrading(
  'the second release reads the metadata log after gregor.version was raised to 4 and lowered again',
  async () => {
    const old = await releaseCommand('second')
    commands.set(1, old)
    cluster = await startTestCluster({ brokers: 1, commandOf: (id) => commands.get(id) })
    const kafka = kafkaClient(cluster.bootstrap)
    await withAdmin(kafka, (admin) => admin.createTopics({ topics: [{ topic, numPartitions: partitions }] }))
    const run = async (command: string | undefined): Promise<void> => {
      await restart(1, command)
      await cluster.ready(60_000)
      const isrs = await withAdmin(kafka, (admin) => inSyncReplicas(admin, topic))
      expect(isrs).toEqual(Array.from({ length: partitions }, () => [1]))
    }

    await run(undefined)
    expect(await setLevel(1, 4)).toBeNull()
    // A restart changes the leader of every partition, and the log stores only those changes.
    await run(undefined)
    expect(await setLevel(1, 1)).toBeNull()
    await run(old)
  },
  180_000
)
