import { describe, expect, test } from '@jest/globals'
import { BrokerId, PartitionIndex, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { recordingLogger } from './support/recording-logger.ts'
import { batchOf, SimCluster, topic, topicId, valuesIn, valuesOf } from './support/sim-cluster.ts'

describe('acks=all', () => {
  test('P3: an acknowledged record is flushed on all in-sync replicas', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    const appended = cluster.append(1, ['a', 'b'])
    await cluster.settle()
    expect(appended.outcome).toMatchObject({
      errorCode: ErrorCode.NONE,
      baseOffset: 0,
      lastOffset: 1,
      logStartOffset: 0
    })
    for (const id of [1, 2, 3]) {
      expect(await valuesOf(cluster.log(id))).toEqual(['0:a', '1:b'])
      expect(cluster.log(id).flushedOffset).toBe(2)
    }
    const fetched = cluster.fetch(1, 0)
    expect(valuesIn(fetched.outcome!.records)).toEqual(['0:a', '1:b'])
  })

  test.each([1, 2])('waits for the disk of broker %i', async (slow) => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.stickDisk(slow)
    const appended = cluster.append(1, ['a'])
    await cluster.settle()
    expect(cluster.log(3).flushedOffset).toBe(1)
    expect(appended.outcome).toBeUndefined()
    cluster.freeDisk(slow)
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('times out if an in-sync replica does not acknowledge the record', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.stickDisk(3)
    const appended = cluster.append(1, ['a'], { timeoutMs: 1500 })
    await cluster.advance(1400)
    expect(appended.outcome).toBeUndefined()
    await cluster.advance(200)
    expect(appended.outcome).toMatchObject({
      errorCode: ErrorCode.REQUEST_TIMED_OUT,
      errorMessage:
        'orders-0: the records up to offset 0 were appended, but in-sync replicas [1, 2, 3] did not acknowledge them in time'
    })
    cluster.freeDisk(3)
    await cluster.settle()
  })

  test('min.insync.replicas: a write is rejected before it is appended if too few replicas are in sync (P4)', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    await cluster.kill(2)
    await cluster.kill(3)
    await cluster.advance(12_000)
    const refused = cluster.append(1, ['a'])
    expect(refused.outcome).toMatchObject({
      errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
      errorMessage:
        'orders-0: in-sync replicas are [1], min.insync.replicas is 2; broker 2 has been out of sync for 12 s (not connected), broker 3 has been out of sync for 12 s (not connected)'
    })
    expect(cluster.log(1).logEndOffset).toBe(0)
  })

  test('B23: if the first batch of a producer is rejected, its later batches wait for the retry', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.crash(2)
    cluster.crash(3)
    await cluster.advance(1600)
    const producer = { producerId: 7, producerEpoch: 0 }
    const send = (value: string, baseSequence: number, acks: 1 | -1) =>
      cluster.append(1, [value], { acks, batch: { ...producer, baseSequence } })
    expect(send('a', 0, -1).outcome?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(send('b', 1, 1).outcome?.errorCode).toBe(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER)
    const first = send('a', 0, 1)
    const second = send('b', 1, 1)
    await cluster.settle()
    expect([first.outcome?.errorCode, second.outcome?.errorCode]).toEqual([ErrorCode.NONE, ErrorCode.NONE])
  })

  test('a batch that a later batch of its producer has overtaken is logged once, and a gap is not', async () => {
    const lines: string[] = []
    const cluster = await SimCluster.start({ logger: recordingLogger(lines) })
    const send = (baseSequence: number) =>
      cluster.append(1, ['a'], { acks: 1, batch: { producerId: 7, producerEpoch: 0, baseSequence } })
    const logged = () => lines.filter((line) => line.includes('arrived after later batches'))
    send(1)
    expect([send(5).outcome?.errorCode, logged()]).toEqual([ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, []])
    send(0)
    send(0)
    expect(logged()).toEqual([expect.stringContaining('producer 7 sent sequence 0')])
  })

  test('min.insync.replicas: a change takes effect with the next write', async () => {
    const cluster = await SimCluster.start({ minIsr: 1 })
    await cluster.kill(3)
    const write = async () => {
      const appended = cluster.append(1, ['a'])
      await cluster.settle()
      return appended.outcome?.errorCode
    }
    expect(await write()).toBe(ErrorCode.NONE)
    for (const [minIsr, code] of [
      [3, ErrorCode.NOT_ENOUGH_REPLICAS],
      [2, ErrorCode.NONE]
    ] as const) {
      cluster.setSettings(topic, { 'min.insync.replicas': minIsr })
      await cluster.settle()
      expect(await write()).toBe(code)
    }
    expect(cluster.log(1).logEndOffset).toBe(2)
  })

  test('P4: a write is rejected while ISR members are down, even if no controller is available to remove them', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.crash(2)
    cluster.crash(3)
    await cluster.advance(1600)
    expect(cluster.image.isr).toEqual([1, 2, 3])
    const refused = cluster.append(1, ['a'])
    expect(refused.outcome?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    expect(refused.outcome?.errorMessage).toContain('min.insync.replicas is 2')
    expect(cluster.append(1, ['b'], { acks: 1 }).outcome?.errorCode).not.toBe(ErrorCode.NOT_ENOUGH_REPLICAS)
    await cluster.settle()
  })

  test('writes are not interrupted if a follower reconnects within the grace period', async () => {
    const cluster = await SimCluster.start({ minIsr: 3 })
    cluster.link(2, 1).end('broken')
    cluster.link(3, 1).end('broken')
    const appended = cluster.append(1, ['a'])
    await cluster.advance(50)
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('P4: if the write times out, the error reports that the ISR fell below min.insync.replicas after the append', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.stickDisk(2)
    const appended = cluster.append(1, ['a'], { timeoutMs: 3000 })
    await cluster.kill(3)
    await cluster.kill(2)
    expect(appended.outcome).toBeUndefined()
    await cluster.advance(3100)
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND)
    expect(appended.outcome?.errorMessage).toContain('in-sync replicas are [1], min.insync.replicas is 2')
  })

  test('a record that was appended before the ISR shrank is committed once the replicas return', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    await cluster.kill(3)
    cluster.stickDisk(2)
    const appended = cluster.append(1, ['a'])
    await cluster.settle()
    await cluster.kill(2)
    expect(cluster.fetch(1, 0).outcome?.records).toHaveLength(0)
    await cluster.boot(3)
    expect(cluster.image.isr).toEqual([1, 3])
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
  })

  test('P14: a replaced leader acknowledges no pending writes', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    cluster.stickDisk(1)
    const appended = cluster.append(1, ['a'])
    await cluster.settle()
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    cluster.deliverMetadata(cluster.node(1))
    expect(appended.outcome).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      errorMessage: 'This broker does not lead orders-0: the leader in epoch 1 is broker 2',
      leaderHint: { leaderId: 2, leaderEpoch: 1 }
    })
    cluster.freeDisk(1)
    await cluster.settle()
  })

  test('B26: a resent batch waits for the original and gets its offset', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    const batch = { producerId: 7, producerEpoch: 0, baseSequence: 0 }
    cluster.stickDisk(2)
    const first = cluster.append(1, ['a'], { batch, timeoutMs: 1000 })
    await cluster.advance(1100)
    expect(first.outcome?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
    const again = cluster.append(1, ['a'], { batch })
    await cluster.settle()
    expect(again.outcome).toBeUndefined()
    cluster.freeDisk(2)
    await cluster.settle()
    expect(again.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 })
    expect(cluster.log(1).logEndOffset).toBe(1)
  })
})

describe('acks=1', () => {
  test("waits only for the leader's flush", async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    for (const id of [1, 2, 3]) cluster.stickDisk(id)
    const appended = cluster.append(1, ['a'], { acks: 1 })
    await cluster.settle()
    expect(appended.outcome).toBeUndefined()
    cluster.freeDisk(1)
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
    for (const id of [2, 3]) cluster.freeDisk(id)
    await cluster.settle()
  })

  test('succeeds when the ISR is below min.insync.replicas, but consumers do not see the record until it is committed', async () => {
    const cluster = await SimCluster.start({ minIsr: 2 })
    await cluster.kill(2)
    await cluster.kill(3)
    const appended = cluster.append(1, ['a'], { acks: 1 })
    await cluster.settle()
    expect(appended.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 })
    expect(cluster.fetch(1, 0).outcome?.records).toHaveLength(0)
    await cluster.boot(2)
    expect(valuesIn(cluster.fetch(1, 0).outcome!.records)).toEqual(['0:a'])
  })

  test('times out if the disk does not respond in time', async () => {
    const cluster = await SimCluster.start()
    cluster.stickDisk(1)
    const appended = cluster.append(1, ['a'], { acks: 1, timeoutMs: 500 })
    await cluster.advance(600)
    expect(appended.outcome?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
    expect(appended.outcome?.errorMessage).toContain("the leader's disk did not acknowledge")
  })
})

test('acks=0 waits for nothing', async () => {
  const cluster = await SimCluster.start()
  cluster.stickDisk(1)
  expect(cluster.append(1, ['a'], { acks: 0 }).outcome?.errorCode).toBe(ErrorCode.NONE)
  cluster.freeDisk(1)
  await cluster.settle()
})

test('flush.before.ack: writes do not wait for any disk if this config is false', async () => {
  const cluster = await SimCluster.start({ minIsr: 3, flushBeforeAck: false })
  for (const id of [1, 2, 3]) cluster.stickDisk(id)
  const all = cluster.append(1, ['a'])
  const one = cluster.append(1, ['b'], { acks: 1 })
  expect(one.outcome?.errorCode).toBe(ErrorCode.NONE)
  await cluster.settle()
  expect(all.outcome?.errorCode).toBe(ErrorCode.NONE)
  for (const id of [1, 2, 3]) cluster.freeDisk(id)
  await cluster.settle()
})

describe('a broker that cannot accept records', () => {
  test('responds with the current leader and leader epoch if it is a follower (KIP-951)', async () => {
    const cluster = await SimCluster.start()
    expect(cluster.append(2, ['a']).outcome).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      errorMessage: 'This broker does not lead orders-0: the leader in epoch 0 is broker 1',
      leaderHint: { leaderId: 1, leaderEpoch: 0 }
    })
  })

  test('responds with the current leader even if it has no replica of the partition', async () => {
    const cluster = await SimCluster.start({ replicas: [1, 2] })
    expect(cluster.append(3, ['a']).outcome).toMatchObject({
      errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
      leaderHint: { leaderId: 1, leaderEpoch: 0 }
    })
  })

  test('reports an error for an unknown topic or an unknown partition', async () => {
    const cluster = await SimCluster.start()
    const unknown = cluster.append(1, ['a'], { topicId: TopicId('AAAAAAAAAAAAAAAAAAAAAQ') })
    expect(unknown.outcome?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_ID)
    const beyond = cluster.append(1, ['a'], { partition: 9 })
    expect(beyond.outcome?.errorCode).toBe(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  })

  test('only the damaged batch in a request is rejected, and the error gives the reason', async () => {
    const cluster = await SimCluster.start({ partitions: 2 })
    const damaged = batchOf(['x'])
    damaged[damaged.length - 1]! ^= 1
    const entries = [
      { topicId, partition: PartitionIndex(0), records: damaged },
      { topicId, partition: PartitionIndex(1), records: batchOf(['b']) }
    ]
    let codes: number[] = []
    cluster.node(1).manager.append({ acks: -1, timeoutMs: 1000, origin: 'client', entries }, (outcomes) => {
      codes = outcomes.map(({ errorCode }) => errorCode)
    })
    expect(codes).toEqual([])
    await cluster.settle()
    expect(codes).toEqual([ErrorCode.CORRUPT_MESSAGE, ErrorCode.NONE])
  })
})
