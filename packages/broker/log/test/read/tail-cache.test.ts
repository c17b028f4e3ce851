import { afterEach, describe, expect, test } from '@jest/globals'
import { BLOCK_BYTES, bufferPool, Offset } from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import { type LogRead, memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { UNCOMMITTED_FACTOR } from '../../src/read/cache-budget.ts'
import { append, batchOf, flushed, openLogs, orders, smallLog } from '../support/logs.ts'

const KIBIBYTE = 1024
const config = { ...smallLog, 'segment.bytes': defaultTopicConfig['segment.bytes'] }

const valueOf = (index: number, kibibytes: number): string => `${index} `.padEnd(kibibytes * KIBIBYTE, 'abcdefg')

const optionsOf = (log: PartitionLog, maxBytes = 1024 * KIBIBYTE) => ({
  maxBytes,
  upTo: log.logEndOffset,
  minOneBatch: true
})

async function openLog(): Promise<PartitionLog> {
  return (await openLogs(memoryFileSystem())).open(orders, config)
}

async function appendCommitted(log: PartitionLog, batches: number, kibibytes: number): Promise<void> {
  for (let count = 0; count < batches; count++) {
    append(log, [valueOf(log.logEndOffset, kibibytes)])
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
  }
}

test('a cached read stops at a slab boundary if it has already collected enough bytes', async () => {
  const log = await openLog()
  await appendCommitted(log, 3, 200)
  const endOf = (enoughBytes: number) => log.readCached(Offset(0), { ...optionsOf(log), enoughBytes })?.nextOffset
  expect([endOf(128 * KIBIBYTE), endOf(256 * KIBIBYTE)]).toEqual([1, 3])
})

describe('the records of a read', () => {
  test.each([
    ['one slab', 1, 1],
    ['several slabs', 8, 60],
    ['a file', 8, 300]
  ])('from %s stay intact until their lease is released', async (_, batches, kibibytes) => {
    const log = await openLog()
    await appendCommitted(log, batches, kibibytes)
    const read = await log.read(Offset(0), optionsOf(log))
    const copy = Buffer.from(read.records)
    for (let round = 0; round < 4; round++) {
      await appendCommitted(log, 8, 100)
      const other: LogRead = await log.read(Offset(round), optionsOf(log))
      other.lease!.release()
    }
    expect(log.readCached(Offset(0), optionsOf(log))).toBeUndefined()
    expect(read.records.equals(copy)).toBe(true)
    read.lease!.release()
    expect(read.records.equals(copy)).toBe(false)
  })

  test('stay in the cache after their lease is released', async () => {
    const log = await openLog()
    await appendCommitted(log, 1, 1)
    log.readCached(Offset(0), optionsOf(log))!.lease!.release()
    expect(log.readCached(Offset(0), optionsOf(log))!.records.includes(valueOf(0, 1))).toBe(true)
  })
})

describe('the tail cache', () => {
  afterEach(() => {
    bufferPool.allocateAligned = undefined
  })

  test.each([100, 70 * KIBIBYTE, 900 * KIBIBYTE])(
    "does not keep a reference to the caller's buffer of %i bytes",
    async (bytes) => {
      const log = await openLog()
      const batch = batchOf(['x'.repeat(bytes)])
      log.appendAsLeader(batch, { leaderEpoch: 0 as never, origin: 'client' })
      const stamped = Buffer.from(batch)
      batch.fill(0)
      expect(log.readCached(Offset(0), optionsOf(log))!.records.equals(stamped)).toBe(true)
    }
  )

  test('stores each large batch at the same offset within a block as the file does', async () => {
    bufferPool.allocateAligned = (bytes) => Buffer.allocUnsafeSlow(bytes)
    const log = await openLog()
    let position = 0
    for (const [offset, kibibytes] of [64, 250, 256, 70, 70, 70, 900, 130].entries()) {
      append(log, [valueOf(offset, kibibytes)])
      const { records } = log.readCached(Offset(offset), optionsOf(log))!
      expect(records.byteOffset % BLOCK_BYTES).toBe(position % BLOCK_BYTES)
      position += records.length
    }
  })

  test('keeps more batches while they are above the high watermark than once they are replicated', async () => {
    const logs = await openLogs(memoryFileSystem(), { cacheBytesMaxPerLog: 1024 * KIBIBYTE })
    const log = await logs.open(orders, config)
    const isCached = (offset: number): boolean => log.readCached(Offset(offset), optionsOf(log)) !== undefined
    const appendUncommitted = async (batches: number): Promise<void> => {
      for (let count = 0; count < batches; count++) append(log, [valueOf(count, 250)])
      await flushed(log)
    }
    // With its overhead, each batch takes slightly more than a quarter of the limit.
    await appendUncommitted(4 * UNCOMMITTED_FACTOR - 1)
    expect(isCached(0)).toBe(true)
    await appendUncommitted(10)
    expect([isCached(9), isCached(10)]).toEqual([false, true])
    log.setHighWatermark(log.logEndOffset)
    expect([isCached(log.logEndOffset - 4), isCached(log.logEndOffset - 3)]).toEqual([false, true])
  })
})
