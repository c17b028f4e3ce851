import { BrokerId, TimestampMs } from '@gregor/base'
import { expect, test } from '@jest/globals'
import { appendUnchecked } from '../../log/test/support/unchecked.ts'
import { SimCluster, topic, topicId } from './support/sim-cluster.ts'

test('a new replica distrusts only the batches that its leader does not vouch for', async () => {
  const cluster = await SimCluster.start({ brokers: 2, replicas: [1] })
  cluster.setSettings(topic, { 'retention.ms': -1 })
  await cluster.settle()
  appendUnchecked(cluster.log(1), [10])
  appendUnchecked(cluster.log(1), [10, 30], { declaredMs: 10 })
  cluster.log(1).noteUnchecked(1)
  await cluster.settle()
  cluster.controller.setReplicas(topicId, 0, [1, 2].map(BrokerId))
  await cluster.advance(3000)
  const copy = cluster.log(2)
  expect([copy.logEndOffset, copy.checkedEndFrom(0)]).toEqual([3, 1])
  expect(await copy.offsetForTimestamp(TimestampMs(20), copy.logEndOffset)).toMatchObject({ offset: 2 })
})
