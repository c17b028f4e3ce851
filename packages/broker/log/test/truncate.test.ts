import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { type MemoryFileSystem, memoryFileSystem, OffsetOutOfRangeError, type PartitionLog } from '../src/index.ts'
import { wrapFileSystem } from '../src/files/wrap-files.ts'
import {
  append,
  at,
  batchOf,
  epoch,
  flushed,
  openLogs,
  orders,
  runPendingWork,
  smallLog,
  valuesOf
} from './support/logs.ts'

const config = { ...smallLog, 'segment.bytes': 400 }

async function filledLog(disk: MemoryFileSystem, count = 20): Promise<PartitionLog> {
  const log = await (await openLogs(disk)).open(orders, config)
  for (let index = 0; index < count; index++) {
    append(log, [`v${index}`], { inEpoch: index >> 2, producerId: 1, producerEpoch: 0, baseSequence: index })
  }
  return log
}

const upTo = (count: number): string[] => Array.from({ length: count }, (_, index) => `${index}:v${index}`)

describe('a truncation', () => {
  test.each([19, 13, 12, 1, 0])(
    'removes the records, epochs, producer state and recovery marks from offset %i onward, both in memory and on disk',
    async (offset) => {
      const disk = memoryFileSystem()
      const log = await filledLog(disk)
      await flushed(log)
      log.setHighWatermark(at(20))
      await log.truncateTo(at(offset))
      expect(log).toMatchObject({ logEndOffset: offset, flushedOffset: offset, highWatermark: offset })
      expect(log.lastEpoch).toBe(offset === 0 ? -1 : (offset - 1) >> 2)
      expect(log.activeProducers()[0]?.lastSequence).toBe(offset === 0 ? undefined : offset - 1)
      expect(await valuesOf(log)).toEqual(upTo(offset))

      const recovered = await (await openLogs(disk.crash())).open(orders, config)
      expect(await valuesOf(recovered)).toEqual(upTo(offset))
      expect(recovered.lastEpoch).toBe(log.lastEpoch)
    }
  )

  test('keeps the indexes correct when the log grows again', async () => {
    const disk = memoryFileSystem()
    const log = await filledLog(disk)
    await log.truncateTo(at(13))
    for (let index = 13; index < 40; index++)
      append(log, [`w${index}`], { inEpoch: 9, timestamp: 1_700_000_000_000 + index })
    await flushed(log)
    expect((await valuesOf(log)).slice(12, 15)).toEqual(['12:v12', '13:w13', '14:w14'])
    expect((await log.maxTimestampOffset(at(40)))?.offset).toBe(39)
    expect(log.endOffsetForEpoch(epoch(8))).toEqual({ epoch: 3, endOffset: 13 })
  })

  test('also removes records that were appended but not yet written', async () => {
    const log = await filledLog(memoryFileSystem())
    await log.truncateTo(at(5))
    expect(await valuesOf(log)).toEqual(upTo(5))
  })

  test('drops empty leader epochs even if it removes no records', async () => {
    const log = await filledLog(memoryFileSystem(), 4)
    log.startEpoch(epoch(7))
    expect(log.endOffsetForEpoch(epoch(7))).toEqual({ epoch: 7, endOffset: 4 })
    await log.truncateTo(at(4))
    expect(log.endOffsetForEpoch(epoch(7))).toEqual({ epoch: 0, endOffset: 4 })
    await log.truncateTo(at(9))
    expect(log.logEndOffset).toBe(4)
  })

  test('removes the entire batch that contains the offset', async () => {
    const log = await (await openLogs(memoryFileSystem())).open(orders, config)
    append(log, ['a', 'b', 'c'])
    append(log, ['d', 'e', 'f'])
    await log.truncateTo(at(4))
    expect(log.logEndOffset).toBe(3)
  })

  test('causes appends to be rejected until it is done', async () => {
    const log = await filledLog(memoryFileSystem())
    const truncated = log.truncateTo(at(5))
    const refused = log.appendAsLeader(batchOf(['x']), { leaderEpoch: epoch(9), origin: 'client' })
    expect(refused).toMatchObject({ ok: false, error: { code: ErrorCode.NOT_LEADER_OR_FOLLOWER } })
    expect(log.appendAsFollower(batchOf(['x']))).toMatchObject({ ok: false })
    await truncated
    expect(append(log, ['x'], { inEpoch: 9 })).toBe(5)
  })
})

describe('a reset', () => {
  test.each([5, 20, 77])('leaves an empty log that starts at offset %i', async (offset) => {
    const disk = memoryFileSystem()
    const log = await filledLog(disk)
    await log.resetTo(at(offset))
    const empty = {
      logStartOffset: offset,
      logEndOffset: offset,
      flushedOffset: offset,
      highWatermark: offset,
      sizeBytes: 0
    }
    expect(log).toMatchObject(empty)
    expect(log.activeProducers()).toEqual([])
    expect(log.lastEpoch).toBe(-1)
    const survivor = disk.crash()
    expect(await (await openLogs(survivor)).open(orders, config)).toMatchObject(empty)
    const segments = (await survivor.list('/data/orders-0')).filter((name) => name.endsWith('.log'))
    expect(segments).toEqual([`${String(offset).padStart(20, '0')}.log`])
  })
})

describe('the log start offset', () => {
  test('advances immediately, and is durable when the promise resolves', async () => {
    const disk = memoryFileSystem()
    const log = await filledLog(disk)
    await flushed(log)
    log.setHighWatermark(at(20))
    const told: string[] = []
    log.onProgress(({ savedStartOffset }, progress) => told.push(`${progress} ${savedStartOffset}`))
    const raised = log.setLogStartOffset(at(9))
    expect([log.logStartOffset, log.savedStartOffset]).toEqual([9, 0])
    await raised
    expect(told).toEqual(['start 9'])
    await log.setLogStartOffset(at(3))
    expect(log.logStartOffset).toBe(9)
    expect(log.epochForOffset(at(8))).toBe(-1)
    const recovered = await (await openLogs(disk.crash())).open(orders, config)
    expect(recovered).toMatchObject({ logStartOffset: 9, logEndOffset: 20 })
    expect(await valuesOf(recovered)).toEqual(upTo(20).slice(9))
  })

  test('cannot advance beyond the log end offset', async () => {
    const log = await filledLog(memoryFileSystem())
    await expect(log.setLogStartOffset(at(21))).rejects.toThrow(OffsetOutOfRangeError)
  })
})

test('a read that overlaps a truncation leaves no outdated file position for later reads', async () => {
  const disk = memoryFileSystem()
  let resume = (): void => {}
  const hold = new Promise<void>((resolve) => (resume = resolve))
  // The second file read fetches the records. Its result arrives only after the truncation.
  let reads = 0
  const slowDisk = wrapFileSystem(disk, async ({ kind, path }, work) => {
    const result = await work()
    if (kind === 'read' && path.endsWith('.log') && ++reads === 2) await hold
    return result
  })
  const log = await (await openLogs(slowDisk, { cacheBytesMaxPerLog: 0 })).open(orders, smallLog)
  const fill = async (count: number, value: string): Promise<void> => {
    for (let index = 0; index < count; index++) append(log, [value])
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
  }
  await fill(10, 'a rather long value')
  const reading = log.read(at(0), { maxBytes: 10_000, upTo: at(8), minOneBatch: true })
  await runPendingWork()
  await log.truncateTo(at(2))
  resume()
  expect((await reading).nextOffset).toBe(2)
  await fill(12, 'short')
  expect(await valuesOf(log, at(8))).toEqual([8, 9, 10, 11, 12, 13].map((offset) => `${offset}:short`))
})
