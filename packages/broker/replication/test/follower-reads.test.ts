import { describe, expect, test } from '@jest/globals'
import { BrokerId, LeaderEpoch, Offset } from '@gregor/base'
import { rackAwareSelector } from '@gregor/config'
import { buildEndTransactionBatch, ControlRecordType, ErrorCode } from '@gregor/protocol'
import { defaultReplicationLimits, type FetchOutcome, type FollowerReads } from '../src/index.ts'
import { recordingMetrics } from './support/recording-metrics.ts'
import { p0, SimCluster, type SimClusterOptions, topicId, valuesIn } from './support/sim-cluster.ts'

/** Fetch options for a consumer that is near these brokers. */
const near = (...ids: number[]): { readonly followerReads: FollowerReads } => ({
  followerReads: { isNear: (broker) => ids.includes(broker) }
})
const anywhere = near()

const start = (options: SimClusterOptions = {}): Promise<SimCluster> =>
  SimCluster.start({
    minIsr: 2,
    ...options,
    config: { 'replica.selector.class': rackAwareSelector, ...options.config }
  })

/** Waits until the followers know the high watermark. */
const hear = (cluster: SimCluster): Promise<void> => cluster.advance(2 * defaultReplicationLimits.highWatermarkLingerMs)

async function withRecords(values: readonly string[], options: SimClusterOptions = {}): Promise<SimCluster> {
  const cluster = await start(options)
  for (const value of values) cluster.append(1, [value])
  await hear(cluster)
  return cluster
}

const refusal = { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, records: Buffer.alloc(0) }

describe("a leader's preferred read replica", () => {
  const preferred = (cluster: SimCluster, from: number, ...ids: number[]): number | undefined =>
    cluster.fetch(1, from, { ...near(...ids), maxWaitMs: 60_000 }).outcome?.preferredReplica

  test('is a follower near the consumer, and is returned immediately in a response with no records', async () => {
    const cluster = await withRecords(['a', 'b'])
    const fetched = cluster.fetch(1, 0, near(3))
    expect(fetched.outcome).toMatchObject({ errorCode: ErrorCode.NONE, preferredReplica: 3, highWatermark: 2 })
    expect(fetched.outcome!.records).toHaveLength(0)
    expect(preferred(cluster, 2, 3)).toBe(3)
  })

  test("falls back from the consumer's zone to its site", async () => {
    const cluster = await withRecords(['a'])
    const inSite = (zone: number): number | undefined => {
      const followerReads: FollowerReads = { isNear: (id) => id === zone, isInSite: (id) => id > 1 }
      return cluster.fetch(1, 0, { followerReads }).outcome?.preferredReplica
    }
    expect([inSite(3), inSite(9)]).toEqual([3, 2])
  })

  test('is not set if there is no nearby follower, or if the consumer does not use follower fetching', async () => {
    const cluster = await withRecords(['a'])
    for (const who of [anywhere, near(1), near(9), {}]) {
      const { outcome } = cluster.fetch(1, 0, who)
      expect([valuesIn(outcome!.records), outcome!.preferredReplica]).toEqual([['0:a'], undefined])
    }
  })

  test('is the most up-to-date nearby follower', async () => {
    const cluster = await withRecords(['a'])
    cluster.stickDisk(2)
    cluster.append(1, ['b'])
    await cluster.settle()
    expect(preferred(cluster, 0, 2, 3)).toBe(3)
    cluster.freeDisk(2)
    await cluster.settle()
  })

  test('is never a follower that is lagging, is down, or does not have the requested offset', async () => {
    const cluster = await withRecords(['a', 'b'], { config: { 'replica.lag.time.max.ms': 1000 } })
    await cluster.log(1).setLogStartOffset(Offset(1))
    cluster.log(3).setLogStartOffset = () => Promise.resolve()
    cluster.stickDisk(3)
    cluster.append(1, ['c'])
    await cluster.settle()
    expect(preferred(cluster, 2, 3)).toBe(3)
    expect(cluster.fetch(1, 3, near(3)).outcome?.preferredReplica).toBeUndefined()
    await cluster.advance(2000)
    expect(cluster.image.isr).toEqual([1, 2])
    expect(cluster.fetch(1, 2, near(3)).outcome?.preferredReplica).toBeUndefined()
    cluster.freeDisk(3)
    cluster.link(2, 1).end('broken')
    expect(cluster.fetch(1, 2, near(2)).outcome?.preferredReplica).toBeUndefined()
    await cluster.settle()
  })

  test('is never a follower whose settings would make it redirect the consumer', async () => {
    const plain = await withRecords(['a'], { config: { 'replica.selector.class': undefined } })
    expect(plain.fetch(1, 0, near(3)).outcome?.preferredReplica).toBeUndefined()
  })

  test('is not set for a consumer with an invalid position', async () => {
    const cluster = await withRecords(['a'])
    expect(cluster.fetch(1, 7, near(3)).outcome).toMatchObject({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE })
    const diverging = cluster.fetch(1, 7, { ...near(3), lastFetchedEpoch: LeaderEpoch(0) }).outcome!
    expect([diverging.divergingEpoch?.endOffset, diverging.preferredReplica]).toEqual([1, undefined])
  })
})

describe('a follower', () => {
  test('serves the records that it knows to be committed, and never redirects to another replica', async () => {
    const recorded = recordingMetrics()
    const cluster = await withRecords(['a', 'b'], { metrics: recorded.metrics })
    const { outcome } = cluster.fetch(3, 0, near(1, 2))
    expect(outcome).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 2, lastStableOffset: 2 })
    expect([valuesIn(outcome!.records), outcome!.preferredReplica]).toEqual([['0:a', '1:b'], undefined])
    expect(recorded.values.get('gregor_replication_follower_read_bytes_total')).toBe(outcome!.records.length)
  })

  test('P13: does not serve records that other replicas do not have yet', async () => {
    const cluster = await withRecords(['a'])
    cluster.stickDisk(2)
    cluster.append(1, ['b'])
    await hear(cluster)
    expect(cluster.log(3).logEndOffset).toBe(2)
    expect(valuesIn(cluster.fetch(3, 0, anywhere).outcome!.records)).toEqual(['0:a'])
    const waiting = cluster.fetch(3, 1, { ...anywhere, maxWaitMs: 60_000 })
    await hear(cluster)
    expect(waiting.outcome).toBeUndefined()
    cluster.freeDisk(2)
    await cluster.settle()
    expect(valuesIn(waiting.outcome!.records)).toEqual(['1:b'])
  })

  test('T3: includes aborted transactions in read_committed responses, as the leader does', async () => {
    const cluster = await start()
    const batch = { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true }
    cluster.append(1, ['aborted'], { batch })
    cluster.append(1, ['open'], { batch: { ...batch, producerId: 8 } })
    const read = (id: number): FetchOutcome => cluster.fetch(id, 0, { ...anywhere, readCommitted: true }).outcome!
    await hear(cluster)
    expect(read(3)).toMatchObject({ highWatermark: 2, lastStableOffset: 0, records: Buffer.alloc(0) })
    const marker = { producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1_700_000_000_000 }
    const abort = buildEndTransactionBatch({ ...marker, type: ControlRecordType.ABORT, producerId: 7 })
    const commit = buildEndTransactionBatch({ ...marker, type: ControlRecordType.COMMIT, producerId: 8 })
    for (const [records, stable] of [
      [abort, 1],
      [commit, 4]
    ] as const) {
      const entries = [{ topicId, partition: p0, records }]
      cluster.node(1).manager.append({ acks: -1, timeoutMs: 1000, origin: 'coordinator', entries }, () => {})
      await hear(cluster)
      const followed = read(3)
      expect(followed).toMatchObject({ lastStableOffset: stable, aborted: [{ producerId: 7, firstOffset: 0 }] })
      expect(followed).toEqual(read(1))
    }
  })

  test('serves only consumers that are allowed to fetch from followers', async () => {
    const cluster = await withRecords(['a'])
    expect(cluster.fetch(3, 0).outcome).toMatchObject({ ...refusal, leaderHint: { leaderId: 1 } })
  })

  test('also serves records from files', async () => {
    const values = Array.from({ length: 100 }, (_, index) => `${index}`.padEnd(200, '.'))
    const cluster = await withRecords(values)
    const fetched = cluster.fetch(3, 0, anywhere)
    expect(fetched.outcome).toBeUndefined()
    await cluster.settle()
    expect(valuesIn(fetched.outcome!.records)).toHaveLength(100)
  })

  test("checks the consumer's leader epoch (KIP-320)", async () => {
    const cluster = await withRecords(['a'])
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    await hear(cluster)
    const code = (epoch: number): number | undefined =>
      cluster.fetch(3, 0, { ...anywhere, currentLeaderEpoch: LeaderEpoch(epoch) }).outcome?.errorCode
    expect([0, 1, 2].map(code)).toEqual([ErrorCode.FENCED_LEADER_EPOCH, 0, ErrorCode.UNKNOWN_LEADER_EPOCH])
  })
})

describe('a fetch that waits on a follower', () => {
  test('gets a record as soon as it is committed', async () => {
    const cluster = await withRecords(['a'])
    const waiting = cluster.fetch(3, 1, { ...anywhere, maxWaitMs: 60_000 })
    cluster.append(1, ['b'])
    await cluster.settle()
    expect(valuesIn(waiting.outcome!.records)).toEqual(['1:b'])
  })

  test('returns a record even if the fetch arrives after the follower has received the record but before the high watermark is updated', async () => {
    const cluster = await withRecords(['a'])
    cluster.append(1, ['b'])
    await cluster.settle()
    expect(cluster.log(3).highWatermark).toBe(1)
    const waiting = cluster.fetch(3, 1, { ...anywhere, maxWaitMs: 60_000 })
    await cluster.settle()
    expect(valuesIn(waiting.outcome!.records)).toEqual(['1:b'])
    expect(cluster.log(2).highWatermark).toBe(1)
  })

  test('causes no replication traffic while nothing is written', async () => {
    const cluster = await withRecords(['a'])
    const { delivered } = cluster
    cluster.fetch(3, 1, { ...anywhere, maxWaitMs: 100 })
    await cluster.settle()
    expect(cluster.delivered).toBe(delivered)
  })

  test('is redirected to the leader if the replica is moved off this broker, and fails if the topic is deleted', async () => {
    const cluster = await withRecords(['a'])
    const waiting = cluster.fetch(3, 1, { ...anywhere, maxWaitMs: 60_000 })
    const { topic: _, ...partition } = cluster.image
    const replicas = [1, 2].map(BrokerId)
    const partitionEpoch = (cluster.image.partitionEpoch + 1) as typeof partition.partitionEpoch
    cluster.controller.commit([{ type: 'partition', ...partition, replicas, isr: replicas, partitionEpoch }])
    await cluster.settle()
    expect(waiting.outcome).toMatchObject({ ...refusal, leaderHint: { leaderId: 1 } })
    const other = cluster.fetch(2, 1, { ...anywhere, maxWaitMs: 60_000 })
    cluster.controller.removeTopic(topicId)
    await cluster.settle()
    expect(other.outcome).toMatchObject({ errorCode: ErrorCode.UNKNOWN_TOPIC_ID })
  })

  test('fails when the disk fails', async () => {
    const cluster = await withRecords(['a'])
    const waiting = cluster.fetch(3, 1, { ...anywhere, maxWaitMs: 60_000 })
    cluster.failDisk(3)
    cluster.append(1, ['b'])
    await cluster.settle()
    expect(waiting.outcome?.errorCode).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
  })
})

describe('a follower that is asked for data that only the leader has', () => {
  test('redirects the consumer to the leader if the requested offset is not in its own log', async () => {
    const cluster = await withRecords(['a', 'b'])
    await cluster.log(3).setLogStartOffset(Offset(1))
    expect(cluster.fetch(3, 0, anywhere).outcome).toMatchObject({ ...refusal, leaderHint: { leaderId: 1 } })
    expect(cluster.fetch(3, 3, anywhere).outcome).toMatchObject(refusal)
    const newer = cluster.fetch(3, 3, { ...anywhere, lastFetchedEpoch: LeaderEpoch(0) }).outcome
    expect(newer).toMatchObject({ ...refusal, divergingEpoch: undefined })
  })

  test('while it is cut off from the leader, it serves the records that it has and redirects clients to the leader for newer ones', async () => {
    const cluster = await withRecords(['a'])
    expect(cluster.fetch(3, 1, anywhere).outcome?.errorCode).toBe(ErrorCode.NONE)
    cluster.cut.add('3>1')
    cluster.link(3, 1).end('broken')
    await cluster.settle()
    expect(cluster.fetch(3, 1, anywhere).outcome).toMatchObject(refusal)
    expect(valuesIn(cluster.fetch(3, 0, anywhere).outcome!.records)).toEqual(['0:a'])
    cluster.cut.clear()
    await cluster.advance(2000)
    expect(cluster.fetch(3, 1, anywhere).outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('redirects requests for newer records to the leader while the follower is out of sync (for example, after being fenced)', async () => {
    const cluster = await withRecords(['a'])
    cluster.controller.fence(BrokerId(3))
    await cluster.settle()
    expect(cluster.fetch(3, 1, anywhere).outcome).toMatchObject({ ...refusal, leaderHint: { leaderId: 1 } })
  })

  test('redirects to the leader for epoch end offsets and the latest offset, as in Kafka', async () => {
    const cluster = await withRecords(['a'])
    const { manager } = cluster.node(3)
    const epochs = { leaderEpoch: LeaderEpoch(0), currentLeaderEpoch: LeaderEpoch(0) }
    expect(manager.endOffsetForEpoch(topicId, p0, epochs).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
    const latest = { topicId, partition: p0, timestamp: -1, currentLeaderEpoch: LeaderEpoch(0) }
    const listed = await manager.listOffset(latest, { readCommitted: false })
    expect(listed.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })
})
