import { BrokerId, LeaderEpoch } from '@gregor/base'
import { buildRecordBatch } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { SimCluster, topic, topicId, valuesOf } from './support/sim-cluster.ts'

test('a new replica copies the gaps of a formerly compacted topic, even from a replica that never ran compaction', async () => {
  const cluster = await SimCluster.start({ brokers: 3, replicas: [1] })
  cluster.setSettings(topic, { 'cleanup.policy': ['compact'], 'segment.bytes': 200, 'min.cleanable.dirty.ratio': 0 })
  await cluster.settle()
  for (let count = 0; count < 10; count++) {
    const record = { key: Buffer.from('k'), value: Buffer.from(`v${count}`), timestamp: 0 }
    const options = { leaderEpoch: LeaderEpoch(0), origin: 'coordinator' } as const
    cluster.log(1).appendAsLeader(buildRecordBatch({ records: [record] }), options)
  }
  await cluster.settle()
  cluster.log(1).setHighWatermark(cluster.log(1).logEndOffset)
  await cluster.advance(40_000)
  const kept = await valuesOf(cluster.log(1))
  expect(kept).toEqual(['7:v7', '8:v8', '9:v9'])
  cluster.setSettings(topic, { 'cleanup.policy': ['delete'], 'retention.ms': -1 })
  for (const [from, to] of [
    [1, 2],
    [2, 3]
  ] as const) {
    cluster.controller.setReplicas(topicId, 0, [from, to].map(BrokerId))
    await cluster.advance(5000)
    expect(cluster.image.isr).toEqual([from, to])
    cluster.controller.setReplicas(topicId, 0, [BrokerId(to)])
    await cluster.kill(to)
    await cluster.boot(to)
    await cluster.advance(5000)
    expect(await valuesOf(cluster.log(to))).toEqual(kept)
  }
})
