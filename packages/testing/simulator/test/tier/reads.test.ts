// Uses complete nodes to test reads from a partition whose oldest records exist only in the bucket.
import { ConfigResourceType } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import { ShareAcknowledgeApi } from '@gregor/protocol/messages/share-acknowledge'
import { ShareFetchApi } from '@gregor/protocol/messages/share-fetch'
import { ShareGroupHeartbeatApi } from '@gregor/protocol/messages/share-group-heartbeat'
import { describe, expect, jest, test } from '@jest/globals'
import type { Stage } from '../support/stage.ts'
import {
  consume,
  coordinatorOf,
  endTransaction,
  fetch,
  fill,
  hour,
  listOffset,
  newProducer,
  offsetsIn,
  partitionOf,
  recordsIn,
  send,
  shortLocally,
  startTiered,
  twoTiers,
  untilDone
} from './tiered-stage.ts'

async function timed<Value>(stage: Stage, work: () => Promise<Value>): Promise<{ value: Value; tookMs: number }> {
  const startMs = stage.cluster.nowMs
  return { value: await work(), tookMs: stage.cluster.nowMs - startMs }
}

describe('a fetch', () => {
  test('can read continuously from offset 0, across tiered and local records', async () => {
    const stage = await twoTiers(await startTiered())
    const responses = await consume(stage, 5)
    expect(responses.flatMap(offsetsIn)).toEqual([0, 1, 2, 3, 4])
    expect(responses[0]).toMatchObject({ logStartOffset: 0, highWatermark: 5 })
    expect(await stage.segmentCount('t')).toBe(2)
  })

  test('reports an aborted transaction to a read_committed consumer even if the marker is in a later segment', async () => {
    const stage = await startTiered()
    await stage.createTopic('t', shortLocally)
    const [aborted, committed] = [await newProducer(stage, 'aborted'), await newProducer(stage, 'committed')]
    await send(stage, aborted)
    await send(stage, committed)
    await fill(stage, 't', [2 * hour, 0])
    await stage.pass(1_000)
    expect(stage.log('t').tierEndOffset).toBe(0)
    await endTransaction(stage, aborted, false)
    await endTransaction(stage, committed, true)
    await stage.until(() => stage.log('t').localStartOffset === 3)
    const responses = await consume(stage, 6, { isolationLevel: 1 })
    expect(responses.flatMap(offsetsIn)).toEqual([0, 1, 2, 3, 4, 5])
    expect(responses[0]!.abortedTransactions).toEqual([{ producerId: aborted.producerId, firstOffset: 0 }])
  })

  test('an unreachable bucket neither delays a local partition nor causes an error for the tiered partition', async () => {
    const stage = await twoTiers(await startTiered())
    await stage.createTopic('local')
    await fill(stage, 'local', [0])
    stage.cluster.bucket.trouble.set('away', 1)
    for (let times = 0; times < 4; times++) {
      const { value, tookMs } = await timed(stage, () => fetch(stage, { t: 0, local: 0 }))
      expect(value.map((data) => [data.errorCode, offsetsIn(data)])).toEqual([
        [ErrorCode.NONE, []],
        [ErrorCode.NONE, [0]]
      ])
      expect(tookMs).toBeLessThan(20)
      expect(await fetch(stage, { t: 0 }, { maxWaitMs: 1_000 })).toMatchObject([{ errorCode: ErrorCode.NONE }])
    }
    stage.cluster.bucket.trouble.clear()
    expect((await consume(stage, 5)).flatMap(offsetsIn)).toEqual([0, 1, 2, 3, 4])
  })

  test('releases its memory once it completes, even if the bucket never responds', async () => {
    const stage = await twoTiers(await startTiered())
    await stage.createTopic('local')
    await fill(stage, 'local', [0])
    const silence = new Promise<void>(() => {})
    const waiters = jest.spyOn(silence, 'then')
    jest.spyOn(stage.node().tier!.coldRecordsOf(stage.log('t'))!, 'prepare').mockReturnValue(silence)
    for (const local of [0, 1, 0, 1]) await fetch(stage, { t: 0, local })
    expect(waiters).toHaveBeenCalledTimes(1)
  })

  test("remote.fetch.max.wait.ms: the broker waits for the bucket until this timeout, even if the request's max wait is shorter", async () => {
    const stage = await twoTiers(await startTiered({ 'remote.fetch.max.wait.ms': 300 }))
    expect(offsetsIn((await fetch(stage, { t: 2 }, { maxWaitMs: 0 }))[0])).toEqual([2])
    stage.cluster.bucket.trouble.set('away', 1)
    const waited = async (): Promise<number> =>
      (await timed(stage, () => fetch(stage, { t: 0 }, { maxWaitMs: 0 }))).tookMs
    expect(Math.floor((await waited()) / 100)).toBe(3)
    await stage.configure('', { 'remote.fetch.max.wait.ms': '700' })
    await stage.pass(10)
    expect(Math.floor((await waited()) / 100)).toBe(7)
  })

  test('does not get OFFSET_OUT_OF_RANGE if its local segment is deleted during the read (kafka#15631)', async () => {
    const stage = await startTiered()
    await stage.createTopic('t', { ...shortLocally, 'local.retention.ms': '3000', 'file.delete.delay.ms': '0' })
    await fill(stage, 't', [0, 0])
    // Restart the node. Otherwise, it would serve the newly written data from memory.
    stage.cluster.node(1).kill()
    stage.cluster.node(1).boot()
    await stage.until(() => stage.cluster.isSettled() && stage.node().tier!.reports().length > 0)
    const log = stage.log('t')
    const read = log.read.bind(log)
    let wasOvertaken = false
    log.read = async (...args) => {
      while (log.localStartOffset === 0) await new Promise<void>((resolve) => stage.cluster.clock.after(10, resolve))
      wasOvertaken = true
      return read(...args)
    }
    expect(await fetch(stage, { t: 0 })).toMatchObject([{ errorCode: ErrorCode.NONE, logStartOffset: 0 }])
    expect(wasOvertaken).toBe(true)
    expect((await consume(stage, 2)).flatMap(offsetsIn)).toEqual([0, 1])
  })

  test('gets OFFSET_MOVED_TO_TIERED_STORAGE only if it uses the replica id of kafka-replica-verification', async () => {
    const stage = await twoTiers(await startTiered())
    const codeOf = async (offset: number, replicaId: number) =>
      (await fetch(stage, { t: offset }, { replicaId }))[0]!.errorCode
    expect(await codeOf(0, -2)).toBe(ErrorCode.OFFSET_MOVED_TO_TIERED_STORAGE)
    expect([await codeOf(3, -2), await codeOf(0, -1)]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
  })

  test('a consumer is redirected to a follower only for local records, and returns to the leader if the follower has deleted them (KIP-392)', async () => {
    const selector = { 'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector' }
    const stage = await twoTiers(await startTiered(selector, 3), 3)
    const { leader, replicas } = partitionOf(stage, 't')
    const follower = replicas.find((id) => id !== leader)!
    const ask = async (offset: number, node: number) =>
      (await fetch(stage, { t: offset }, { node, rackId: `rack-${follower}` }))[0]!
    expect((await ask(4, leader)).preferredReadReplica).toBe(follower)
    expect(offsetsIn(await ask(4, follower))).toEqual([4])
    const cold = await ask(0, leader)
    expect([cold.preferredReadReplica, offsetsIn(cold)]).toEqual([-1, [0]])
    expect((await ask(0, follower)).errorCode).toBe(ErrorCode.NOT_LEADER_OR_FOLLOWER)
  })
})

describe('ListOffsets', () => {
  const offsetsAt = async (stage: Stage, timestamps: readonly number[], topic = 't'): Promise<number[]> => {
    const offsets: number[] = []
    for (const timestamp of timestamps) offsets.push((await listOffset(stage, timestamp, topic)).offset)
    return offsets
  }

  test('returns the log start (-2), the local start (-4), the last tiered offset (-5) and the next offset to upload (-6)', async () => {
    const stage = await twoTiers(await startTiered())
    expect(await offsetsAt(stage, [-2, -4, -5, -6, -1])).toEqual([0, 3, 3, 4, 5])
    await stage.createTopic('local')
    await fill(stage, 'local', [0])
    expect(await offsetsAt(stage, [-2, -4, -5, -6], 'local')).toEqual([0, 0, -1, -1])
  })

  test('finds a timestamp in either tier', async () => {
    const stage = await twoTiers(await startTiered())
    const nowMs = stage.cluster.clock.wallMs()
    const times = [0, nowMs - 3.5 * hour, nowMs - 2.5 * hour, nowMs - hour, nowMs]
    expect(await offsetsAt(stage, [...times, -3])).toEqual([0, 1, 2, 3, -1, 4])
  })

  test('searches the bucket for the largest timestamp (-3), and fails if the bucket is unreachable', async () => {
    const stage = await startTiered()
    await stage.createTopic('t', { ...shortLocally, 'local.retention.ms': '-2', 'local.retention.bytes': '1' })
    await fill(stage, 't', [2 * hour, hour, 3 * hour])
    await stage.until(() => stage.log('t').localStartOffset === 2)
    stage.cluster.bucket.trouble.set('away', 1)
    expect((await listOffset(stage, -3)).errorCode).not.toBe(ErrorCode.NONE)
    stage.cluster.bucket.trouble.clear()
    expect(await offsetsAt(stage, [-3])).toEqual([1])
  })
})

test('a share group reads tiered records and copies one of them to the dead-letter topic', async () => {
  const stage = await twoTiers(await startTiered())
  await stage.createTopic('dlq.t', { 'errors.deadletterqueue.group.enable': 'true' })
  const configs = {
    'share.auto.offset.reset': 'earliest',
    'errors.deadletterqueue.topic.name': 'dlq.t',
    'errors.deadletterqueue.copy.record.enable': 'true'
  }
  await stage.configure('workers', configs, ConfigResourceType.group)
  await coordinatorOf(stage, 'workers', 0)
  const member = { groupId: 'workers', memberId: 'AAAAAAAAAAAAAAAAAAAAAQ' }
  const joining = { ...member, memberEpoch: 0, rackId: null, subscribedTopicNames: ['t'] }
  await untilDone(stage, () => stage.ask(ShareGroupHeartbeatApi, joining))
  await stage.pass(1_000)

  const { topicId } = partitionOf(stage, 't')
  const topicsWith = <Batch>(acknowledgementBatches: Batch[]) => [
    { topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }
  ]
  const limits = { maxWaitMs: 500, minBytes: 1, maxBytes: 1 << 20, maxRecords: 10, batchSize: 10 }
  const taken: number[] = []
  let shareSessionEpoch = 0
  while (taken.length < 5 && shareSessionEpoch < 20) {
    const request = { ...member, ...limits, topics: topicsWith([]), forgottenTopicsData: [] }
    const response = await stage.ask(ShareFetchApi, { ...request, shareSessionEpoch: shareSessionEpoch++ })
    taken.push(...offsetsIn(response!.responses[0]?.partitions[0]))
  }
  expect(taken).toEqual([0, 1, 2, 3, 4])

  // Evict the record from the cache, and make the bucket temporarily unreachable.
  await stage.configure('', { 'remote.log.index.file.cache.total.size.bytes': '1' })
  await fetch(stage, { t: 2 })
  stage.cluster.bucket.trouble.set('away', 1)
  const topics = topicsWith([{ firstOffset: 1, lastOffset: 1, acknowledgeTypes: [3] }])
  await stage.ask(ShareAcknowledgeApi, { ...member, shareSessionEpoch, topics })
  await stage.pass(3_000)
  stage.cluster.bucket.trouble.clear()
  await stage.until(() => stage.log('dlq.t').highWatermark === 1)
  const letters = (await fetch(stage, { 'dlq.t': 0 })).flatMap(recordsIn)
  expect(letters.map(({ value }) => String(value))).toEqual(['v'.repeat(600)])
})
