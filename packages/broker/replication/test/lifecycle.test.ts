import { describe, expect, test } from '@jest/globals'
import { BrokerId, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { LeadershipEvent } from '../src/index.ts'
import { recordingMetrics } from './support/recording-metrics.ts'
import { recordingLogger } from './support/recording-logger.ts'
import { p0, SimCluster, topic, topicId, valuesOf } from './support/sim-cluster.ts'

/** A logger that records `error` and `warn` lines. */
describe('topics', () => {
  test('deleting a topic removes its logs, streams and pending requests', async () => {
    const cluster = await SimCluster.start()
    cluster.append(1, ['a'])
    await cluster.settle()
    cluster.stickDisk(2)
    const waiting = cluster.append(1, ['b'])
    const fetched = cluster.fetch(1, 1, { maxWaitMs: 60_000 })
    await cluster.settle()
    cluster.controller.removeTopic(topicId)
    cluster.freeDisk(2)
    await cluster.settle()
    expect(waiting.outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(fetched.outcome?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID)
    expect(cluster.append(1, ['c']).outcome?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID)
    for (const id of [1, 2, 3]) expect(cluster.log(id)).toBeUndefined()
    expect(cluster.liveLinks()).toHaveLength(0)
  })

  test('the logs of a topic with hundreds of partitions are deleted in batches', async () => {
    const cluster = await SimCluster.start({ replicas: [1] })
    const many = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
    cluster.controller.createTopic(
      many,
      'many',
      Array.from({ length: 300 }, () => [BrokerId(1)])
    )
    await cluster.settle()
    const { disk } = cluster.node(1)
    const removals = { all: 0, inFlight: 0, most: 0 }
    disk.intercept(async ({ kind }) => {
      if (kind !== 'remove') return
      removals.all++
      removals.most = Math.max(removals.most, ++removals.inFlight)
      await new Promise((resolve) => void setImmediate(resolve))
      removals.inFlight--
    })
    cluster.controller.removeTopic(many)
    await cluster.settle()
    while (removals.all < 300) await new Promise((resolve) => void setImmediate(resolve))
    await cluster.settle()
    expect((await disk.list('/data')).filter((name) => /^many-\d+$/.test(name))).toEqual([])
    expect(removals.most).toBeLessThanOrEqual(64)
  })

  test('are served as soon as the metadata makes this broker the leader, even with hundreds of partitions', async () => {
    const cluster = await SimCluster.start({ replicas: [1] })
    const many = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
    const replicas = Array.from({ length: 300 }, () => [BrokerId(1)])
    cluster.controller.createTopic(many, 'many', replicas)
    await cluster.settle()
    cluster.controller.fence(BrokerId(1))
    cluster.controller.unfence(BrokerId(1))
    while (cluster.deliverMetadata(cluster.node(1)));
    const appended = replicas.map((_, partition) => cluster.append(1, ['a'], { topicId: many, partition }))
    await cluster.settle()
    expect(new Set(appended.map(({ outcome }) => outcome?.errorCode))).toEqual(new Set([ErrorCode.NONE]))
  })

  test('are treated as new topics if they are recreated with the same name', async () => {
    const cluster = await SimCluster.start()
    cluster.append(1, ['old'])
    await cluster.settle()
    const again = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
    cluster.controller.removeTopic(topicId)
    cluster.controller.createTopic(again, topic, [[1, 2, 3].map(BrokerId)])
    await cluster.settle()
    const appended = cluster.append(1, ['new'], { topicId: again })
    await cluster.settle()
    expect(appended.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 })
    expect(await valuesOf(cluster.node(3).log(again, p0)!)).toEqual(['0:new'])
  })

  test('B8, B9: a log that is on disk but not in the metadata is kept, and a warning is logged', async () => {
    const lines: string[] = []
    const cluster = await SimCluster.start({ logger: recordingLogger(lines) })
    cluster.append(1, ['a'])
    await cluster.settle()
    await cluster.kill(3)
    cluster.controller.removeTopic(topicId)
    await cluster.settle()
    await cluster.boot(3)
    const strays = lines.filter((line) => line.startsWith('Found logs on disk for partitions that are not assigned'))
    expect(strays).toEqual([expect.stringContaining('"examples":["orders-0"]')])
    expect(await cluster.node(3).disk.list('/data')).toContain('orders-0')
  })

  test('an empty topic that was deleted while the broker was down leaves no directory behind', async () => {
    const cluster = await SimCluster.start()
    const directories = async () =>
      (await cluster.node(3).disk.list('/data')).filter((name) => name.startsWith('orders'))
    expect(await directories()).toEqual(['orders-0'])
    await cluster.kill(3)
    cluster.controller.removeTopic(topicId)
    await cluster.settle()
    await cluster.boot(3)
    expect(await directories()).toEqual([])

    const again = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
    cluster.controller.createTopic(again, topic, [[1, 2, 3].map(BrokerId)])
    await cluster.settle()
    const appended = cluster.append(1, ['new'], { topicId: again })
    await cluster.settle()
    expect(appended.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 })
    expect(await valuesOf(cluster.node(3).log(again, p0)!)).toEqual(['0:new'])
  })
})

test('a broker does not report a recreated topic as served while the old log is still being deleted', async () => {
  const cluster = await SimCluster.start({ replicas: [1] })
  cluster.append(1, ['old'])
  await cluster.advance(6_000)
  cluster.stickDisk(1)
  cluster.controller.removeTopic(topicId)
  cluster.controller.createTopic(TopicId('AAAAAAAAAAAAAAAAAAAAAQ'), topic, [[BrokerId(1)]])
  await cluster.settle()
  expect(cluster.node(1).manager.settled).toBe(false)
  cluster.freeDisk(1)
  await cluster.settle()
  expect(cluster.node(1).manager.settled).toBe(true)
})

test('a broker reports when it is serving all the partitions that it should lead', async () => {
  const cluster = await SimCluster.start({ replicas: [1] })
  const { manager, settledAt } = cluster.node(1)
  const again = TopicId('AAAAAAAAAAAAAAAAAAAAAQ')
  cluster.controller.createTopic(again, 'more', [[BrokerId(1)], [BrokerId(1)]])
  cluster.deliverMetadata(cluster.node(1))
  expect(manager.settled).toBe(false)
  const before = settledAt.length
  await cluster.settle()
  expect(manager.settled).toBe(true)
  expect(settledAt).toHaveLength(before + 1)
  for (const partition of [0, 1]) {
    const appended = cluster.append(1, ['a'], { topicId: again, partition })
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  }
})

describe('config changes', () => {
  test('lowering min.insync.replicas completes pending writes', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.stickDisk(2)
    const appended = cluster.append(1, ['a'])
    await cluster.kill(3)
    await cluster.kill(2)
    expect(appended.outcome).toBeUndefined()
    cluster.setSettings(topic, { 'min.insync.replicas': 1 })
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('are applied to the log if they affect log settings', async () => {
    const cluster = await SimCluster.start()
    cluster.setSettings(topic, { 'max.message.bytes': 100 })
    await cluster.settle()
    const appended = cluster.append(1, ['v'.repeat(200)])
    expect(appended.outcome?.errorCode).toBe(ErrorCode.MESSAGE_TOO_LARGE)
    expect(cluster.log(3).config['max.message.bytes']).toBe(100)
  })
})

describe('a disk failure', () => {
  test('is logged when it occurs on a leader, and another broker takes over as leader', async () => {
    const lines: string[] = []
    const cluster = await SimCluster.start({ minIsr: 2, logger: recordingLogger(lines) })
    cluster.failDisk(1)
    const appended = cluster.append(1, ['a'], { acks: 1 })
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(appended.outcome?.errorMessage).toContain('orders-0 is offline on this broker: the log dir /data is offline')
    expect(cluster.image).toMatchObject({ leader: 2, isr: [2, 3] })
    expect(lines.some((line) => line.startsWith('A replica is offline on this broker'))).toBe(true)
    const next = cluster.append(2, ['b'])
    await cluster.settle()
    expect(next.outcome?.errorCode).toBe(ErrorCode.NONE)
    await cluster.advance(20_000)
    expect(cluster.image.isr).toEqual([2, 3])
  })

  test('removes only the affected follower from the ISR if the disk belongs to a follower', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.failDisk(3)
    const appended = cluster.append(1, ['a'])
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
    expect(cluster.image).toMatchObject({ leader: 1, isr: [1, 2] })
    const again = cluster.append(1, ['b'])
    await cluster.settle()
    expect(again.outcome?.errorCode).toBe(ErrorCode.NONE)
    await cluster.advance(16_000)
    expect(cluster.image.isr).toEqual([1, 2])
  })
})

describe('shutting down', () => {
  test('completes pending requests, closes the streams and rejects further requests', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.stickDisk(2)
    const waiting = cluster.append(1, ['a'])
    const fetched = cluster.fetch(1, 0, { maxWaitMs: 60_000 })
    await cluster.settle()
    const events: LeadershipEvent[] = []
    cluster.node(1).manager.onLeadership((event) => void events.push(event))
    const down = cluster.node(1).manager.shutdown()
    await cluster.settle()
    await down
    expect(waiting.outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(fetched.outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(events).toMatchObject([{ topic, leading: false, leaderEpoch: 0 }])
    expect(cluster.append(1, ['b']).outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(cluster.liveLinks().filter(({ leaderId, followerId }) => leaderId === 1 || followerId === 1)).toEqual([])
    cluster.freeDisk(2)
    await cluster.settle()
  })
})

test('a leadership event identifies the broker, the partition and the epoch', async () => {
  const cluster = await SimCluster.start()
  const events: string[] = []
  for (const id of [1, 2, 3]) {
    cluster.node(id).manager.onLeadership(({ leading, leaderEpoch }) => {
      events.push(`${id} ${leading ? 'leads' : 'stops'} in ${leaderEpoch}`)
    })
  }
  cluster.controller.moveLeader(topicId, 0, BrokerId(3))
  await cluster.settle()
  await cluster.kill(3)
  expect(events).toEqual(['1 stops in 0', '3 leads in 1', '1 leads in 2'])
})

test('metrics use the names that Kafka dashboards expect', async () => {
  const { metrics, values, scrape } = recordingMetrics()
  const cluster = await SimCluster.start({ minIsr: 2, metrics })
  cluster.append(1, ['a', 'b'])
  await cluster.settle()
  const fetched = cluster.fetch(1, 0)
  expect(values.get('kafka_server_brokertopicmetrics_messagesin_total orders')).toBe(2)
  expect(values.get('kafka_server_brokertopicmetrics_bytesout_total orders')).toBe(fetched.outcome?.records.length)
  // There is also a total for all topics, as in Kafka.
  expect(values.get('kafka_server_brokertopicmetrics_messagesin_total')).toBe(2)
  expect(values.get('kafka_server_brokertopicmetrics_totalproducerequests_total orders')).toBe(1)
  expect(values.get('kafka_server_brokertopicmetrics_totalfetchrequests_total orders')).toBe(1)
  cluster.stickDisk(3)
  cluster.append(1, ['c', 'd', 'e'])
  await cluster.advance(16_000)
  // All brokers of this cluster write to the same registry. Each broker only reports the partitions that it leads.
  scrape()
  expect(values.get('gregor_replication_follower_lag_records 3')).toBe(3)
  expect(values.get('gregor_replication_follower_existing_lag_records 3')).toBe(3)
  expect(values.get('gregor_replication_follower_lag_records 2')).toBe(0)
  expect(values.get('gregor_replication_stream_window_bytes 3')).toBeGreaterThan(0)
  cluster.freeDisk(3)
  await cluster.settle()
  expect(values.get('kafka_server_replicamanager_isrshrinks_total')).toBe(1)
  expect(values.get('kafka_server_replicamanager_isrexpands_total')).toBe(1)
  await cluster.kill(3)
  await cluster.kill(2)
  // The brokers above share one metrics registry, so use a separate cluster to check the gauges of a single live
  // broker.
  const alone = recordingMetrics()
  const single = await SimCluster.start({ brokers: 1, minIsr: 2, metrics: alone.metrics })
  alone.scrape()
  expect(single.image.leader).toBe(1)
  expect(alone.values.get('kafka_server_replicamanager_leadercount')).toBe(1)
  expect(alone.values.get('kafka_server_replicamanager_partitioncount')).toBe(1)
  expect(alone.values.get('kafka_server_replicamanager_underreplicatedpartitions')).toBe(0)
  expect(alone.values.get('kafka_server_replicamanager_atminisrpartitioncount')).toBe(1)
  expect(alone.values.get('kafka_cluster_partition_insyncreplicascount orders 0')).toBe(1)
  single.controller.removeTopic(topicId)
  await single.settle()
  alone.scrape()
  expect([...alone.values.keys()].filter((key) => key.includes('orders'))).toEqual([])
  scrape()
})
