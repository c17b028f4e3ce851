// Kills brokers with SIGKILL under load. Acknowledged records must not be lost or duplicated. Producers and consumers
// must keep working.
import { ZERO_TOPIC_ID } from '@gregor/base'
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals'
import type { Kafka } from 'kafkajs'
import { type TestCluster, activeController, killBroker, startTestCluster } from '../support/brokers/cluster.ts'
import { down, HealthWatch } from '../support/brokers/health-watch.ts'
import { checkHistory } from '../support/clients/history.ts'
import { inSyncReplicas, kafkaClient, withAdmin } from '../support/clients/kafka.ts'
import { type Load, startLoad } from '../support/clients/load.ts'
import { readAll } from '../support/clients/reader.ts'
import { rawClient } from '../support/clients/raw-client.ts'
import { securedByRequest } from '../support/brokers/secured-cluster.ts'
import { until } from '../support/until.ts'
import { ErrorCode, buildRecordBatch } from '@gregor/protocol'
import { ProduceApi } from '@gregor/protocol/messages/produce'

const topic = 'chaos'
const partitions = 6
/** How many times all brokers are killed together. Use CHAOS_CLUSTER_KILLS=20 for a longer run. */
const clusterKills = Number(process.env['CHAOS_CLUSTER_KILLS'] ?? 1)
let cluster: TestCluster
let kafka: Kafka
let health: HealthWatch
let load: Load | undefined
beforeEach(async () => {
  cluster = await startTestCluster({ secured: securedByRequest })
  health = new HealthWatch(cluster, { hasConsole: !securedByRequest })
  kafka = kafkaClient(cluster.bootstrap)
  await withAdmin(kafka, (admin) =>
    admin.createTopics({
      topics: [
        {
          topic,
          numPartitions: partitions,
          replicationFactor: 3,
          configEntries: [{ name: 'min.insync.replicas', value: '2' }]
        }
      ]
    })
  )
}, 90_000)
afterEach(async () => {
  await load?.stop()
  load = undefined
  await cluster?.dispose()
}, 90_000)

const kill = (id: number) => killBroker(cluster, id)

/** Freezes the process with SIGSTOP. The broker's watchdog then kills the process. */
const stop = async (id: number): Promise<void> => {
  cluster.process(id).signal('SIGSTOP')
  expect(await cluster.process(id).ended).toEqual({ code: null, signal: 'SIGKILL' })
}

const leaderOf = (partition: number) =>
  withAdmin(kafka, async (admin) => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] })
    return topics[0]!.partitions.find(({ partitionId }) => partitionId === partition)!.leader
  })

const isrIsFull = () =>
  withAdmin(kafka, async (admin) => (await inSyncReplicas(admin, topic)).every((isr) => isr.length === 3)).catch(
    () => false
  )

describe('with min.insync.replicas=2', () => {
  test.each([
    ['killing', 'the leader of partition 0'],
    ['killing', 'the active controller'],
    ['stopping', 'the leader of partition 0']
  ])('%s %s under load: no record is lost or duplicated, and writes and reads continue', async (how, who) => {
    load = startLoad(kafka, cluster.layout, topic)
    await health.expectSilentDuring(() =>
      until('the load flows', () => load!.acknowledged.size > 500 && load!.consumed.size > 100)
    )
    const victim = who === 'the active controller' ? await activeController(cluster.layout) : await leaderOf(0)
    if (how === 'killing') await kill(victim)
    else await stop(victim)
    const atDeath = { acknowledged: load.acknowledged.size, consumed: load.consumed.size }
    await health.expectNamed(down(victim))
    await until('writes continue', () => load!.acknowledged.size > atDeath.acknowledged + 500)
    await until('reads continue', () => load!.consumed.size > atDeath.consumed + 500)
    await cluster.start(victim)
    await until('the ISR is full again', isrIsFull, 60_000)
    await health.untilSilent()
    await load.stop()
    expect(load.failures).toEqual([])
    await checkHistory(cluster.layout, topic, load)
  })

  test('the cluster survives five consecutive leader kills under load', async () => {
    load = startLoad(kafka, cluster.layout, topic)
    for (let round = 0; round < 5; round++) {
      const before = load.acknowledged.size
      await until('the load flows', () => load!.acknowledged.size > before + 300)
      const victim = await leaderOf(round % partitions)
      await kill(victim)
      await until('writes continue', () => load!.acknowledged.size > before + 600)
      await cluster.start(victim)
      await until('the ISR is full again', isrIsFull, 60_000)
    }
    await load.stop()
    expect(load.failures).toEqual([])
    await checkHistory(cluster.layout, topic, load)
  })

  test('while two of three brokers are down, acks=all is rejected but acks=1 works on a live leader', async () => {
    load = startLoad(kafka, cluster.layout, topic)
    await until('the load flows', () => load!.acknowledged.size > 300)
    await load.stop()
    await kill(1)
    await until('broker 1 has left every ISR', () =>
      withAdmin(kafka, async (admin) => (await inSyncReplicas(admin, topic)).every((isr) => !isr.includes(1))).catch(
        () => false
      )
    )
    await kill(2)
    await health.expectNamed(down(1, 2))
    const led = await partitionLedBy(3)
    await until(
      'acks=all is rejected with NOT_ENOUGH_REPLICAS',
      async () => (await produceTo(3, led, -1)) === ErrorCode.NOT_ENOUGH_REPLICAS
    )
    expect(await produceTo(3, led, 1)).toBe(ErrorCode.NONE)

    await cluster.start(1)
    await cluster.start(2)
    await until('the ISR is full again', isrIsFull, 60_000)
    expect(await produceTo(await leaderOf(led), led, -1)).toBe(ErrorCode.NONE)
    const values = new Set(
      (await readAll(cluster.layout, topic, { partitions, timeoutMs: 60_000 })).map(({ value }) => value)
    )
    expect([...load.acknowledged.keys()].filter((value) => !values.has(value))).toEqual([])
  })

  test(
    'no record is lost when all three brokers are killed at the same time',
    async () => {
      load = startLoad(kafka, cluster.layout, topic)
      await until('the load flows', () => load!.acknowledged.size > 500)
      for (let round = 0; round < clusterKills; round++) {
        await Promise.all([1, 2, 3].map(kill))
        await health.expectNamed(down(1, 2, 3))
        await Promise.all([1, 2, 3].map((id) => cluster.start(id)))
        const before = load.acknowledged.size
        await until('writes continue', () => load!.acknowledged.size > before + 300, 60_000)
      }
      await until('the ISR is full again', isrIsFull, 60_000)
      await health.untilSilent()
      await load.stop()
      await checkHistory(cluster.layout, topic, load)
    },
    60_000 + clusterKills * 120_000
  )
})

async function partitionLedBy(id: number): Promise<number> {
  const found = await until(`broker ${id} leads a partition`, async () => {
    for (let partition = 0; partition < partitions; partition++) {
      const code = await produceTo(id, partition, 1)
      if (code === ErrorCode.NONE) return { partition }
    }
    return undefined
  })
  return found.partition
}

/** Writes one record directly to a broker and returns the error code. */
async function produceTo(id: number, partition: number, acks: number): Promise<number> {
  const client = await rawClient(cluster.layout.brokers.find((broker) => broker.id === id)!.kafkaPort)
  try {
    const records = buildRecordBatch({
      records: [{ key: Buffer.from('probe'), value: Buffer.from('probe'), timestamp: 1_700_000_000_000 }]
    })
    const { responses } = await client.request(ProduceApi, 11, {
      transactionalId: null,
      acks,
      timeoutMs: 2000,
      topicData: [{ name: topic, topicId: ZERO_TOPIC_ID, partitionData: [{ index: partition, records }] }]
    })
    return responses[0]!.partitionResponses[0]!.errorCode
  } finally {
    client.close()
  }
}
