import { describe, expect, test } from '@jest/globals'
import { BrokerId, Offset } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { defaultReplicationLimits } from '../src/index.ts'
import { SimCluster, topic, topicId, valuesOf } from './support/sim-cluster.ts'

const bytesInFlight = (cluster: SimCluster, follower: number): number =>
  cluster
    .link(follower, 1)
    .follower.inbox.flatMap(({ push }) => push)
    .reduce((sum, { records }) => sum + (records?.length ?? 0), 0)

describe('pushes', () => {
  test('are sent in one message if they come from the same event-loop iteration', async () => {
    const cluster = await SimCluster.start({ partitions: 20, replicas: [1, 2] })
    const link = cluster.link(2, 1)
    for (let partition = 0; partition < 20; partition++) cluster.append(1, ['a'], { partition })
    await cluster.pump()
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    expect(link.follower.inbox).toHaveLength(1)
    expect(link.follower.inbox[0]?.push).toHaveLength(20)
    await cluster.settle()
  })

  test('wait for earlier pushes for the same partition, and the waiting pushes are then combined', async () => {
    const cluster = await SimCluster.start({ replicas: [1, 2], config: { pushesAheadMax: 2 } })
    cluster.stickDisk(2)
    for (const value of ['a', 'b', 'c', 'd', 'e']) {
      cluster.append(1, [value])
      await cluster.settle()
    }
    expect(cluster.log(2).logEndOffset).toBe(2)
    cluster.freeDisk(2)
    await cluster.settle()
    expect(cluster.log(2).flushedOffset).toBe(5)
  })

  test.each([
    { batchBytes: 500, inFlight: 1 },
    { batchBytes: 16_000, inFlight: defaultReplicationLimits.largePushesAheadMax },
    { batchBytes: 256_000, inFlight: defaultReplicationLimits.largePushesAheadMax }
  ])(
    'with batches of $batchBytes bytes, at most $inFlight can be in flight while the follower flushes',
    async ({ batchBytes, inFlight }) => {
      const cluster = await SimCluster.start({ replicas: [1, 2] })
      cluster.stickDisk(2)
      for (let index = 0; index < 12; index++) {
        cluster.append(1, ['v'.repeat(batchBytes)])
        await cluster.settle()
      }
      expect(cluster.log(2).logEndOffset).toBe(inFlight)
      expect(cluster.log(1).highWatermark).toBe(0)
      cluster.freeDisk(2)
      await cluster.settle()
      expect(cluster.log(2).flushedOffset).toBe(12)
    }
  )

  test.each([
    { batchBytes: 500, received: 1 },
    { batchBytes: 16_000, received: 20 }
  ])(
    'of 20 batches of $batchBytes bytes in one event-loop iteration, $received are in the first push',
    async ({ batchBytes, received }) => {
      const cluster = await SimCluster.start({ replicas: [1, 2], config: { largePushesAheadMax: 1 } })
      const append = (): unknown => cluster.append(1, ['v'.repeat(batchBytes)])
      append()
      await cluster.settle()
      cluster.stickDisk(2)
      for (let index = 0; index < 20; index++) {
        append()
        // Microtasks also run between two socket reads.
        await Promise.resolve()
      }
      await cluster.settle()
      expect(cluster.log(2).logEndOffset).toBe(1 + received)
    }
  )

  test('replica.fetch.response.max.bytes: pushes stop when the window is full, and resume as the follower acknowledges', async () => {
    const config = { 'replica.fetch.response.max.bytes': 10_000, 'replica.fetch.max.bytes': 2000, pushesAheadMax: 100 }
    const cluster = await SimCluster.start({ replicas: [1, 2], config })
    cluster.stickDisk(2)
    for (let index = 0; index < 100; index++) cluster.append(1, ['v'.repeat(1000)])
    await cluster.settle()
    const sent = cluster.log(2).logEndOffset
    expect(sent).toBeGreaterThanOrEqual(9)
    expect(sent).toBeLessThanOrEqual(11)
    cluster.freeDisk(2)
    await cluster.settle()
    expect(cluster.log(2).flushedOffset).toBe(100)
  })

  test('replica.fetch.max.bytes: each push carries about this many bytes per partition', async () => {
    const config = {
      'replica.fetch.response.max.bytes': 1_000_000,
      'replica.fetch.max.bytes': 3000,
      largePushesAheadMax: 2
    }
    const cluster = await SimCluster.start({ replicas: [1, 2], config })
    cluster.stickDisk(2)
    cluster.append(1, ['v'.repeat(1000)])
    await cluster.settle()
    for (let index = 0; index < 50; index++) cluster.append(1, ['v'.repeat(1000)])
    await cluster.settle()
    expect(cluster.log(2).logEndOffset).toBeGreaterThanOrEqual(3)
    expect(cluster.log(2).logEndOffset).toBeLessThanOrEqual(5)
    cluster.freeDisk(2)
    await cluster.settle()
    expect(cluster.log(2).flushedOffset).toBe(51)
  })

  test("stop when a follower has used up its equal share of the leader's total window", async () => {
    const config = { streamsWindowBytes: 20_000, 'replica.fetch.max.bytes': 2000, pushesAheadMax: 100 }
    const cluster = await SimCluster.start({ replicas: [1, 2, 3], config })
    cluster.stickDisk(2)
    cluster.stickDisk(3)
    for (let index = 0; index < 100; index++) cluster.append(1, ['v'.repeat(1000)])
    await cluster.settle()
    for (const follower of [2, 3]) {
      expect(cluster.log(follower).logEndOffset).toBeGreaterThanOrEqual(9)
      expect(cluster.log(follower).logEndOffset).toBeLessThanOrEqual(11)
    }
    for (const follower of [2, 3]) cluster.freeDisk(follower)
    await cluster.settle()
    expect(cluster.log(3).flushedOffset).toBe(100)
  })

  test('are not blocked by partitions whose log dir is unresponsive', async () => {
    const config = { 'replica.fetch.response.max.bytes': 2000 }
    const cluster = await SimCluster.start({ partitions: 8, replicas: [1, 2], logDirs: ['/a', '/b'], config })
    const partitions = Array.from({ length: 8 }, (_, index) => index)
    const isStuck = (partition: number): boolean => cluster.log(2, partition).dir === '/b'
    expect(partitions.filter(isStuck)).toHaveLength(4)
    cluster.stickDisk(2, '/b')
    for (const partition of partitions.filter(isStuck)) cluster.append(1, ['v'.repeat(1000)], { partition })
    await cluster.settle()
    const others = partitions.filter((partition) => !isStuck(partition))
    const appended = others.map((partition) => cluster.append(1, ['v'.repeat(1000)], { partition }))
    await cluster.advance(5_000)
    for (const { outcome } of appended) expect(outcome?.errorCode).toBe(ErrorCode.NONE)
    cluster.freeDisk(2)
    await cluster.settle()
    for (const partition of partitions) expect(cluster.log(2, partition).flushedOffset).toBe(1)
  })

  test('wait while the stream is not writable', async () => {
    const cluster = await SimCluster.start({ replicas: [1, 2] })
    const link = cluster.link(2, 1)
    link.leader.setWritable(false)
    const appended = cluster.append(1, ['a'])
    await cluster.settle()
    expect(appended.outcome).toBeUndefined()
    link.leader.setWritable(true)
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('are pipelined, with up to 64 KiB in flight, if segments are small', async () => {
    const cluster = await SimCluster.start({ replicas: [1, 2] })
    cluster.setSettings(topic, { 'segment.bytes': 1_500 })
    await cluster.kill(2)
    for (let index = 0; index < 100; index++) cluster.append(1, ['v'.repeat(1000)])
    await cluster.settle()
    await cluster.bootFenced(2)
    cluster.stickDisk(2)
    await cluster.settle()
    expect(cluster.log(2).logEndOffset).toBe(62)
    cluster.freeDisk(2)
    await cluster.settle()
    expect(cluster.log(2).flushedOffset).toBe(100)
  })

  test('half of the window is reserved for in-sync partitions while another partition is catching up', async () => {
    const config = {
      'replica.fetch.response.max.bytes': 20_000,
      'replica.fetch.max.bytes': 2000,
      catchUpReadsMax: 1,
      pushesAheadMax: 100
    }
    const cluster = await SimCluster.start({ partitions: 2, replicas: [1, 2], config })
    await cluster.kill(2)
    for (let index = 0; index < 100; index++) cluster.append(1, ['v'.repeat(1000)], { partition: 0 })
    await cluster.settle()
    await cluster.bootFenced(2)
    cluster.stickDisk(2)
    await cluster.settle()
    const behind = cluster.log(2, 0).logEndOffset
    expect(behind).toBeGreaterThan(5)
    expect(behind).toBeLessThan(14)
    // The window is not full, so records of the other partition get through.
    cluster.append(1, ['new'], { partition: 1 })
    await cluster.settle()
    expect(cluster.log(2, 1).logEndOffset).toBe(1)
    cluster.freeDisk(2)
    await cluster.settle()
    expect(cluster.log(2, 0).flushedOffset).toBe(100)
  })

  test('a partition catches up if the partitions that were being read ahead of it change their leader', async () => {
    const last = defaultReplicationLimits.catchUpReadsMax
    const cluster = await SimCluster.start({ partitions: last + 1 })
    await cluster.kill(2)
    for (let partition = 0; partition <= last; partition++) {
      for (let index = 0; index < 100; index++) cluster.append(1, ['v'.repeat(200)], { partition })
    }
    await cluster.advance(1000)
    let resumeReads!: () => void
    const resumed = new Promise<void>((resolve) => (resumeReads = resolve))
    cluster.node(1).disk.intercept(({ kind }) => (kind === 'read' ? resumed : undefined))
    await cluster.bootFenced(2)
    await cluster.settle()
    for (let partition = 0; partition < last; partition++)
      cluster.controller.moveLeader(topicId, partition, BrokerId(3))
    await cluster.advance(100)
    expect(cluster.log(2, last).logEndOffset).toBe(0)
    resumeReads()
    await cluster.advance(1000)
    expect(cluster.log(2, last).logEndOffset).toBe(100)
  })

  test('the high watermark is sent with a push, or separately after a short delay if there is no push', async () => {
    const cluster = await SimCluster.start()
    cluster.append(1, ['a'])
    await cluster.settle()
    expect(cluster.log(1).highWatermark).toBe(1)
    expect(cluster.log(2).highWatermark).toBe(0)
    await cluster.advance(defaultReplicationLimits.highWatermarkLingerMs)
    expect(cluster.log(2).highWatermark).toBe(1)
  })

  test('B16: a follower restarts its log at the log start offset if retention has deleted the records that the follower needs', async () => {
    const cluster = await SimCluster.start({ minIsr: 1 })
    await cluster.kill(3)
    for (let index = 0; index < 20; index++) cluster.append(1, [`${index}`])
    await cluster.settle()
    await cluster.log(1).setLogStartOffset(Offset(15))
    await cluster.boot(3)
    const log = cluster.log(3)
    expect([log.logStartOffset, log.logEndOffset, log.highWatermark]).toEqual([15, 20, 20])
    expect(await valuesOf(log)).toEqual(['15:15', '16:16', '17:17', '18:18', '19:19'])
    expect(cluster.image.isr).toContain(3)
  })

  test('P15: pushes cause followers to delete the records that the leader has deleted', async () => {
    const cluster = await SimCluster.start()
    for (let index = 0; index < 5; index++) cluster.append(1, [`${index}`])
    await cluster.advance(10)
    await cluster.log(1).setLogStartOffset(Offset(3))
    cluster.append(1, ['5'])
    await cluster.advance(10)
    expect(cluster.log(2).logStartOffset).toBe(3)
  })
})

describe('a stream', () => {
  test('carries only heartbeats while it is idle, and the follower does not poll', async () => {
    const cluster = await SimCluster.start({ partitions: 100 })
    await cluster.advance(5000)
    const before = cluster.delivered
    await cluster.advance(60_000)
    // There are two streams, and each has two directions.
    const beats = 60_000 / defaultReplicationLimits.heartbeatMs
    expect(cluster.delivered - before).toBeLessThanOrEqual(4 * (beats + 1))
    expect(cluster.delivered - before).toBeGreaterThanOrEqual(4 * 0.9 * beats)
  })

  test('is reopened immediately after it breaks, and both sides report the break', async () => {
    const cluster = await SimCluster.start()
    cluster.link(2, 1).end('broken')
    expect(cluster.peersDown).toEqual(['2>1', '1>2'])
    const appended = cluster.append(1, ['a'])
    await cluster.advance(25)
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('is dropped by both sides if it goes silent', async () => {
    const cluster = await SimCluster.start({ config: { streamTimeoutMs: 3000, 'replica.lag.time.max.ms': 60_000 } })
    cluster.link(2, 1).frozen = true
    const appended = cluster.append(1, ['a'])
    await cluster.advance(2000)
    expect(appended.outcome).toBeUndefined()
    await cluster.advance(2500)
    expect([...cluster.peersDown].toSorted()).toEqual(['1>2', '2>1'])
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('survives a pause of the local process', async () => {
    const cluster = await SimCluster.start({ config: { streamTimeoutMs: 3000 } })
    cluster.time.nowMs += 20_000
    await cluster.advance(2000)
    expect(cluster.peersDown).toEqual([])
  })

  test('is retried with backoff while the leader is down, until the metadata names another leader', async () => {
    const cluster = await SimCluster.start()
    cluster.crash(1)
    await cluster.advance(10_000)
    const attempts = cluster.peersDown.filter((report) => report === '2>1').length
    expect(attempts).toBeGreaterThan(8)
    expect(attempts).toBeLessThan(25)
    cluster.controller.fence(BrokerId(1))
    await cluster.settle()
    const reports = cluster.peersDown.length
    await cluster.advance(10_000)
    expect(cluster.peersDown).toHaveLength(reports)
  })

  test('is closed gracefully when it no longer carries any partition', async () => {
    const cluster = await SimCluster.start()
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    await cluster.settle()
    expect(
      cluster
        .liveLinks()
        .map(({ followerId, leaderId }) => `${followerId}>${leaderId}`)
        .toSorted()
    ).toEqual(['1>2', '3>2'])
    expect(cluster.peersDown).toEqual([])
  })

  test('is rejected if it comes from an older incarnation', async () => {
    const cluster = await SimCluster.start()
    const zombie = cluster.node(3)
    await cluster.kill(3)
    await cluster.boot(3)
    cluster.link(3, 1).end('broken')
    zombie.alive = true
    const link = cluster.openLink(zombie, 1)
    let ended = ''
    link.listen({ onMessage: () => {}, onEnd: ({ kind }) => (ended = kind) })
    link.send({ brokerEpoch: zombie.brokerEpoch })
    await cluster.settle()
    expect(ended).toBe('closed')
  })

  test('is terminated if the follower acknowledges records that it was never sent', async () => {
    const cluster = await SimCluster.start()
    cluster.append(1, ['a'])
    await cluster.settle()
    const link = cluster.link(2, 1)
    link.leader.inbox.push({
      follow: [],
      acknowledge: [
        {
          handle: 1,
          session: 1,
          flushedOffset: 99,
          logStartOffset: 0,
          lacksRoom: false,
          awaitsHighWatermark: false
        }
      ],
      unfollow: [],
      echoes: false,
      echoMicros: 0,
      brokerEpoch: 0,
      heartbeat: false,
      takesParts: false,
      servesConsumers: false
    })
    link.deliverToLeader()
    expect(link.ended).toBe(true)
    expect(cluster.log(1).highWatermark).toBe(1)
    await cluster.settle()
  })
})

describe('when the leader and a follower learn of a leader change in any order', () => {
  test('a follower with newer metadata waits until the leader also has that metadata', async () => {
    const cluster = await SimCluster.start()
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    cluster.deliverMetadata(cluster.node(3))
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    cluster.link(3, 2).deliverToLeader()
    expect(cluster.link(3, 2).follower.inbox).toMatchObject([{ heartbeat: true, push: [] }])
    await cluster.settle()
    const appended = cluster.append(2, ['a'])
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('if a follower flushes records while it is waiting, those records still count as replicated', async () => {
    const cluster = await SimCluster.start({ minIsr: 3 })
    cluster.stickDisk(3)
    cluster.append(1, ['a'])
    await cluster.settle()
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    cluster.deliverMetadata(cluster.node(3))
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    cluster.link(3, 2).deliverToLeader()
    cluster.freeDisk(3)
    await cluster.pump()
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    cluster.link(3, 2).deliverToLeader()
    await cluster.settle()
    expect(cluster.log(2).highWatermark).toBe(1)
  })

  test('a follower with stale metadata is fenced until it has the new metadata', async () => {
    const cluster = await SimCluster.start()
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    cluster.controller.moveLeader(topicId, 0, BrokerId(1))
    for (const id of [1, 1, 2, 2]) cluster.deliverMetadata(cluster.node(id))
    cluster.link(3, 1).end('broken')
    while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
    await cluster.settle()
    const appended = cluster.append(1, ['a'])
    await cluster.advance(1500)
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })
})

test('B17: a failure of one partition does not stop the other partitions on the stream', async () => {
  const cluster = await SimCluster.start({ partitions: 2, replicas: [1, 2] })
  const link = cluster.link(2, 1)
  cluster.append(1, ['a'], { partition: 0 })
  await cluster.pump()
  while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
  const records = link.follower.inbox[0]!.push[0]!.records!
  records[records.length - 1]! ^= 1
  const other = cluster.append(1, ['b'], { partition: 1 })
  await cluster.settle()
  expect(other.outcome?.errorCode).toBe(ErrorCode.NONE)
  expect(cluster.log(2, 0).logEndOffset).toBe(0)
  // The follower also asks the leader to resend the damaged push.
  await cluster.advance(1100)
  expect(await valuesOf(cluster.log(2, 0))).toEqual(['0:a'])
})

test('bytes in flight are also bounded by the message size', async () => {
  const cluster = await SimCluster.start({ replicas: [1, 2], config: { messageBytesMax: 5000 } })
  for (let index = 0; index < 20; index++) cluster.append(1, ['v'.repeat(1000)])
  await cluster.pump()
  while (cluster.time.deferred.length > 0) cluster.time.runDeferred(0)
  expect(bytesInFlight(cluster, 2)).toBeGreaterThan(0)
  await cluster.settle()
  expect(cluster.log(2).flushedOffset).toBe(20)
})
