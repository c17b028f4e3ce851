import { describe, expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import {
  BATCH,
  buildEndTransactionBatch,
  buildRecordBatch,
  CompressionCodec,
  computeCrc,
  ErrorCode,
  leaderEpochOf,
  maxTimestampOf,
  recordsOf
} from '@gregor/protocol'
import { memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { append, at, batchOf, epoch, flushed, openLogs, orders, readAll, smallLog, valuesOf } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const client = { leaderEpoch: epoch(0), origin: 'client' } as const
const coordinator = { leaderEpoch: epoch(0), origin: 'coordinator' } as const

async function newLog(config: Partial<typeof smallLog> = {}, time = new ManualTime()): Promise<PartitionLog> {
  const logs = await openLogs(memoryFileSystem(), { time })
  return logs.open(orders, { ...smallLog, ...config })
}

function codeOf(result: ReturnType<PartitionLog['appendAsLeader']>): number {
  return result.ok ? ErrorCode.NONE : result.error.code
}

function withCrc(batch: Buffer): Buffer {
  batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
  return batch
}

describe('a leader', () => {
  test.each([CompressionCodec.NONE, CompressionCodec.GZIP])(
    'corrects a largest timestamp that is too low, so that a lookup by time finds the record (codec %i)',
    async (compression) => {
      const log = await newLog()
      const records = [1000, 9000, 5000].map((timestamp) => ({ key: null, value: null, timestamp }))
      const batch = buildRecordBatch({ records, compression })
      batch.writeBigInt64BE(5000n, BATCH.MAX_TIMESTAMP)
      expect(codeOf(log.appendAsLeader(withCrc(batch), client))).toBe(ErrorCode.NONE)
      await flushed(log)
      expect(await log.offsetForTimestamp(TimestampMs(6000), at(3))).toMatchObject({ offset: 1, timestampMs: 9000 })
    }
  )

  test('writes the offsets and its epoch into the batch', async () => {
    const log = await newLog()
    append(log, ['a', 'b'], { inEpoch: 3 })
    const records = batchOf(['c'])
    expect(log.appendAsLeader(records, { ...client, leaderEpoch: epoch(7) })).toEqual({
      ok: true,
      value: { baseOffset: 2, lastOffset: 2, logAppendTimeMs: -1, duplicate: false }
    })
    expect(leaderEpochOf(records)).toBe(7)
    expect(log.endOffsetForEpoch(epoch(3))).toEqual({ epoch: 3, endOffset: 2 })
    expect(log.lastEpoch).toBe(7)
    expect(await valuesOf(log)).toEqual(['0:a', '1:b', '2:c'])
  })

  test('responds to a duplicate batch with the original offsets, and appends nothing', async () => {
    const log = await newLog()
    const produced = { producerId: 5, producerEpoch: 0 }
    append(log, ['x'])
    append(log, ['a', 'b'], { ...produced, baseSequence: 0 })
    append(log, ['c'], { ...produced, baseSequence: 2 })
    expect(log.appendAsLeader(batchOf(['a', 'b'], { ...produced, baseSequence: 0 }), client)).toEqual({
      ok: true,
      value: { baseOffset: 1, lastOffset: 2, logAppendTimeMs: -1, duplicate: true }
    })
    expect(log.logEndOffset).toBe(4)
    expect(codeOf(log.appendAsLeader(batchOf(['e'], { ...produced, baseSequence: 4 }), client))).toBe(
      ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER
    )
  })

  test('still detects duplicates of the last five batches after a restart', async () => {
    const disk = memoryFileSystem()
    const produced = { producerId: 5, producerEpoch: 0 }
    let logs = await openLogs(disk)
    let log = await logs.open(orders, smallLog)
    for (let sequence = 0; sequence < 6; sequence++)
      append(log, [`v${sequence}`], { ...produced, baseSequence: sequence })
    for (const restart of ['clean', 'crash'] as const) {
      await flushed(log)
      if (restart === 'clean') await logs.close()
      logs = await openLogs(restart === 'clean' ? disk : disk.kill())
      log = await logs.open(orders, smallLog)
      for (let sequence = 1; sequence < 6; sequence++) {
        const again = log.appendAsLeader(batchOf([`v${sequence}`], { ...produced, baseSequence: sequence }), client)
        expect(again).toMatchObject({ ok: true, value: { baseOffset: sequence, duplicate: true } })
      }
    }
  })

  test('stamps all records with the broker time if the topic uses LogAppendTime', async () => {
    const time = new ManualTime()
    const log = await newLog({ 'message.timestamp.type': 'LogAppendTime' }, time)
    const appended = log.appendAsLeader(batchOf(['a', 'b'], { timestamp: 5 }), client)
    expect(appended).toMatchObject({ ok: true, value: { logAppendTimeMs: time.nowMs } })
    const records = await readAll(log)
    expect(maxTimestampOf(records)).toBe(time.nowMs)
    const stamped = [...recordsOf(records, { decompressedBytesMax: 1000 })].map(({ timestamp }) => timestamp)
    expect(stamped).toEqual([time.nowMs, time.nowMs])
  })

  test.each([
    [
      'a batch that is larger than max.message.bytes',
      { 'max.message.bytes': 100 },
      batchOf(['x'.repeat(100)]),
      'MESSAGE_TOO_LARGE'
    ],
    ['a timestamp too far in the future', {}, batchOf(['a'], { timestamp: 1_700_003_600_001 }), 'INVALID_TIMESTAMP'],
    [
      'a timestamp too far in the past',
      { 'message.timestamp.before.max.ms': 10 },
      batchOf(['a'], { timestamp: 1_699_999_999_989 }),
      'INVALID_TIMESTAMP'
    ],
    ['a wrong offset delta', {}, withCrc(flipped(batchOf(['a']), BATCH.RECORDS + 3)), 'INVALID_RECORD'],
    ['a control batch', {}, batchOf(['a'], { control: true }), 'INVALID_RECORD'],
    ['a flipped bit', {}, flipped(batchOf(['abcdef']), 66), 'CORRUPT_MESSAGE'],
    ['half a batch', {}, batchOf(['abcdef']).subarray(0, 65), 'INVALID_RECORD'],
    ['two batches', {}, Buffer.concat([batchOf(['a']), batchOf(['b'])]), 'INVALID_RECORD']
  ] as const)('rejects %s from a client without appending anything', async (_, config, records, code) => {
    const log = await newLog(config)
    expect(codeOf(log.appendAsLeader(records, client))).toBe(ErrorCode[code])
    expect(log.logEndOffset).toBe(0)
    expect(log.activeProducers()).toEqual([])
  })

  test('appends either all coordinator batches or, if one is invalid, none of them', async () => {
    const log = await newLog()
    const records = Buffer.concat([batchOf(['a', 'b']), batchOf(['c'])])
    expect(log.appendAsLeader(records, coordinator)).toMatchObject({
      ok: true,
      value: { baseOffset: 0, lastOffset: 2 }
    })
    const bad = Buffer.concat([batchOf(['d']), flipped(batchOf(['e']), 62)])
    expect(codeOf(log.appendAsLeader(bad, coordinator))).toBe(ErrorCode.CORRUPT_MESSAGE)
    expect(await valuesOf(log)).toEqual(['0:a', '1:b', '2:c'])
  })

  test('holds the last stable offset at the start of an open transaction until the end marker is replicated', async () => {
    const log = await newLog()
    append(log, ['a'])
    append(log, ['t'], { producerId: 8, producerEpoch: 1, baseSequence: 0, transactional: true })
    append(log, ['b'])
    log.setHighWatermark(at(3))
    expect(log.lastStableOffset).toBe(1)
    const marker = {
      type: 1,
      producerId: 8,
      producerEpoch: 1,
      coordinatorEpoch: 0,
      timestamp: 1_700_000_000_000
    } as const
    expect(codeOf(log.appendAsLeader(buildEndTransactionBatch(marker), coordinator))).toBe(ErrorCode.NONE)
    expect(log.lastStableOffset).toBe(1)
    log.setHighWatermark(at(4))
    expect(log.lastStableOffset).toBe(4)
    expect(log.activeProducers()).toMatchObject([{ producerId: 8, currentTransactionStartOffset: -1 }])
  })

  test('reports a write backlog before it rejects appends', async () => {
    const logs = await openLogs(memoryFileSystem(), { unwrittenBytesMax: 1_000_000 })
    const log = await logs.open(orders, { ...smallLog, 'segment.bytes': 1 << 30 })
    const backlogs = [1, 2, 3].map(() => {
      append(log, ['x'.repeat(300_000)])
      return log.hasWriteBacklog
    })
    expect(backlogs).toEqual([false, true, true])
    await flushed(log)
    expect(log.hasWriteBacklog).toBe(false)
  })

  test('rejects appends while too many bytes are waiting to be written', async () => {
    const logs = await openLogs(memoryFileSystem(), { unwrittenBytesMax: 1000 })
    const log = await logs.open(orders, smallLog)
    append(log, ['x'.repeat(1000)])
    expect(codeOf(log.appendAsLeader(batchOf(['y']), client))).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    await flushed(log)
    expect(codeOf(log.appendAsLeader(batchOf(['y']), client))).toBe(ErrorCode.NONE)
  })
})

describe('a follower', () => {
  /** A leader's records: three batches in two epochs. */
  async function leaderRecords(): Promise<Buffer> {
    const leader = await newLog()
    append(leader, ['a', 'b'], { inEpoch: 1, producerId: 4, producerEpoch: 0, baseSequence: 0 })
    append(leader, ['c'], { inEpoch: 1 })
    append(leader, ['d'], { inEpoch: 3 })
    return readAll(leader)
  }

  test('has the same bytes, epochs and producers as the leader', async () => {
    const records = await leaderRecords()
    const log = await newLog()
    expect(log.appendAsFollower(Buffer.from(records))).toEqual({ ok: true, value: { nextOffset: 4 } })
    expect((await readAll(log)).equals(records)).toBe(true)
    expect(log.endOffsetForEpoch(epoch(2))).toEqual({ epoch: 1, endOffset: 3 })
    expect(log.activeProducers()).toMatchObject([{ producerId: 4, lastSequence: 1 }])
  })

  test('skips batches that it already has', async () => {
    const records = await leaderRecords()
    const log = await newLog()
    log.appendAsFollower(Buffer.from(records))
    expect(log.appendAsFollower(Buffer.from(records))).toEqual({ ok: true, value: { nextOffset: 4 } })
    expect(await valuesOf(log)).toEqual(['0:a', '1:b', '2:c', '3:d'])
  })

  test('rejects a gap, a flipped bit, an older epoch and a partial batch', async () => {
    const records = await leaderRecords()
    const first = records.readInt32BE(8) + 12
    const codeAfter = async (change: (copy: Buffer) => Buffer): Promise<number> => {
      const log = await newLog()
      const appended = log.appendAsFollower(change(Buffer.from(records)))
      expect(log.logEndOffset).toBeLessThan(4)
      return appended.ok ? 0 : appended.error.code
    }
    expect(await codeAfter((copy) => copy.subarray(first))).toBe(ErrorCode.OFFSET_OUT_OF_RANGE)
    expect(await codeAfter((copy) => flipped(copy, first + 62))).toBe(ErrorCode.CORRUPT_MESSAGE)
    expect(await codeAfter((copy) => copy.subarray(0, -1))).toBe(ErrorCode.CORRUPT_MESSAGE)
    const ahead = await newLog()
    ahead.startEpoch(epoch(2))
    expect(ahead.appendAsFollower(Buffer.from(records))).toMatchObject({
      ok: false,
      error: { code: ErrorCode.FENCED_LEADER_EPOCH }
    })
  })

  test('treats an unreadable control batch as non-transactional', async () => {
    const marker = { producerId: 4, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1, type: 1 } as const
    for (let length = 1; length < 12; length++) {
      const batch = buildEndTransactionBatch(marker)
      batch.fill(0xff, batch.length - length)
      batch.writeInt32BE(0, BATCH.LEADER_EPOCH)
      batch.writeUInt32BE(computeCrc(batch), BATCH.CRC)
      const log = await newLog()
      expect(log.appendAsFollower(batch)).toEqual({ ok: true, value: { nextOffset: 1 } })
    }
  })

  test("accepts the entire first batch if the leader's log starts in the middle of that batch", async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, smallLog)
    await log.resetTo(at(1))
    expect(log.appendAsFollower(await leaderRecords())).toEqual({ ok: true, value: { nextOffset: 4 } })
    expect(log.logStartOffset).toBe(1)
    await flushed(log)
    const survivor = disk.crash()
    const again = await openLogs(survivor)
    const recovered = await again.open(orders, smallLog)
    expect(recovered).toMatchObject({ logStartOffset: 1, logEndOffset: 4 })
    expect(await valuesOf(recovered)).toEqual(['0:a', '1:b', '2:c', '3:d'])
    expect(await survivor.list('/data/orders-0')).not.toContain('00000000000000000001.log')
  })
})

describe('timestamp lookup', () => {
  test('finds the first record at or after a timestamp, even if timestamps are out of order', async () => {
    const log = await newLog({ 'segment.bytes': 400 })
    for (const [index, timestamp] of [100, 300, 200, 500, 400, 600].entries()) append(log, [`${index}`], { timestamp })
    const find = async (timestampMs: number, upTo = 6) =>
      (await log.offsetForTimestamp(TimestampMs(timestampMs), at(upTo)))?.offset
    expect(await find(0)).toBe(0)
    expect(await find(101)).toBe(1)
    expect(await find(301)).toBe(3)
    expect(await find(600)).toBe(5)
    expect(await find(600, 5)).toBeUndefined()
    expect(await find(601)).toBeUndefined()
  })

  test('finds a record inside a batch', async () => {
    const log = await newLog()
    log.appendAsLeader(batchOf(['a', 'b']), client)
    expect(await log.offsetForTimestamp(TimestampMs(1_700_000_000_000), at(2))).toEqual({
      offset: 0,
      timestampMs: 1_700_000_000_000,
      epoch: 0
    })
  })

  test('finds the record with the max timestamp', async () => {
    const log = await newLog({ 'segment.bytes': 300 })
    expect(await log.maxTimestampOffset(at(0))).toBeUndefined()
    for (const timestamp of [100, 900, 200, 500]) append(log, ['x'], { timestamp, inEpoch: 2 })
    expect(await log.maxTimestampOffset(at(4))).toEqual({ offset: 1, timestampMs: 900, epoch: 2 })
  })

  test('ignores records below the log start offset or beyond the requested range, even if their timestamps are larger', async () => {
    const log = await newLog({ 'segment.bytes': 300 })
    for (const timestamp of [100, 900, 200, 500, 400, 950]) append(log, ['x'], { timestamp })
    await flushed(log)
    expect((await log.maxTimestampOffset(at(5)))?.offset).toBe(1)
    log.setHighWatermark(at(6))
    await log.setLogStartOffset(at(2))
    expect((await log.maxTimestampOffset(at(5)))?.offset).toBe(3)
    expect((await log.maxTimestampOffset(at(3)))?.offset).toBe(2)
  })
})

function flipped(records: Buffer, index: number): Buffer {
  const copy = Buffer.from(records)
  copy[index]! ^= 0x10
  return copy
}
