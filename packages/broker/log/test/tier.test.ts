import { describe, expect, test } from '@jest/globals'
import { ProducerEpoch, ProducerId } from '@gregor/base'
import { baseOffsetOf, buildEndTransactionBatch, setBaseOffset, setLeaderEpoch } from '@gregor/protocol'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../test/support/seeded-random.ts'
import { until } from '../../../../test/support/until.ts'
import { decodeProducerSnapshot, type LogConfig, memoryFileSystem, OffsetOutOfRangeError } from '../src/index.ts'
import { append, at, batchOf, epoch, flushed, openLogs, orders, readAll, smallLog, valuesOf } from './support/logs.ts'

const tiered: LogConfig = { ...smallLog, 'segment.bytes': 200, 'remote.storage.enable': true }
const producer = { producerId: ProducerId(7), producerEpoch: ProducerEpoch(0) }

/**
 * Creates six segments, with one record per segment and two segments per epoch. A transaction begins in the second
 * segment and is aborted after the last segment.
 */
async function sixSegments(config: Partial<LogConfig> = {}, timestamp?: number) {
  const disk = memoryFileSystem()
  const time = new ManualTime()
  const log = await (await openLogs(disk, { time })).open(orders, { ...tiered, ...config })
  for (let index = 0; index < 6; index++) {
    const transaction = index === 1 ? { ...producer, baseSequence: 0, transactional: true } : {}
    append(log, ['x'.repeat(80)], {
      timestamp: timestamp ?? time.nowMs,
      inEpoch: Math.floor(index / 2),
      ...transaction
    })
  }
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  return { disk, time, log }
}

describe('local retention', () => {
  test.each([
    ['local.retention.bytes', { 'local.retention.bytes': 1 }],
    ['local.retention.ms', { 'local.retention.ms': 1000 }],
    ['retention.ms, which is its default', { 'retention.ms': 1000 }]
  ])('deletes only tiered segments and does not move the log start offset (limit: %s)', async (_, config) => {
    const { time, log } = await sixSegments(config)
    time.nowMs += 2000
    expect(await log.applyRetention()).toBe(0)
    log.tier.setTierEndOffset(at(3))
    await log.applyRetention()
    expect([log.logStartOffset, log.localStartOffset, log.epochForOffset(at(0))]).toEqual([0, 3, 0])
    await expect(readAll(log, at(2))).rejects.toThrow(OffsetOutOfRangeError)
  })

  test('local.retention.ms: the active segment of an idle log is rolled when the segment expires, even if its timestamps are in the future', async () => {
    const { time, log } = await sixSegments(
      { 'local.retention.ms': 1000, 'message.timestamp.after.max.ms': 2 ** 63 },
      2_000_000_000_000
    )
    const closed = async (): Promise<number> => (await log.tier.segments()).filter(({ isClosed }) => isClosed).length
    await log.applyRetention()
    expect(await closed()).toBe(5)
    time.nowMs += 1001
    await log.applyRetention()
    expect(await closed()).toBe(6)
    log.tier.setTierEndOffset(at(6))
    await log.applyRetention()
    expect([log.logStartOffset, log.localStartOffset, log.sizeBytes]).toEqual([0, 6, 0])
  })

  test('a power cut while several segments are removed leaves no gap between the others', async () => {
    for (let seed = 1; seed <= 20; seed++) {
      const { disk, log } = await sixSegments({ 'local.retention.bytes': 1 })
      log.tier.setTierEndOffset(at(4))
      const afterCut = await new Promise<typeof disk>((resolve) => {
        disk.intercept(({ kind, path }) => {
          if (kind === 'rename' && path.includes('3.timeindex')) resolve(disk.crash({ random: seededRandom(seed) }))
        })
        void log.applyRetention()
      })
      const reopened = await (await openLogs(afterCut)).open(orders, tiered)
      const { localStartOffset } = reopened
      expect(await valuesOf(reopened, localStartOffset)).toHaveLength(6 - localStartOffset)
    }
  })

  test('a transaction whose records are only in tiered storage stays open after a crash, even if the log has a gap', async () => {
    const { disk, log } = await sixSegments({ 'local.retention.bytes': 300 })
    log.tier.setTierEndOffset(at(5))
    await log.applyRetention()
    log.setConfig({ ...tiered, 'segment.bytes': 10_000 })
    const batch = batchOf(['after the gap'])
    setBaseOffset(batch, 0, 9)
    setLeaderEpoch(batch, 0, 2)
    await until('the follower accepts the gap', () => log.appendAsFollower(batch, 6).ok)
    await flushed(log)
    const again = await (await openLogs(disk.crash())).open(orders, tiered)
    expect([again.localStartOffset, again.logEndOffset, again.lastStableOffset]).toEqual([4, 10, 1])
  })

  test('local.retention.bytes: the log start offset survives a crash, and disabling tiering advances it to the first local offset', async () => {
    const { disk, log } = await sixSegments({ 'local.retention.bytes': 300 })
    await log.setLogStartOffset(at(1))
    log.tier.setTierEndOffset(at(5))
    await log.applyRetention()
    const again = await (await openLogs(disk.crash())).open(orders, tiered)
    expect([again.logStartOffset, again.localStartOffset, again.tierEndOffset, again.highWatermark]).toEqual([
      1, 4, -1, 4
    ])
    again.setConfig(smallLog)
    expect([again.logStartOffset, again.localStartOffset]).toEqual([4, 4])
  })

  test('a truncation lowers the known tier end offset', async () => {
    const { log } = await sixSegments({ 'local.retention.bytes': 1 })
    log.tier.setTierEndOffset(at(2))
    await log.applyRetention()
    log.tier.setTierEndOffset(at(5))
    await log.truncateTo(at(2))
    expect([log.logStartOffset, log.localStartOffset, log.tierEndOffset, log.logEndOffset, log.lastEpoch]).toEqual([
      0, 2, 2, 2, 0
    ])
    expect(log.transactionOf(producer).open).toBe(true)
  })
})

test('a closed segment provides the epochs and producer state at its end', async () => {
  const { log } = await sixSegments({ 'local.retention.bytes': 1 })
  await expect(log.tier.contentOf(at(5))).rejects.toThrow('no closed segment')
  const content = await log.tier.contentOf(at(2))
  const batch = Buffer.alloc(content.sizeBytes)
  await content.read(batch, 0)
  expect([baseOffsetOf(batch), content.endOffset]).toEqual([2, 3])
  expect(content.epochs).toEqual([
    { epoch: 0, startOffset: 0 },
    { epoch: 1, startOffset: 2 }
  ])
  expect(decodeProducerSnapshot(content.producerSnapshot)).toMatchObject([{ producerId: 7 }])
  log.tier.setTierEndOffset(at(3))
  await log.applyRetention()
  await expect(content.read(batch, 0)).rejects.toThrow('was deleted')
})

describe('a replica that skips the tiered records', () => {
  test('knows the epochs and open transactions that began before its first record', async () => {
    const { log: leader } = await sixSegments()
    const marker = buildEndTransactionBatch({ ...producer, type: 0, coordinatorEpoch: 0, timestamp: 0 })
    leader.appendAsLeader(marker, { leaderEpoch: epoch(2), origin: 'coordinator' })
    expect(leader.tier.copyStartOffset).toBeUndefined()
    leader.tier.setTierEndOffset(at(3))
    const follower = await (await openLogs(memoryFileSystem())).open(orders, tiered)
    await follower.tier.restartAfter(await leader.tier.prefixAt(leader.tier.copyStartOffset!), at(0))
    expect([follower.logStartOffset, follower.localStartOffset, follower.logEndOffset, follower.lastEpoch]).toEqual([
      0, 3, 3, 1
    ])
    expect(follower.appendAsFollower(await readAll(leader, at(3))).ok).toBe(true)
    await flushed(follower)
    expect(await follower.tier.abortedBetween(at(0), at(3))).toMatchObject([
      { producerId: 7, firstOffset: 1, lastOffset: 6 }
    ])
  })

  test('is left in one of three states after a power cut at any step: unchanged, empty or fully reinitialized', async () => {
    const { log: leader } = await sixSegments()
    const prefix = await leader.tier.prefixAt(at(4))
    const { records } = await leader.read(at(0), { maxBytes: 1, upTo: at(1), minOneBatch: true })
    const found = new Set<string>()
    for (let steps = 0, isOver = false; !isOver; steps++) {
      const disk = memoryFileSystem()
      const follower = await (await openLogs(disk)).open(orders, tiered)
      follower.appendAsFollower(records)
      await flushed(follower)
      let left = steps
      const reached = new Promise<false>((resolve) =>
        disk.intercept(() => (left-- > 0 ? undefined : new Promise(() => resolve(false))))
      )
      isOver = await Promise.race([reached, follower.tier.restartAfter(prefix, at(0)).then(() => true)])
      const cut = disk.crash()
      const log = await (await openLogs(cut)).open(orders, tiered)
      found.add(
        [
          log.logStartOffset,
          log.localStartOffset,
          log.logEndOffset,
          log.lastEpoch,
          log.transactionOf(producer).open
        ].join()
      )
    }
    expect([...found]).toEqual(['0,0,1,0,false', '0,0,0,-1,false', '0,4,4,1,true'])
  })
})
