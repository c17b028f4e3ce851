import { describe, expect, test } from '@jest/globals'
import {
  type FileHandle,
  type FileSystem,
  type FileSlice,
  Offset,
  PartitionIndex,
  sliceOf,
  TopicId
} from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import {
  CorruptLogError,
  type LogConfig,
  LogUnusableError,
  memoryFileSystem,
  type PartitionLog,
  type ReadOptions
} from '../../src/index.ts'
import { CONSECUTIVE_ATTEMPTS, READS_PER_LATER_ATTEMPT } from '../../src/read/find-slice.ts'
import { append, flushed, openLogs, orders, readAll, runPendingWork, smallLog } from '../support/logs.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const MEBIBYTE = 1024 * 1024

interface Setup {
  readonly batchSizes: readonly number[]
  /** The number of bytes at the start of each file that are in the page cache. */
  readonly cachedBytes?: number
  /** Replaces methods of each file. */
  readonly methods?: Partial<FileHandle>
  readonly config?: Partial<LogConfig>
  readonly indexBytesMax?: number
  readonly disk?: ReturnType<typeof memoryFileSystem>
}

const filledLog = async (setup: Setup): Promise<PartitionLog> => (await filledLogs(setup)).log

async function filledLogs(setup: Setup) {
  const { batchSizes, cachedBytes = Infinity, methods, config, disk = memoryFileSystem(), ...settings } = setup
  const open: FileSystem['open'] = async (path, mode) => {
    const file = await disk.open(path, mode)
    return {
      ...file,
      isSendable: async (position, length) => position + length <= cachedBytes,
      readSendable: (target, position) => file.read(target, position),
      ...methods
    }
  }
  const fileSystem = new Proxy(disk, {
    get: (target, name: keyof FileSystem) => (name === 'open' ? open : target[name].bind(target))
  })
  const logs = await openLogs(fileSystem, { cacheBytesMaxPerLog: 0, ...settings })
  const log = await logs.open(orders, {
    ...smallLog,
    'segment.bytes': defaultTopicConfig['segment.bytes'],
    'index.interval.bytes': defaultTopicConfig['index.interval.bytes'],
    ...config
  })
  for (const [index, bytes] of batchSizes.entries()) {
    append(log, [`${index} `.padEnd(bytes, 'abc')], { key: Buffer.from('key') })
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
  }
  return { disk, logs, log }
}

const optionsOf = (log: PartitionLog): ReadOptions => ({
  maxBytes: MEBIBYTE,
  upTo: log.logEndOffset,
  minOneBatch: true,
  allowsSlice: true
})

async function bytesOf(slice: FileSlice): Promise<Buffer> {
  const bytes = Buffer.alloc(slice.length)
  await slice.use((file) => file.read(bytes, slice.position))
  return bytes
}

const firstSlice = async (log: PartitionLog): Promise<FileSlice | undefined> =>
  sliceOf((await log.read(Offset(0), optionsOf(log))).records)

const isCachedExcept = (missing: number) => async (position: number, length: number) =>
  position > missing || position + length <= missing

const largeBatches = Array.from({ length: 20 }, () => 200_000)

describe('a file slice', () => {
  test('contains the same batches as an ordinary read, and respects both limits', async () => {
    const random = seededRandom(3)
    const batchSizes = Array.from({ length: 300 }, () => [100, 3000, 16_000, 250_000][random.int(4)]!)
    const log = await filledLog({ batchSizes, config: { 'segment.bytes': 8 * MEBIBYTE } })
    let slices = 0
    for (let round = 0; round < 100; round++) {
      const from = Offset(random.int(280))
      const limits = { upTo: Offset(from + 1 + random.int(20)), maxBytes: 1 + random.int(MEBIBYTE) }
      const read = await log.read(from, { ...optionsOf(log), ...limits })
      const slice = sliceOf(read.records)
      if (slice === undefined) continue
      slices++
      expect(slice.length).toBeLessThanOrEqual(limits.maxBytes)
      expect(read.nextOffset).toBeLessThanOrEqual(limits.upTo)
      const ordinary = await log.read(from, { maxBytes: MEBIBYTE, upTo: read.nextOffset, minOneBatch: true })
      expect((await bytesOf(slice)).equals(ordinary.records)).toBe(true)
    }
    expect(slices).toBeGreaterThan(20)
  })

  test('ends where the next read starts, so a sequential reader gets the entire log', async () => {
    const log = await filledLog({ batchSizes: largeBatches, config: { 'segment.bytes': 1_500_000 } })
    const parts: Buffer[] = []
    for (let next = Offset(0); next < log.logEndOffset;) {
      const { records, nextOffset } = await log.read(next, optionsOf(log))
      const slice = sliceOf(records)
      parts.push(slice === undefined ? Buffer.from(records) : await bytesOf(slice))
      next = nextOffset
    }
    expect(Buffer.concat(parts).equals(await readAll(log))).toBe(true)
  })

  test.each<[string, Partial<Setup>]>([
    ['one of its pages is not cached', { methods: { isSendable: isCachedExcept(500_000) } }],
    ['the pages after it are not cached', { cachedBytes: 2 * MEBIBYTE }],
    ['the next batch header cannot be read', { methods: { readSendable: async () => 0 } }],
    ['the log is compacted', { config: { 'cleanup.policy': ['compact'] } }]
  ])('is not used if %s', async (_, setup) => {
    expect(await firstSlice(await filledLog({ batchSizes: largeBatches }))).toBeDefined()
    expect(await firstSlice(await filledLog({ batchSizes: largeBatches, ...setup }))).toBeUndefined()
  })

  test('is not used if only the next batch header is missing from the page cache', async () => {
    const { length: headerAt } = (await firstSlice(await filledLog({ batchSizes: largeBatches })))!
    const isSendable = isCachedExcept(headerAt)
    expect(await firstSlice(await filledLog({ batchSizes: largeBatches, methods: { isSendable } }))).toBeUndefined()
  })

  test('is attempted only now and then while a reader finds no cached pages, and used once they are verified', async () => {
    let [offset, isCached] = [0, false]
    const attempts = new Set<number>()
    const isSendable = async (): Promise<boolean> => {
      attempts.add(offset)
      return isCached
    }
    const reads = 2 * READS_PER_LATER_ATTEMPT + 4
    const batchSizes = Array.from({ length: reads + 4 }, () => 140_000)
    const log = await filledLog({ batchSizes, methods: { isSendable } })
    const slices: number[] = []
    for (; offset < reads; offset++) {
      isCached = offset > READS_PER_LATER_ATTEMPT
      const { records } = await log.read(Offset(offset), { ...optionsOf(log), maxBytes: 200_000 })
      if (sliceOf(records) !== undefined) slices.push(offset)
    }
    const firstReads = Array.from({ length: CONSECUTIVE_ATTEMPTS }, (_, index) => index)
    expect([...attempts]).toEqual([...firstReads, READS_PER_LATER_ATTEMPT, 2 * READS_PER_LATER_ATTEMPT])
    expect(slices).toEqual([])
    expect(await firstSlice(log)).toBeDefined()
  })

  test.each(['a restart', 'an eviction'])('never contains a batch that the disk damaged before %s', async (event) => {
    let isCached = true
    const setup = { batchSizes: largeBatches, methods: { isSendable: async () => isCached } }
    const { disk, logs, log: written } = await filledLogs(setup)
    const restarts = event === 'a restart'
    if (restarts) await logs.close()
    const file = await disk.open('/data/orders-0/00000000000000000000.log', 'write')
    await file.write([Buffer.from('!')], 1_500_000)
    const log = restarts ? await filledLog({ ...setup, batchSizes: [], disk }) : written
    isCached = restarts
    const { nextOffset } = await log.read(Offset(0), optionsOf(log))
    isCached = true
    await expect(log.read(nextOffset, optionsOf(log))).rejects.toThrow('wrong checksum')
    expect(log.failure).toBeInstanceOf(CorruptLogError)
  })

  test('is not used unless the reader allows it', async () => {
    const log = await filledLog({ batchSizes: largeBatches })
    const { records } = await log.read(Offset(0), { ...optionsOf(log), allowsSlice: false })
    expect(sliceOf(records)).toBeUndefined()
  })

  test('can still be read after retention has removed its segment', async () => {
    const config = { 'segment.bytes': 1_500_000, 'retention.bytes': 1_000_000 }
    const log = await filledLog({ batchSizes: largeBatches, config })
    const slice = await firstSlice(log)
    const before = await bytesOf(slice!)
    await log.applyRetention()
    expect(log.logStartOffset).toBe(14)
    expect((await bytesOf(slice!)).equals(before)).toBe(true)
  })

  test('names its partition if its file has been deleted in the meantime', async () => {
    const config = { 'segment.bytes': 1_500_000, 'retention.bytes': 1_000_000 }
    const { disk, log } = await filledLogs({ batchSizes: largeBatches, config })
    const slice = await firstSlice(log)
    await log.applyRetention()
    await disk.remove('/data/orders-0/00000000000000000000.log.deleted')
    await expect(bytesOf(slice!)).rejects.toThrow(/orders-0.* was deleted or moved before its records were sent/)
  })

  test('cannot be read after the topic was deleted and recreated', async () => {
    const { logs, log } = await filledLogs({ batchSizes: largeBatches })
    const slice = await firstSlice(log)
    await logs.delete(orders.topicId, orders.partition)
    const recreated = await logs.open({ ...orders, topicId: TopicId('AkU3OEVBNTcwNTJENDM2Qg') }, smallLog)
    append(recreated, ['new'.repeat(300_000)])
    await flushed(recreated)
    await expect(bytesOf(slice!)).rejects.toThrow(LogUnusableError)
  })

  test('excludes records that a truncation is about to remove from the file', async () => {
    const { disk, log } = await filledLogs({ batchSizes: largeBatches })
    const options = optionsOf(log)
    let resume = (): void => {}
    const held = new Promise<void>((resolve) => (resume = resolve))
    disk.intercept(({ path }) => (path.includes('checkpoint') ? held : undefined))
    const truncation = log.truncateTo(Offset(2))
    await runPendingWork()
    expect((await log.read(Offset(0), options)).nextOffset).toBeLessThanOrEqual(2)
    resume()
    await truncation
  })

  test('cannot be read after a truncation', async () => {
    const log = await filledLog({ batchSizes: largeBatches })
    const slice = await firstSlice(log)
    await log.truncateTo(Offset(2))
    await expect(bytesOf(slice!)).rejects.toThrow('was truncated or replaced before its records were sent')
  })
})

test('a sequential reader keeps getting slices while the indexes of new segments fill the index memory', async () => {
  const { logs, log } = await filledLogs({
    batchSizes: Array.from({ length: 130 }, () => 100_000),
    config: { 'segment.bytes': 12 * MEBIBYTE },
    indexBytesMax: 6000
  })
  const other = await logs.open({ ...orders, partition: PartitionIndex(1) }, { ...smallLog, 'segment.bytes': 1024 })
  let from = Offset(0)
  for (let reads = 0; reads < 10; reads++) {
    const read = await log.read(from, optionsOf(log))
    expect(sliceOf(read.records)).toBeDefined()
    from = read.nextOffset
    for (let count = 0; count < 20; count++) append(other, ['x'.repeat(300)])
    await flushed(other)
  }
})
