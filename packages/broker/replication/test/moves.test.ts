import { BrokerId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { SimCluster, topicId, valuesOf } from './support/sim-cluster.ts'

const directories = async (cluster: SimCluster, id: number): Promise<string[]> =>
  (await cluster.node(id).disk.list('/data')).filter((name) => /^orders-\d+$/.test(name))

const moveTo = (cluster: SimCluster, ...replicas: number[]): void =>
  cluster.controller.setReplicas(topicId, 0, replicas.map(BrokerId))

test('a new replica copies the log and joins the ISR, and the removed replica deletes its log', async () => {
  const cluster = await SimCluster.start({ brokers: 4, replicas: [1, 2, 3] })
  cluster.append(1, ['a', 'b'])
  await cluster.settle()
  moveTo(cluster, 1, 2, 4, 3)
  await cluster.settle()
  expect(cluster.image.isr).toEqual([1, 2, 3, 4])
  expect(await valuesOf(cluster.log(4))).toEqual(['0:a', '1:b'])
  moveTo(cluster, 1, 2, 4)
  await cluster.advance(60_000)
  expect(await directories(cluster, 3)).toEqual([])
  expect(cluster.image.isr).toEqual([1, 2, 4])
})

test('pending writes and reads do not fail when a reassignment ends and the leader stays the same', async () => {
  const cluster = await SimCluster.start({ brokers: 4, replicas: [1, 2, 3] })
  cluster.cut.add('2>1')
  cluster.link(2, 1).end('broken')
  await cluster.settle()
  const append = cluster.append(1, ['waits for broker 2'])
  await cluster.settle()
  expect(append.outcome).toBeUndefined()
  moveTo(cluster, 1, 2)
  await cluster.settle()
  expect(cluster.image).toMatchObject({ leader: 1, leaderEpoch: 1 })
  expect(append.outcome).toBeUndefined()
  cluster.cut.clear()
  await cluster.advance(5_000)
  expect(append.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 })
  expect(await valuesOf(cluster.log(2))).toEqual(['0:waits for broker 2'])
})

test('pending writes fail if the reassignment makes another broker the leader', async () => {
  const cluster = await SimCluster.start({ brokers: 4, replicas: [1, 2, 3] })
  cluster.cut.add('2>1')
  cluster.link(2, 1).end('broken')
  await cluster.settle()
  const append = cluster.append(1, ['a'])
  await cluster.settle()
  moveTo(cluster, 2, 3)
  await cluster.settle()
  expect(append.outcome).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })
})

test('pending writes fail if another broker was the leader in the meantime, even if this broker learns of both elections in the same update', async () => {
  const cluster = await SimCluster.start({ brokers: 3 })
  cluster.cut.add('2>1')
  cluster.link(2, 1).end('broken')
  await cluster.settle()
  const append = cluster.append(1, ['a'])
  await cluster.settle()
  expect(append.outcome).toBeUndefined()
  const { controller } = cluster
  const known = controller.log.length
  for (const leader of [2, 1]) controller.moveLeader(topicId, 0, BrokerId(leader))
  cluster.node(1).applyMetadata(controller.log.length, controller.log.slice(known).flat())
  await cluster.settle()
  expect(cluster.image).toMatchObject({ leader: 1, leaderEpoch: 2 })
  expect(append.outcome).toMatchObject({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER })
})

test('a returning broker removes the log of a partition that was moved away while it was down', async () => {
  const cluster = await SimCluster.start({ brokers: 4, replicas: [1, 2, 3] })
  cluster.append(1, ['a'])
  await cluster.settle()
  await cluster.kill(3)
  moveTo(cluster, 1, 2, 4)
  await cluster.settle()
  await cluster.boot(3)
  await cluster.advance(60_000)
  expect(await directories(cluster, 3)).toEqual([])
  expect(await directories(cluster, 4)).toEqual(['orders-0'])
})

test('a returning broker keeps the log of a reassigned partition while the partition has no leader, because the log might be the only copy', async () => {
  const cluster = await SimCluster.start({ brokers: 4, replicas: [1, 2, 3] })
  cluster.append(1, ['a'])
  await cluster.settle()
  await cluster.kill(3)
  moveTo(cluster, 1)
  await cluster.kill(1)
  await cluster.boot(3)
  await cluster.advance(60_000)
  expect(await directories(cluster, 3)).toEqual(['orders-0'])
  await cluster.boot(1)
  await cluster.advance(60_000)
  expect(await directories(cluster, 1)).toEqual(['orders-0'])
  expect(await directories(cluster, 3)).toEqual([])
})
