import { describe, expect, test } from '@jest/globals'
import { defaultBrokerConfig } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import type { ReplicationRates } from '../../src/throttle/replication-throttles.ts'
import { SimCluster, topic } from '../support/sim-cluster.ts'

const RECORD_BYTES = 10_000
const RECORDS = 300

/** Starts a cluster in which broker 3 has been down and is 3 MB behind. The rates apply to all brokers. */
async function behind(rates: Partial<ReplicationRates>, options = {}): Promise<SimCluster> {
  const cluster = await SimCluster.start({ minIsr: 2, ...options })
  await cluster.kill(3)
  for (let index = 0; index < RECORDS; index++) cluster.append(1, ['v'.repeat(RECORD_BYTES)])
  await cluster.settle()
  cluster.config = { ...cluster.config, ...rates }
  for (const id of [1, 2]) cluster.node(id).manager.configureRates({ ...defaultBrokerConfig, ...rates })
  return cluster
}

/** Returns how many kilobytes broker 3 has copied after the given number of seconds. */
async function copied(cluster: SimCluster, seconds: number): Promise<number> {
  await cluster.bootFenced(3)
  await cluster.advance(seconds * 1000)
  return (cluster.log(3).logEndOffset * RECORD_BYTES) / 1000
}

/** Checks that broker 3 copies 200 kB per second and eventually catches up. */
async function expectThrottled(cluster: SimCluster): Promise<void> {
  const kilobytes = await copied(cluster, 5)
  expect(kilobytes).toBeGreaterThan(900)
  expect(kilobytes).toBeLessThan(1300)
  await cluster.advance(15_000)
  expect(cluster.log(3).logEndOffset).toBe(RECORDS)
}

test('leader.replication.throttled.rate, leader.replication.throttled.replicas: limit the rate at which a leader sends records', async () => {
  const cluster = await behind({ 'leader.replication.throttled.rate': 200_000 })
  cluster.setSettings(topic, { 'leader.replication.throttled.replicas': ['0:1'] })
  await expectThrottled(cluster)
})

test('follower.replication.throttled.rate, follower.replication.throttled.replicas: limit the rate at which a follower copies records', async () => {
  const cluster = await behind({ 'follower.replication.throttled.rate': 200_000 })
  cluster.setSettings(topic, { 'follower.replication.throttled.replicas': ['0:3'] })
  await expectThrottled(cluster)
})

test('replica.catchup.max.bytes.per.second: the limit applies to catch-up traffic but not to newly produced records', async () => {
  const cluster = await behind({ 'replica.catchup.max.bytes.per.second': 200_000 })
  await cluster.bootFenced(3)
  await cluster.settle()
  // Producers write faster than the limit.
  for (let second = 0; second < 5; second++) {
    for (let index = 0; index < 50; index++) cluster.append(1, ['v'.repeat(RECORD_BYTES)])
    await cluster.advance(1000)
  }
  const kilobytes = (cluster.log(3).logEndOffset * RECORD_BYTES) / 1000
  expect(kilobytes).toBeGreaterThan(2500 + 900)
  expect(kilobytes).toBeLessThan(2500 + 1300)
})

test('throttled partitions on a follower do not block its other partitions', async () => {
  const config = { 'replica.fetch.response.max.bytes': 200_000, 'follower.replication.throttled.rate': 0 }
  const cluster = await SimCluster.start({ partitions: 4, config })
  cluster.setSettings(topic, { 'follower.replication.throttled.replicas': ['0:3', '1:3', '2:3'] })
  await cluster.kill(3)
  for (let index = 0; index < 100; index++) {
    for (let partition = 0; partition < 4; partition++) cluster.append(1, ['v'.repeat(RECORD_BYTES)], { partition })
  }
  await cluster.settle()
  await cluster.bootFenced(3)
  await cluster.advance(30_000)
  expect([0, 1, 2].map((partition) => cluster.log(3, partition).logEndOffset < 50)).toEqual([true, true, true])
  expect(cluster.log(3, 3).logEndOffset).toBe(100)
})

test('the catch-up limit does not apply to a partition that is rejecting writes', async () => {
  const cluster = await behind({ 'replica.catchup.max.bytes.per.second': 1000 })
  await cluster.kill(2)
  expect(await copied(cluster, 1)).toBe(3000)
})

describe.each([
  ['leader.replication.throttled.rate', 'leader.replication.throttled.replicas'],
  ['follower.replication.throttled.rate', 'follower.replication.throttled.replicas']
] as const)('%s', (rate, replicas) => {
  test('does not apply to other replicas', async () => {
    const cluster = await behind({ [rate]: 1000 })
    cluster.setSettings(topic, { [replicas]: ['0:2', '1:1', '1:3'] })
    expect(await copied(cluster, 1)).toBe(3000)
  })

  test('does not apply to an in-sync replica', async () => {
    const cluster = await SimCluster.start({ minIsr: 3 })
    for (const id of [1, 2, 3]) cluster.node(id).manager.configureRates({ ...defaultBrokerConfig, [rate]: 0 })
    cluster.setSettings(topic, { [replicas]: ['*'] })
    await cluster.settle()
    const appended = Array.from({ length: 50 }, () => cluster.append(1, ['v'.repeat(RECORD_BYTES)]))
    await cluster.settle()
    for (const { outcome } of appended) expect(outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('pauses the copy while the rate is 0', async () => {
    const cluster = await behind({ [rate]: 0 })
    cluster.setSettings(topic, { [replicas]: ['*'] })
    expect(await copied(cluster, 60)).toBeLessThan(200)
    for (const id of [1, 2, 3]) cluster.node(id).manager.configureRates(defaultBrokerConfig)
    await cluster.advance(1000)
    expect(cluster.log(3).logEndOffset).toBe(RECORDS)
  })
})
