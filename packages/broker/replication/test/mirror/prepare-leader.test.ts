import { BrokerId, Offset } from '@gregor/base'
import {
  BATCH,
  buildEndTransactionBatch,
  computeCrc,
  ControlRecordType,
  ErrorCode,
  setBaseOffset,
  setLeaderEpoch
} from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import {
  AMBIGUOUS_END,
  batchesFrom,
  copy,
  epochsOf,
  mirrorLogOf,
  moveMirror,
  promote,
  sourceBatch,
  startMirror
} from '../support/mirrors.ts'
import { p0, type SimCluster, topicId, valuesIn } from '../support/sim-cluster.ts'

const producer = (producerId: number, transactional = false) => ({
  producerId,
  producerEpoch: 0,
  baseSequence: 0,
  transactional
})
const HIGH_ID = 2 ** 53 - 2 ** 32 + 5

const producerIdsOf = (cluster: SimCluster, id: number): number[] =>
  cluster
    .log(id)
    .activeProducers()
    .map(({ producerId }) => producerId)
    .toSorted((left, right) => left - right)

/** Restarts a broker without its producer snapshots, so that it rebuilds the producer state from the log. */
async function rebuild(cluster: SimCluster, id: number): Promise<void> {
  await cluster.kill(id)
  const disk = cluster.disks.get(id)!
  for (const name of await disk.list('/data/orders-0'))
    if (name.endsWith('.snapshot')) await disk.remove(`/data/orders-0/${name}`)
  await cluster.boot(id)
}

test('every replica forgets producers with ambiguous ids, but still deduplicates retries from the other producers', async () => {
  const cluster = await startMirror({ brokers: 4, replicas: [1, 2, 3] })
  cluster.setSettings('orders', { 'segment.bytes': 150 })
  const ids = [5, AMBIGUOUS_END - 1, AMBIGUOUS_END, HIGH_ID]
  await copy(cluster, ...ids.map((id, offset) => sourceBatch(offset, 3, 'copied', producer(id))))
  await promote(cluster, 4, 3)
  await rebuild(cluster, 2)
  for (const id of [1, 2, 3]) expect(producerIdsOf(cluster, id)).toEqual([AMBIGUOUS_END, HIGH_ID])
  const offsetOf = async (id: number): Promise<number | undefined> => {
    const sent = cluster.append(cluster.image.leader, ['own'], { batch: producer(id) })
    await cluster.settle()
    return sent.outcome?.baseOffset
  }
  expect([await offsetOf(5), await offsetOf(AMBIGUOUS_END), await offsetOf(HIGH_ID)]).toEqual([4, 2, 3])
  cluster.controller.setReplicas(topicId, 0, [1, 2, 3, 4].map(BrokerId))
  await rebuild(cluster, 1)
  await cluster.kill(3)
  await cluster.boot(3)
  for (const id of [1, 2, 3, 4]) expect(producerIdsOf(cluster, id)).toEqual([5, AMBIGUOUS_END, HIGH_ID])
  expect([await offsetOf(5), await offsetOf(AMBIGUOUS_END - 1)]).toEqual([4, 5])
})

test("a failback promotion keeps the state of this cluster's producers if the other cluster never assigned their ids", async () => {
  const cluster = await startMirror()
  await copy(cluster, ...[5, 500].map((id, offset) => sourceBatch(offset, 3, 'copied', producer(id))))
  moveMirror(cluster, 'promoted', {
    addedEpochs: 1000,
    point: { offset: 2, sourceEpoch: 3 },
    sourceProducerIdsEnd: 100
  })
  await cluster.settle()
  for (const id of [1, 2, 3]) expect(producerIdsOf(cluster, id)).toEqual([500])
})

test.each(['no crash', 'a crash before the followers have the markers', 'a crash afterwards'])(
  'a promotion fills the gap at the end of the log and aborts each open transaction once, with %s',
  async (fault) => {
    const cluster = await startMirror()
    await copy(cluster, sourceBatch(0, 3, 'a', producer(5, true)), sourceBatch(1, 3, 'b', producer(HIGH_ID, true)))
    if (fault.includes('before')) {
      for (const direction of ['2>1', '3>1']) cluster.cut.add(direction)
      for (const link of cluster.liveLinks()) link.end('broken')
    }
    await promote(cluster, 10, 4)
    if (fault !== 'no crash') {
      await cluster.kill(1)
      await cluster.boot(1)
    }
    const { leader } = cluster.image
    const own = cluster.append(leader, ['own'], { batch: producer(5, true) })
    await cluster.settle()
    expect(own.outcome?.baseOffset).toBe(12)
    cluster.controller.moveLeader(topicId, 0, BrokerId(3))
    await cluster.settle()
    expect(epochsOf(cluster.log(3)).slice(0, 2)).toEqual(['3@0', '4@9'])
    const read = cluster.fetch(3, 0, { readCommitted: true })
    await cluster.settle()
    expect(read.outcome).toMatchObject({
      highWatermark: 13,
      lastStableOffset: 12,
      aborted: [
        { producerId: 5, firstOffset: 0, lastOffset: 10 },
        { producerId: HIGH_ID, firstOffset: 1, lastOffset: 11 }
      ]
    })
    expect(valuesIn(read.outcome!.records).slice(0, 2)).toEqual(['0:a', '1:b'])
    const [first, ...others] = await Promise.all([1, 2, 3].map((id) => batchesFrom(cluster.log(id), Offset(0))))
    expect(others).toEqual([first, first])
  }
)

test.each([
  { offset: 3, gapOffset: undefined },
  { offset: 9, gapOffset: undefined },
  { offset: 9, gapOffset: 5 }
])(
  'if a leader is missing copied records, the source epoch ends at the log end offset of that leader, given %j',
  async (point) => {
    const cluster = await startMirror()
    await copy(cluster, sourceBatch(0, 3, 'a b'))
    moveMirror(cluster, 'failed-over', { addedEpochs: 1000, point: { ...point, sourceEpoch: 3 } })
    await cluster.settle()
    const own = cluster.append(1, ['own'])
    await cluster.settle()
    expect(own.outcome?.baseOffset).toBe(point.offset)
    for (const id of [1, 2, 3]) expect(epochsOf(cluster.log(id))).toEqual(['3@0', '1100@2'])
  }
)

test("a mirror keeps a transaction open until the source's marker arrives", async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a', producer(5, true)))
  const marker = { ...producer(5), type: ControlRecordType.COMMIT, coordinatorEpoch: 0, timestamp: 0 }
  const entries = [{ topicId, partition: p0, records: buildEndTransactionBatch(marker) }]
  const codes: number[] = []
  const request = { acks: -1, timeoutMs: 0, origin: 'coordinator', entries } as const
  cluster.node(1).manager.append(request, ([outcome]) => codes.push(outcome!.errorCode))
  moveMirror(cluster, 'paused', { addedEpochs: 1 })
  await cluster.settle()
  expect([codes, cluster.log(1).lastStableOffset]).toEqual([[ErrorCode.POLICY_VIOLATION], 0])
})

test('a topic that becomes writable in the middle of an epoch accepts no write before its promotion is complete', async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a', producer(5, true)))
  moveMirror(cluster, 'promoted', { point: { offset: 1, sourceEpoch: 3 } })
  cluster.deliverMetadata(cluster.node(1))
  expect(cluster.append(1, ['early']).outcome?.errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  await cluster.settle()
  const own = cluster.append(1, ['own'], { batch: producer(5) })
  await cluster.settle()
  expect([own.outcome?.baseOffset, cluster.log(1).lastStableOffset]).toEqual([2, 3])
  expect(epochsOf(cluster.log(2))).toEqual(['3@0', '100@1'])
})

test('a mirror copies producer ids beyond 2^53 unchanged, but rejects their transactions', async () => {
  const cluster = await startMirror()
  cluster.setSettings('orders', { 'segment.bytes': 100 })
  const batchOf = (offset: number, transactional: boolean): Buffer => {
    const batch = sourceBatch(offset, 3, 'a', producer(1, transactional))
    batch.writeBigInt64BE(2n ** 63n - 1n, BATCH.PRODUCER_ID)
    batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
    return batch
  }
  await copy(cluster, batchOf(0, false), batchOf(1, false))
  expect(await batchesFrom(cluster.log(2), Offset(1))).toEqual([`1 ${batchOf(1, false).toString('base64')}`])
  expect(mirrorLogOf(cluster).append(batchOf(2, true))).toMatchObject({ error: { code: ErrorCode.INVALID_RECORD } })
})

test.each([
  'no crash',
  'a crash before the leader sees it',
  'a crash before the followers have the markers',
  'a follower that is down'
])(
  'a failover removes the records beyond its cut from every replica, and does not reuse their offsets, with %s',
  async (fault) => {
    const cluster = await startMirror()
    const commit = buildEndTransactionBatch({
      ...producer(5),
      type: ControlRecordType.COMMIT,
      coordinatorEpoch: 0,
      timestamp: 0
    })
    setBaseOffset(commit, 0, 2)
    setLeaderEpoch(commit, 0, 3)
    await copy(
      cluster,
      sourceBatch(0, 3, 'kept'),
      sourceBatch(1, 3, 'half', producer(5, true)),
      commit,
      sourceBatch(3, 3, 'x y')
    )
    if (fault.includes('is down')) await cluster.kill(3)
    if (fault.includes('the followers')) {
      for (const direction of ['2>1', '3>1']) cluster.cut.add(direction)
      for (const link of cluster.liveLinks()) link.end('broken')
    }
    moveMirror(cluster, 'failed-over', {
      addedEpochs: 1000,
      point: { offset: 2, sourceEpoch: 3, removed: { endOffset: 5 } }
    })
    if (!fault.includes('sees it')) await cluster.settle()
    if (fault.includes('a crash')) await cluster.kill(1)
    if (fault !== 'no crash') await cluster.boot(fault.includes('is down') ? 3 : 1)
    const own = cluster.append(cluster.image.leader, ['own'])
    await cluster.settle()
    expect(own.outcome?.baseOffset).toBe(6)
    const read = cluster.fetch(cluster.image.leader, 0, { readCommitted: true })
    await cluster.settle()
    expect(read.outcome).toMatchObject({
      lastStableOffset: 7,
      aborted: [{ producerId: 5, firstOffset: 1, lastOffset: 5 }]
    })
    expect(valuesIn(read.outcome!.records).filter((value) => /^[34]:/.test(value))).toEqual([])
    const [first, ...others] = await Promise.all([1, 2, 3].map((id) => batchesFrom(cluster.log(id), Offset(0))))
    expect(others).toEqual([first, first])
  }
)
