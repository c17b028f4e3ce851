import { describe, expect, test } from '@jest/globals'
import { type FileSystem, Offset } from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import { memoryFileSystem } from '../../src/index.ts'
import { wrapFileSystem } from '../../src/files/wrap-files.ts'
import { WRITER_IDLE_MS } from '../../src/read/first-pass.ts'
import { append, flushed, openLogs, orders, smallLog } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const MEBIBYTE = 1024 * 1024

/** Returns a log with 12 batches of 900 kB, so a consumer's default fetch reads one batch. */
async function filledLog(segmentBytes = defaultTopicConfig['segment.bytes']) {
  const memory = memoryFileSystem()
  let lastHint: string | undefined
  let uncachedBytes = 0
  const open: FileSystem['open'] = async (path, mode) => {
    const file = await memory.open(path, mode)
    const read: typeof file.read = (target, position, hint) => {
      lastHint = hint
      if (hint !== undefined) uncachedBytes += target.length
      return file.read(target, position)
    }
    return { ...file, read }
  }
  const time = new ManualTime()
  const logs = await openLogs(
    { ...wrapFileSystem(memory, (_, work) => work()), open },
    { time, cacheBytesMaxPerLog: 0 }
  )
  const log = await logs.open(orders, { ...smallLog, 'segment.bytes': segmentBytes })
  const write = async (): Promise<void> => {
    append(log, ['abc'.repeat(300_000)])
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
  }
  for (let count = 0; count < 12; count++) await write()
  /** Reads each offset in turn, and returns those that were read with the hint 'uncached'. */
  const uncachedOf = async (offsets: readonly number[], maxBytes = MEBIBYTE): Promise<number[]> => {
    const uncached: number[] = []
    for (const offset of offsets) {
      await log.read(Offset(offset), { maxBytes, upTo: log.logEndOffset, minOneBatch: true })
      if (lastHint === 'uncached') uncached.push(offset)
    }
    return uncached
  }
  return { log, time, write, uncachedOf, uncachedBytes: () => uncachedBytes }
}

describe('a read may bypass the page cache', () => {
  test('during the first pass over a segment, but not during the second', async () => {
    const { time, uncachedOf } = await filledLog()
    time.advance(WRITER_IDLE_MS)
    expect(await uncachedOf([0, 1, 2, 3])).toEqual([0, 1, 2, 3])
    expect(await uncachedOf([0, 1, 2, 3])).toEqual([])
  })

  test.each([
    ['at the same offset', [0, 0, 1, 1, 2, 2], [0]],
    ['behind the first', [4, 5, 0, 6, 1, 7], [4, 5]],
    ['ahead of the first', [0, 1, 6, 2, 7, 3], [0, 1, 6]]
  ])('only until a second reader appears %s', async (_, offsets, expected) => {
    const { time, uncachedOf } = await filledLog()
    time.advance(WRITER_IDLE_MS)
    expect(await uncachedOf(offsets)).toEqual(expected)
  })

  test('and then reads no byte twice', async () => {
    const { log, time, uncachedOf, uncachedBytes } = await filledLog()
    time.advance(WRITER_IDLE_MS)
    const all = Array.from({ length: 12 }, (_, offset) => offset)
    expect(await uncachedOf(all)).toEqual(all)
    expect(uncachedBytes()).toBe(log.sizeBytes)
  })

  test('only if the first batch fits into the fetch', async () => {
    const { time, uncachedOf } = await filledLog()
    time.advance(WRITER_IDLE_MS)
    expect(await uncachedOf([0], 800_000)).toEqual([])
    expect(await uncachedOf([0])).toEqual([0])
  })

  test('only if the fetch is large', async () => {
    const { time, uncachedOf } = await filledLog()
    time.advance(WRITER_IDLE_MS)
    expect(await uncachedOf([0, 1], 256 * 1024)).toEqual([])
    expect(await uncachedOf([0, 1])).toEqual([0, 1])
  })

  test('in the active segment only after some time without a write', async () => {
    const { time, write, uncachedOf } = await filledLog()
    time.advance(WRITER_IDLE_MS - 1)
    expect(await uncachedOf([0])).toEqual([])
    time.advance(1)
    expect(await uncachedOf([1])).toEqual([1])
    await write()
    expect(await uncachedOf([2])).toEqual([])
  })

  test('in each closed segment while the active one is being written', async () => {
    const { uncachedOf } = await filledLog(4 * MEBIBYTE)
    expect(await uncachedOf([2, 3, 4, 5, 7, 8, 9])).toEqual([2, 3, 4, 5, 7])
  })
})
