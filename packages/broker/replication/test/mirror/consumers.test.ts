import { BrokerId, LeaderEpoch, NO_EPOCH, Offset } from '@gregor/base'
import { buildEndTransactionBatch, ControlRecordType, ErrorCode, setBaseOffset, setLeaderEpoch } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { OffsetSpec, OPEN_EPOCH_END } from '../../src/index.ts'
import { copy, cut, finish, mirrorLogOf, promote, sourceBatch, startMirror } from '../support/mirrors.ts'
import { p0, type SimCluster, topicId, valuesIn } from '../support/sim-cluster.ts'

function endsOf(cluster: SimCluster, ...epochs: number[]): string[] {
  const { manager } = cluster.node(cluster.image.leader)
  return epochs.map((epoch) => {
    const asked = { leaderEpoch: LeaderEpoch(epoch), currentLeaderEpoch: NO_EPOCH }
    const { leaderEpoch, endOffset } = manager.endOffsetForEpoch(topicId, p0, asked)
    return `${leaderEpoch}:${endOffset === OPEN_EPOCH_END ? 'open' : endOffset}`
  })
}

test('a consumer that is ahead of a mirror waits until its records arrive, and sees no truncation', async () => {
  const cluster = await startMirror()
  expect(endsOf(cluster, 3)).toEqual(['3:open'])
  await copy(cluster, sourceBatch(0, 1, 'a'), sourceBatch(1, 3, 'b'))
  expect(endsOf(cluster, 2, 3, 4)).toEqual(['1:1', '3:open', '4:open'])
  const entry = { topicId, partition: p0, timestamp: OffsetSpec.latest, currentLeaderEpoch: NO_EPOCH }
  const latest = await cluster.node(1).manager.listOffset(entry, { readCommitted: false })
  expect(latest).toMatchObject({ offset: 2, leaderEpoch: 3 })
  expect(cluster.fetch(1, 50).outcome).toMatchObject({ errorCode: ErrorCode.NONE, highWatermark: 2 })
  expect(cluster.fetch(1, 50, { lastFetchedEpoch: LeaderEpoch(1) }).outcome?.divergingEpoch?.endOffset).toBe(1)
  const waiting = [-1, 4].map((epoch) => cluster.fetch(1, 4, { maxWaitMs: 500, lastFetchedEpoch: LeaderEpoch(epoch) }))
  await copy(cluster, sourceBatch(2, 4, 'c'))
  expect(waiting.map(({ outcome }) => outcome)).toEqual([undefined, undefined])
  await copy(cluster, sourceBatch(3, 4, 'd'), sourceBatch(4, 4, 'e'))
  expect(waiting.map(({ outcome }) => valuesIn(outcome!.records))).toEqual([['4:e'], ['4:e']])
  await promote(cluster, 5, 4)
  expect(endsOf(cluster, 4)).toEqual(['4:5'])
  expect(cluster.fetch(1, 50).outcome?.errorCode).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
})

test('consumers and share groups detect a truncation in the next leader epoch, and nothing is appended until that epoch', async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a'), sourceBatch(1, 3, 'b'), sourceBatch(2, 4, 'c'))
  const log = mirrorLogOf(cluster)
  await finish(cluster, log.cut(Offset(1)))
  expect([log.needsNewEpoch, log.append(sourceBatch(1, 5, 'B')).ok]).toEqual([true, false])
  cluster.controller.moveLeader(topicId, 0, BrokerId(2))
  await cluster.settle()
  expect(endsOf(cluster, 3, 4, 5)).toEqual(['3:1', '3:1', '5:open'])
  await copy(cluster, sourceBatch(1, 5, 'B C D'))
  cluster.controller.moveLeader(topicId, 0, BrokerId(3))
  await cluster.settle()
  const led = mirrorLogOf(cluster)
  expect([led.divergedAt(100, 3), led.divergedAt(100, 1), led.divergedAt(101, 4)]).toEqual([1, undefined, undefined])
  await cut(cluster, 0)
  expect(endsOf(cluster, 5)).toEqual(['5:0'])
})

test('a consumer reads nothing during a truncation, because the truncation may reopen a transaction', async () => {
  const cluster = await startMirror()
  const producer = { producerId: 7, producerEpoch: 0 }
  const marker = buildEndTransactionBatch({
    ...producer,
    coordinatorEpoch: 0,
    type: ControlRecordType.ABORT,
    timestamp: 0
  })
  setBaseOffset(marker, 0, 1)
  setLeaderEpoch(marker, 0, 3)
  await copy(cluster, sourceBatch(0, 3, 'a', { ...producer, baseSequence: 0, transactional: true }), marker)
  const cutting = mirrorLogOf(cluster).cut(Offset(1))
  expect(cluster.fetch(1, 0).outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  await finish(cluster, cutting)
  expect(cluster.fetch(1, 1).outcome).toMatchObject({ errorCode: ErrorCode.NONE, lastStableOffset: 0 })
})

test('consumers keep their positions while a mirror is copied again', async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a b'))
  await finish(cluster, mirrorLogOf(cluster).clear())
  expect([cluster.log(2).logEndOffset, ...endsOf(cluster, 3)]).toEqual([0, '3:open'])
  await copy(cluster, sourceBatch(1, 3, 'b'))
  expect(cluster.log(1).highWatermark).toBe(2)
})
