import { BrokerId, Offset } from '@gregor/base'
import { kinds } from '@gregor/metadata'
import { buildRecordBatch, ErrorCode } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import {
  appendCopies,
  copy,
  cut,
  epochsOf,
  finish,
  mirrorLogOf,
  moveMirror,
  link as eastLink,
  promote,
  sourceBatch,
  startMirror,
  startWithLink
} from '../support/mirrors.ts'
import { p0, type SimCluster, topic, topicId, valuesOf } from '../support/sim-cluster.ts'

async function expectEverywhere(cluster: SimCluster, values: string, epochs: string): Promise<void> {
  for (const id of cluster.image.replicas) {
    const log = cluster.log(id)
    expect([id, (await valuesOf(log)).join(' '), epochsOf(log).join(' ')]).toEqual([id, values, epochs])
  }
  const { highWatermark, logEndOffset } = cluster.log(cluster.image.leader)
  expect(highWatermark).toBe(logEndOffset)
}

test("all replicas keep the source's offsets, gaps and epochs through leader changes and crashes", async () => {
  const cluster = await startMirror()
  const partial = sourceBatch(12, 5, 'x').subarray(0, 64)
  await copy(cluster, sourceBatch(2, -1, 'a'), sourceBatch(4, 3, 'b c'), sourceBatch(7, -1, 'd'), partial)
  await expectEverywhere(cluster, '2:a 4:b 5:c 7:d', '0@2 3@4')
  await cluster.kill(1)
  await copy(cluster, sourceBatch(7, 3, 'd'), sourceBatch(9, 3, 'e'), sourceBatch(2 ** 32, 5, 'f'))
  await cluster.boot(1)
  for (const id of [2, 3]) {
    await cluster.kill(id)
    await cluster.boot(id)
  }
  await expectEverywhere(cluster, `2:a 4:b 5:c 7:d 9:e ${2 ** 32}:f`, `0@2 3@4 5@${2 ** 32}`)
})

test('a mirror rejects damaged batches, epochs that are too old or too new, and all local writes', async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a'))
  const damaged = sourceBatch(1, 3, 'b')
  damaged[damaged.length - 2]! ^= 1
  const log = mirrorLogOf(cluster)
  expect([damaged, sourceBatch(1, 2, 'b'), sourceBatch(1, 100, 'b')].map((batch) => log.append(batch))).toMatchObject(
    [ErrorCode.CORRUPT_MESSAGE, ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.UNKNOWN_LEADER_EPOCH].map((code) => ({
      error: { code }
    }))
  )
  expect(cluster.append(1, ['b']).outcome).toMatchObject({
    errorCode: ErrorCode.POLICY_VIOLATION,
    errorMessage: expect.stringContaining('gregor link promote east')
  })
  const deleted = await cluster.node(1).manager.deleteRecords({ topicId, partition: p0, offset: 1 }, { timeoutMs: 0 })
  expect(deleted.errorCode).toBe(ErrorCode.POLICY_VIOLATION)
  moveMirror(cluster, 'closing')
  await cluster.settle()
  expect([log.acceptsRecords, log.append(sourceBatch(1, 3, 'b')).ok]).toEqual([false, false])
  await expectEverywhere(cluster, '0:a', '3@0')
})

test.each([
  ['copying', ErrorCode.POLICY_VIOLATION],
  ['paused', ErrorCode.POLICY_VIOLATION],
  ['stopped', ErrorCode.POLICY_VIOLATION],
  ['promoting', ErrorCode.POLICY_VIOLATION],
  ['closing', ErrorCode.NOT_LEADER_OR_FOLLOWER]
] as const)('a mirror in the state %s rejects a local write with error %d', async (state, errorCode) => {
  const cluster = await startMirror()
  moveMirror(cluster, state)
  await cluster.settle()
  expect(cluster.append(1, ['a']).outcome).toMatchObject({ errorCode })
})

test('a former leader truncates records that differ from those that the new leader copied in the same source epoch', async () => {
  const cluster = await startMirror()
  await copy(cluster, sourceBatch(0, 3, 'a'))
  for (const link of cluster.liveLinks()) link.end('broken')
  await copy(cluster, sourceBatch(1, 3, 'old b'))
  await cluster.kill(1)
  await copy(cluster, sourceBatch(2, 3, 'b'), sourceBatch(3, 3, 'c'))
  cluster.controller.moveLeader(topicId, 0, BrokerId(3))
  await cluster.boot(1)
  await expectEverywhere(cluster, '0:a 2:b 3:c', '3@0')
})

test.each([0, 1, 2])(
  'a truncation to offset %d is applied to a replica that was down, even if the epoch is reused',
  async (at) => {
    const cluster = await startMirror()
    await copy(cluster, sourceBatch(0, 3, 'a'), sourceBatch(1, 3, 'b c'))
    await cluster.kill(3)
    await cut(cluster, at)
    expect(cluster.log(2).logEndOffset).toBe(Math.min(at, 1))
    await copy(cluster, sourceBatch(0, 3, 'A'), sourceBatch(1, 3, 'B C'), sourceBatch(3, 3, 'D'))
    await cluster.boot(3)
    await expectEverywhere(cluster, `0:${at === 0 ? 'A' : 'a'} 1:B 2:C 3:D`, '3@0')
  }
)

test('all replicas adopt the log start offset of the source, even if it is beyond their log end', async () => {
  const cluster = await startMirror()
  const starts = () => [1, 2, 3].map((id) => cluster.log(id).logStartOffset)
  appendCopies(cluster, sourceBatch(0, 3, 'a'), sourceBatch(1, 3, 'b c'))
  const moved = mirrorLogOf(cluster).setLogStart(Offset(2))
  expect(cluster.log(1).highWatermark).toBe(0)
  await finish(cluster, moved)
  expect(starts()).toEqual([2, 2, 2])
  await finish(cluster, mirrorLogOf(cluster).setLogStart(Offset(51)))
  expect(starts()).toEqual([51, 51, 51])
  await copy(cluster, sourceBatch(50, 4, 'x y'))
  await expectEverywhere(cluster, '50:x 51:y', '4@51')
})

test.each([0, 100])(
  'a topic switches repeatedly between mirror and writable while one replica is down (%d added epochs)',
  async (addedEpochs) => {
    const cluster = await startWithLink()
    cluster.append(1, ['a'])
    cluster.append(1, ['lost'])
    await cluster.kill(3)
    let values = '0:a'
    let epochs = '0@0'
    for (const offset of [1, 3]) {
      moveMirror(cluster, 'copying', { addedEpochs })
      await cluster.settle()
      await cut(cluster, offset)
      const sourceEpoch = cluster.image.leaderEpoch + 1000
      moveMirror(cluster, 'copying', { addedEpochs: 1100 })
      await cluster.settle()
      await copy(cluster, sourceBatch(offset, sourceEpoch, 'copied'))
      await promote(cluster, offset + 1, sourceEpoch)
      cluster.append(1, ['own'])
      cluster.append(1, ['lost'])
      await cluster.settle()
      values += ` ${offset}:copied ${offset + 1}:own`
      epochs += ` ${sourceEpoch}@${offset} ${cluster.image.leaderEpoch}@${offset + 1}`
    }
    await cluster.boot(3)
    await expectEverywhere(cluster, `${values} 5:lost`, epochs)
  }
)

test('a mirror applies its own retention only if the link is set to keep records, or once the mirror is promoted', async () => {
  const cluster = await startMirror()
  cluster.setSettings(topic, { 'retention.bytes': 0, 'retention.ms': 1, 'max.message.bytes': 10 })
  const startAfterRetention = async (offset: number): Promise<number> => {
    await copy(cluster, sourceBatch(offset, 3, 'a'))
    await cluster.advance(1000)
    await finish(cluster, cluster.log(2).applyRetention())
    return cluster.log(2).logStartOffset
  }
  const keep = async (keepsRecords: boolean): Promise<void> => {
    cluster.controller.commit([kinds.links.record(eastLink.name, { ...eastLink, keepsRecords })])
    await cluster.settle()
  }
  await keep(true)
  expect(await startAfterRetention(0)).toBe(1)
  await keep(false)
  expect(await startAfterRetention(1)).toBe(1)
  await promote(cluster, 2, 3)
  await finish(cluster, cluster.log(2).applyRetention())
  expect(cluster.log(2).logStartOffset).toBe(2)
})

test('a mirror runs its own compaction, and a new replica copies the result', async () => {
  const cluster = await startMirror({ replicas: [1] })
  cluster.setSettings(topic, { 'cleanup.policy': ['compact'], 'segment.bytes': 100, 'min.cleanable.dirty.ratio': 0 })
  await cluster.settle()
  for (const offset of [3, 5, 9, 11]) {
    const records = [{ key: Buffer.from('k'), value: Buffer.from('v'), timestamp: 0 }]
    await copy(cluster, buildRecordBatch({ baseOffset: offset, leaderEpoch: 3, records }))
  }
  await cluster.advance(31_000)
  cluster.controller.setReplicas(topicId, 0, [1, 2].map(BrokerId))
  await cluster.advance(1000)
  expect([cluster.image.isr, await valuesOf(cluster.log(2))]).toEqual([
    [1, 2],
    ['9:v', '11:v']
  ])
})
