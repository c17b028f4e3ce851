import { describe, expect, test } from '@jest/globals'
import { BrokerId, Offset, PartitionIndex } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import type { DeleteRecordsOutcome } from '../../src/index.ts'
import { p0, SimCluster, type SimClusterOptions, topicId, valuesOf } from '../support/sim-cluster.ts'

/** Starts a cluster with the records `0` to `9` in batches of two. They are committed on all replicas. */
async function withTen(options: SimClusterOptions = {}): Promise<SimCluster> {
  const cluster = await SimCluster.start(options)
  for (let first = 0; first < 10; first += 2) cluster.append(1, [`${first}`, `${first + 1}`])
  await cluster.advance(10)
  return cluster
}

function deleteRecords(
  cluster: SimCluster,
  offset: number,
  options: { readonly on?: number; readonly timeoutMs?: number; readonly partition?: number } = {}
): { outcome?: DeleteRecordsOutcome } {
  const slot: { outcome?: DeleteRecordsOutcome } = {}
  const { on = 1, timeoutMs = 30_000, partition = 0 } = options
  void cluster
    .node(on)
    .manager.deleteRecords({ topicId, partition: PartitionIndex(partition), offset }, { timeoutMs })
    .then((outcome) => {
      slot.outcome = outcome
    })
  return slot
}

const startsOf = (cluster: SimCluster): number[] => [1, 2, 3].map((id) => cluster.log(id).logStartOffset)

describe('DeleteRecords', () => {
  test('P15: advances the log start offset on every replica before it responds', async () => {
    const cluster = await withTen()
    const deletion = deleteRecords(cluster, 5)
    await cluster.settle()
    expect(deletion.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 5 })
    expect(startsOf(cluster)).toEqual([5, 5, 5])
    // Batches stay intact, and a consumer skips the records below the offset that it requested.
    for (const id of [1, 2, 3]) expect((await valuesOf(cluster.log(id)))[0]).toBe('4:4')
    expect(cluster.fetch(1, 4).outcome).toMatchObject({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE, logStartOffset: 5 })
    const earliest = await cluster
      .node(1)
      .manager.listOffset(
        { topicId, partition: p0, timestamp: -2, currentLeaderEpoch: cluster.image.leaderEpoch },
        { readCommitted: false }
      )
    expect(earliest).toMatchObject({ errorCode: ErrorCode.NONE, offset: 5 })
  })

  test('succeeds if a reassignment ends in the meantime and the leader stays the same', async () => {
    const cluster = await withTen()
    cluster.cut.add('2>1')
    cluster.link(2, 1).end('broken')
    await cluster.settle()
    const deletion = deleteRecords(cluster, 5)
    await cluster.settle()
    expect(deletion.outcome).toBeUndefined()
    cluster.controller.setReplicas(topicId, 0, [1, 2].map(BrokerId))
    await cluster.settle()
    expect(deletion.outcome).toBeUndefined()
    cluster.cut.clear()
    await cluster.advance(5_000)
    expect(deletion.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 5 })
  })

  test('deletes all committed records if the offset is -1, and keeps later records', async () => {
    const cluster = await withTen()
    const deletion = deleteRecords(cluster, -1)
    await cluster.settle()
    expect(deletion.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 10 })
    cluster.append(1, ['10'])
    await cluster.advance(10)
    for (const id of [1, 2, 3]) expect(await valuesOf(cluster.log(id))).toEqual(['10:10'])
  })

  test('rejects invalid requests without deleting anything', async () => {
    const cluster = await withTen()
    const refusal = async (offset: number, options = {}): Promise<unknown> => {
      const deletion = deleteRecords(cluster, offset, options)
      await cluster.settle()
      return deletion.outcome
    }
    const refused = (errorCode: number) => ({ errorCode, lowWatermark: -1 })
    expect(await refusal(11)).toEqual(refused(ErrorCode.OFFSET_OUT_OF_RANGE))
    expect(await refusal(-2)).toEqual(refused(ErrorCode.OFFSET_OUT_OF_RANGE))
    expect(await refusal(5, { on: 2 })).toEqual(refused(ErrorCode.NOT_LEADER_OR_FOLLOWER))
    expect(await refusal(5, { partition: 7 })).toEqual(refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION))
    cluster.setSettings('orders', { 'cleanup.policy': ['compact'] })
    await cluster.settle()
    expect(await refusal(5)).toEqual(refused(ErrorCode.POLICY_VIOLATION))
    expect(startsOf(cluster)).toEqual([0, 0, 0])
  })

  test('deletes records from a topic with an empty cleanup policy', async () => {
    const cluster = await withTen()
    cluster.setSettings('orders', { 'cleanup.policy': [] })
    await cluster.settle()
    deleteRecords(cluster, 5)
    await cluster.settle()
    expect(startsOf(cluster)).toEqual([5, 5, 5])
  })

  test('never moves the log start offset back', async () => {
    const cluster = await withTen()
    deleteRecords(cluster, 6)
    await cluster.settle()
    const again = deleteRecords(cluster, 3)
    await cluster.settle()
    expect(again.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 6 })
    expect(startsOf(cluster)).toEqual([6, 6, 6])
  })

  test.each([1, 2])(
    'waits for broker %i to persist the log start offset, unless the request times out first',
    async (slow) => {
      const cluster = await withTen()
      cluster.stickDisk(slow)
      const short = deleteRecords(cluster, 4, { timeoutMs: 500 })
      const long = deleteRecords(cluster, 4)
      await cluster.advance(600)
      // The timeout only applies to followers.
      if (slow === 2) expect(short.outcome).toEqual({ errorCode: ErrorCode.REQUEST_TIMED_OUT, lowWatermark: 0 })
      expect(long.outcome).toBeUndefined()
      cluster.freeDisk(slow)
      await cluster.settle()
      expect(long.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 4 })
    }
  )

  test('does not wait for a dead broker, and that broker adopts the log start offset before it rejoins the ISR', async () => {
    const cluster = await withTen()
    cluster.stickDisk(3)
    const deletion = deleteRecords(cluster, 4)
    await cluster.settle()
    expect(deletion.outcome).toBeUndefined()
    await cluster.kill(3)
    await cluster.settle()
    expect(deletion.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 4 })
    cluster.freeDisk(3)
    await cluster.boot(3)
    expect(cluster.image.isr).toContain(3)
    expect(cluster.log(3).savedStartOffset).toBe(4)
  })

  test('keeps a follower out of the ISR until it has persisted the log start offset', async () => {
    const cluster = await withTen({ minIsr: 1 })
    await cluster.kill(3)
    deleteRecords(cluster, 4)
    await cluster.settle()
    await cluster.restart(3)
    cluster.stickDisk(3)
    cluster.node(3).registered(cluster.controller.register(cluster.node(3).id))
    cluster.controller.unfence(cluster.node(3).id)
    await cluster.settle()
    expect(cluster.image.isr).not.toContain(3)
    cluster.freeDisk(3)
    await cluster.settle()
    expect(cluster.image.isr).toContain(3)
    expect(cluster.log(3).savedStartOffset).toBe(4)
  })

  test('waits while fewer than min.insync.replicas are in sync, because an offline replica might become the next leader', async () => {
    const cluster = await withTen({ minIsr: 2 })
    await cluster.kill(2)
    await cluster.kill(3)
    const deletion = deleteRecords(cluster, 4)
    await cluster.settle()
    expect(deletion.outcome).toBeUndefined()
    await cluster.boot(2)
    expect(deletion.outcome).toEqual({ errorCode: ErrorCode.NONE, lowWatermark: 4 })
    expect(cluster.log(2).savedStartOffset).toBe(4)
  })

  test('stays in effect after all brokers crash at once and the leader changes', async () => {
    const cluster = await withTen()
    const deletion = deleteRecords(cluster, 7)
    await cluster.settle()
    expect(deletion.outcome?.errorCode).toBe(ErrorCode.NONE)
    for (const id of [1, 2, 3]) cluster.crash(id)
    for (const id of [1, 2, 3]) cluster.controller.fence(cluster.node(id).id)
    for (const id of [2, 3, 1]) await cluster.boot(id)
    expect(startsOf(cluster)).toEqual([7, 7, 7])
    await cluster.kill(cluster.image.leader)
    const { leader } = cluster.image
    expect(cluster.log(leader).logStartOffset).toBe(7)
    expect(cluster.fetch(leader, 6).outcome?.errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
  })

  test('fails with NOT_LEADER_OR_FOLLOWER when the leadership ends', async () => {
    const cluster = await withTen()
    cluster.stickDisk(3)
    const deletion = deleteRecords(cluster, 4)
    await cluster.settle()
    cluster.controller.fence(cluster.node(1).id)
    await cluster.settle()
    expect(deletion.outcome).toEqual({ errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, lowWatermark: -1 })
    cluster.freeDisk(3)
    await cluster.settle()
  })

  test('makes a new follower start at the log start offset, even inside a batch', async () => {
    const cluster = await withTen({ minIsr: 1 })
    await cluster.kill(3)
    cluster.disks.delete(3)
    deleteRecords(cluster, 7)
    await cluster.settle()
    await cluster.boot(3)
    expect(await valuesOf(cluster.log(3))).toEqual(['6:6', '7:7', '8:8', '9:9'])
    expect([cluster.log(3).logStartOffset, cluster.log(3).highWatermark]).toEqual([Offset(7), Offset(10)])
    expect(cluster.image.isr).toContain(3)
  })
})
