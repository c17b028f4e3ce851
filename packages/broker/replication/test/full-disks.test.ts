import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { SimCluster, valuesOf } from './support/sim-cluster.ts'

/** Three brokers with one record each. Broker 1 is the leader. */
async function filled(): Promise<SimCluster> {
  const cluster = await SimCluster.start({ minIsr: 2 })
  cluster.append(1, ['first'])
  await cluster.settle()
  expect(cluster.image.leader).toBe(1)
  return cluster
}

/** Reduces the free space of a log dir below log.dir.reserved.bytes. The broker notices within a second. */
async function shorten(cluster: SimCluster, ...ids: number[]): Promise<void> {
  for (const id of ids) {
    cluster.disks.get(id)!.room = () => 200_000_000
    cluster.controller.short.add(id)
  }
  await cluster.advance(1_000)
}

/** Sends a record to the current leader. Like a client, it retries if the record is rejected. */
async function send(cluster: SimCluster, value: string): Promise<void> {
  for (let attempt = 0; attempt < 50; attempt++) {
    const sent = cluster.append(cluster.image.leader, [value])
    await cluster.advance(100)
    if (sent.outcome?.errorCode === ErrorCode.NONE) return
  }
  throw new Error(`nobody took ${value}`)
}

describe('a leader that is low on disk space', () => {
  test('rejects a record and immediately transfers its leadership, without shrinking the ISR', async () => {
    const cluster = await filled()
    await shorten(cluster, 1)
    const refused = cluster.append(1, ['second'])
    await cluster.settle()
    expect(refused.outcome?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(cluster.image).toMatchObject({ leader: 2, isr: [1, 2, 3] })
    await send(cluster, 'second')
    expect(await valuesOf(cluster.log(1))).toEqual(['0:first', '1:second'])
  })

  test('stays the leader while there are no writes', async () => {
    const cluster = await filled()
    await shorten(cluster, 1)
    await cluster.advance(60_000)
    expect(cluster.image).toMatchObject({ leader: 1, leaderEpoch: 0 })
  })

  test('keeps its partitions while no other broker has space', async () => {
    const cluster = await filled()
    await shorten(cluster, 1, 2, 3)
    const before = cluster.answered
    for (let count = 0; count < 600; count++) {
      cluster.append(1, ['refused'])
      await cluster.advance(100)
    }
    expect(cluster.image).toMatchObject({ leader: 1, leaderEpoch: 0, isr: [1, 2, 3] })
    expect(cluster.answered - before).toBeLessThan(20)
  })
})

describe('a follower whose disk is full', () => {
  test('leaves the ISR immediately so that producers do not wait for it, and rejoins later', async () => {
    const cluster = await filled()
    cluster.fillDisk(3)
    const waiting = cluster.append(1, ['second'])
    await cluster.advance(2_000)
    expect(waiting.outcome?.errorCode).toBe(ErrorCode.NONE)
    expect(cluster.image).toMatchObject({ leader: 1, leaderEpoch: 0, isr: [1, 2] })
    cluster.fillDisk(3, false)
    await cluster.advance(5_000)
    expect(new Set(cluster.image.isr)).toEqual(new Set([1, 2, 3]))
  })
})

describe('a leader whose disk is full', () => {
  test('hands off leadership and its unwritten records to another replica, and resumes as a follower once it has space', async () => {
    const cluster = await filled()
    cluster.fillDisk(1)
    const waiting = cluster.append(1, ['second'])
    await cluster.advance(3_000)
    expect(waiting.outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    expect(cluster.image).toMatchObject({ leader: 2, isr: [2, 3] })
    await send(cluster, 'third')
    expect(await valuesOf(cluster.log(2))).toEqual(['0:first', '1:second', '2:third'])
    cluster.fillDisk(1, false)
    await cluster.advance(5_000)
    expect(new Set(cluster.image.isr)).toEqual(new Set([1, 2, 3]))
    expect(await valuesOf(cluster.log(1))).toEqual(['0:first', '1:second', '2:third'])
  })

  test('stays the leader if too few other replicas remain, and resumes serving once it has space', async () => {
    const cluster = await filled()
    await cluster.kill(3)
    cluster.fillDisk(1)
    cluster.append(1, ['second'])
    await cluster.advance(3_000)
    const refused = cluster.append(cluster.image.leader, ['third'])
    await cluster.settle()
    expect(refused.outcome?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    cluster.fillDisk(1, false)
    await cluster.advance(3_000)
    await send(cluster, 'third')
    for (const id of [1, 2]) expect(await valuesOf(cluster.log(id))).toEqual(['0:first', '1:second', '2:third'])
  })
})
