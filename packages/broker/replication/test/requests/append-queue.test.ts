import { describe, expect, test } from '@jest/globals'
import { BrokerId } from '@gregor/base'
import type { LogConfig } from '@gregor/log'
import { compressionOf, CompressionCodec, ErrorCode, prepareBatch, readBatchHeader } from '@gregor/protocol'
import type { PrepareBatch } from '../../src/index.ts'
import { recordingMetrics } from '../support/recording-metrics.ts'
import { SimCluster, topic, topicId, valuesOf } from '../support/sim-cluster.ts'

type Prepared = Awaited<ReturnType<PrepareBatch>>

/** Starts a cluster in which the test controls when batches are prepared. Returns the pending preparations. */
async function start() {
  const tasks: { readonly finish: () => void; readonly die: () => void }[] = []
  const { metrics, values: counts } = recordingMetrics()
  const cluster = await SimCluster.start({
    partitions: 2,
    metrics,
    prepareBatch: (batch, rules) =>
      new Promise<Prepared>((resolve, reject) => {
        tasks.push({
          finish: () => resolve(prepareBatch(batch, rules, 1 << 20)),
          die: () => reject(new Error('the thread ended'))
        })
      })
  })
  return { cluster, tasks, counts }
}

async function setLogConfig(cluster: SimCluster, config: Partial<LogConfig>): Promise<void> {
  cluster.setSettings(topic, config)
  await cluster.settle()
}

describe('while a batch is being recompressed', () => {
  test('later appends to the same partition wait, but other partitions are not affected', async () => {
    const { cluster, tasks } = await start()
    await setLogConfig(cluster, { 'compression.type': 'gzip' })
    const plain = cluster.append(1, ['a'], { acks: 1 })
    const already = cluster.append(1, ['b'], { acks: 1, batch: { compression: CompressionCodec.GZIP } })
    const plainAgain = cluster.append(1, ['c'])
    const elsewhere = cluster.append(1, ['d'], { partition: 1, batch: { compression: CompressionCodec.GZIP } })
    await cluster.settle()
    expect(elsewhere.outcome?.errorCode).toBe(ErrorCode.NONE)
    expect([plain, already, plainAgain].map(({ outcome }) => outcome)).toEqual([undefined, undefined, undefined])
    expect(tasks).toHaveLength(1)

    tasks.shift()!.finish()
    await cluster.settle()
    expect([plain, already].map(({ outcome }) => outcome?.baseOffset)).toEqual([0, 1])
    expect(plainAgain.outcome).toBeUndefined()
    tasks.shift()!.finish()
    await cluster.settle()
    expect(plainAgain.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 2 })
    for (const id of [1, 2, 3]) expect(await valuesOf(cluster.log(id))).toEqual(['0:a', '1:b', '2:c'])
  })

  test('a producer that resends the batch gets the original offset', async () => {
    const { cluster, tasks, counts } = await start()
    await setLogConfig(cluster, { 'compression.type': 'gzip' })
    const batch = { producerId: 7, producerEpoch: 0, baseSequence: 0 }
    const sent = [0, 1, 2].map(() => cluster.append(1, ['a', 'b'], { batch }))
    const next = cluster.append(1, ['c'], { batch: { ...batch, baseSequence: 2 } })
    for (let left = 4; left > 0; left--) {
      tasks.shift()!.finish()
      await cluster.settle()
    }
    expect(sent.map(({ outcome }) => [outcome?.errorCode, outcome?.baseOffset])).toEqual([
      [0, 0],
      [0, 0],
      [0, 0]
    ])
    expect(next.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 2 })
    expect(cluster.log(1).logEndOffset).toBe(3)
    const count = (name: string) => counts.get(`kafka_server_brokertopicmetrics_${name}_total ${topic}`)
    expect(count('messagesin')).toBe(3)
    expect(count('producemessageconversions')).toBe(7)
    expect(count('totalproducerequests')).toBe(4)
  })

  test('a failure is retriable unless the batch itself caused it', async () => {
    const { cluster, tasks } = await start()
    await setLogConfig(cluster, { 'compression.type': 'gzip' })
    const lost = cluster.append(1, ['a'])
    const next = cluster.append(1, ['b'])
    tasks.shift()!.die()
    await cluster.settle()
    expect(lost.outcome).toMatchObject({
      errorCode: ErrorCode.KAFKA_STORAGE_ERROR,
      errorMessage: expect.stringMatching(/the thread ended.*try again/)
    })
    tasks.shift()!.finish()
    await cluster.settle()
    expect(next.outcome).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 })
  })

  test('the batch is prepared again if the config has changed', async () => {
    const { cluster, tasks } = await start()
    await setLogConfig(cluster, { 'compression.type': 'gzip' })
    const appended = cluster.append(1, ['a'])
    await setLogConfig(cluster, { 'compression.type': 'snappy' })
    tasks.shift()!.finish()
    await cluster.settle()
    expect(appended.outcome).toBeUndefined()
    tasks.shift()!.finish()
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.NONE)
    const { records } = cluster.fetch(1, 0).outcome!
    expect(compressionOf(readBatchHeader(records).attributes)).toBe(CompressionCodec.SNAPPY)
  })

  test('the append fails if the broker loses leadership, just as it would for any other late batch', async () => {
    const { cluster, tasks } = await start()
    await setLogConfig(cluster, { 'compression.type': 'gzip' })
    const appends = [cluster.append(1, ['a']), cluster.append(1, ['b'])]
    cluster.controller.moveLeader(topicId, 0, BrokerId(2))
    await cluster.settle()
    tasks.shift()!.finish()
    await cluster.settle()
    for (const { outcome } of appends) {
      expect(outcome).toMatchObject({
        errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER,
        leaderHint: { leaderId: 2, leaderEpoch: 1 }
      })
    }
    expect(tasks).toHaveLength(0)
  })

  test('the request timeout keeps running', async () => {
    const { cluster, tasks } = await start()
    await setLogConfig(cluster, { 'compression.type': 'gzip' })
    cluster.stickDisk(2)
    const appended = cluster.append(1, ['a'], { timeoutMs: 1000 })
    await cluster.advance(1100)
    expect(appended.outcome).toBeUndefined()
    tasks.shift()!.finish()
    await cluster.settle()
    expect(appended.outcome?.errorCode).toBe(ErrorCode.REQUEST_TIMED_OUT)
    cluster.freeDisk(2)
    await cluster.settle()
  })
})

test('at the defaults, a large compressed batch is checked in the thread, and keeps its place', async () => {
  const { cluster, tasks } = await start()
  const large = cluster.append(1, ['x'.repeat(300_000)], { batch: { compression: CompressionCodec.GZIP } })
  const small = cluster.append(1, ['a'])
  await cluster.settle()
  expect([large.outcome, small.outcome]).toEqual([undefined, undefined])
  tasks.shift()!.finish()
  await cluster.settle()
  expect([large, small].map(({ outcome }) => outcome?.baseOffset)).toEqual([0, 1])
})

test('invalid records are reported, and none of the batch is appended', async () => {
  const { cluster, tasks } = await start()
  await setLogConfig(cluster, { 'cleanup.policy': ['compact'] })
  const refused = cluster.append(1, ['a', 'b'])
  expect(refused.outcome).toMatchObject({
    errorCode: ErrorCode.INVALID_RECORD,
    baseOffset: -1,
    recordErrors: [{ batchIndex: 0 }, { batchIndex: 1 }]
  })
  // A small batch is validated synchronously.
  expect(tasks).toHaveLength(0)
  expect(cluster.log(1).logEndOffset).toBe(0)
})
