import { expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import { replicationMetrics } from '../../src/index.ts'
import { recordingMetrics } from '../support/recording-metrics.ts'
import { p0, SimCluster, topic, topicId } from '../support/sim-cluster.ts'

test('a partition does not count as under-replicated during a reassignment, and its copy traffic is counted separately', async () => {
  const { metrics, values, scrape } = recordingMetrics()
  // All brokers write their gauges to the same registry, so the leader must be the broker that writes last.
  const cluster = await SimCluster.start({ brokers: 3, replicas: [3, 1], metrics })
  const value = (name: keyof typeof replicationMetrics, ...labels: string[]): number =>
    values.get([replicationMetrics[name].name, ...labels].join(' ')) ?? 0
  for (let index = 0; index < 20; index++) cluster.append(3, ['v'.repeat(1000)])
  await cluster.settle()
  const before = value('replicationBytesOut')
  expect(value('reassignmentBytesOut')).toBe(0)

  await cluster.kill(2)
  const [one, two, three] = [1, 2, 3].map(BrokerId) as [BrokerId, BrokerId, BrokerId]
  const reassignment = { original: [three, one], target: [three, two] }
  cluster.controller.commit([{ type: 'reassignment', topicId, partition: p0, reassignment }])
  cluster.controller.setReplicas(topicId, 0, [three, two, one])
  await cluster.settle()
  scrape()
  expect(value('reassigningPartitions')).toBe(1)
  expect(value('underReplicatedPartitions')).toBe(0)
  expect(value('partitionUnderReplicated', topic, '0')).toBe(0)
  expect(value('catchUpBytesLeft', '2')).toBeGreaterThan(20_000)
  expect([value('followerLag', '2'), value('followerExistingLag', '2')]).toEqual([20, 0])

  await cluster.boot(2)
  expect(cluster.image.isr).toContain(2)
  const copied = value('replicationBytesOut') - before
  expect(copied).toBeGreaterThan(20_000)
  expect(value('catchUpBytes')).toBe(copied)
  expect(value('reassignmentBytesOut')).toBe(copied)
  expect(value('reassignmentBytesIn')).toBe(copied)
})
