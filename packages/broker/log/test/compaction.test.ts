import { describe, expect, test } from '@jest/globals'
import {
  batchesOf,
  CompressionCodec,
  ControlRecordType,
  hasDeleteHorizon,
  hasValidCrc,
  isControl,
  type NewBatch
} from '@gregor/protocol'
import { memoryFileSystem, type PartitionLog } from '../src/index.ts'
import {
  CHECK_MS,
  compacted,
  end,
  entriesOf,
  maintain,
  openCompacted as openLog,
  put,
  seal,
  segmentsOf
} from './support/compacted-log.ts'
import { at, flushed, readAll } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../test/support/seeded-random.ts'

const SEEDS = Number(process.env['CRASH_SEEDS'] ?? 25)
const FIRST_SEED = Number(process.env['CRASH_FIRST_SEED'] ?? 1)
const DAY_MS = 86_400_000

describe('compaction', () => {
  test('keeps the newest record of each key at its original offset', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    put(log, ['a=1', 'b=1', 'c=1'])
    put(log, ['b=2', 'd=1'])
    put(log, ['a=2'])
    put(log, ['d=2', 'e=1', 'd=3'])
    await seal(log)
    const before = log.sizeBytes
    await maintain(disk, time)
    expect((await entriesOf(log)).slice(0, 5)).toEqual(['2:c=1', '3:b=2', '5:a=2', '7:e=1', '8:d=3'])
    expect(log.sizeBytes).toBeLessThan(before)
    expect(log).toMatchObject({ logStartOffset: 0, logEndOffset: 11 })
    expect((await log.read(at(0), { maxBytes: 1, upTo: at(11), minOneBatch: true })).nextOffset).toBe(3)
    const entries = await entriesOf(log)
    const reopened = await openLog(disk.crash())
    expect(await entriesOf(reopened)).toEqual(entries)
  })

  test('skips the active segment, unreplicated records and undecided transactions', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    put(log, ['a=1'])
    put(log, ['a=2'], { producerId: 9, producerEpoch: 0, transactional: true })
    await seal(log)
    const before = await entriesOf(log)
    await maintain(disk, time)
    expect(await entriesOf(log)).toEqual(before)
    end(log, 9, ControlRecordType.COMMIT)
    put(log, ['b=1'])
    put(log, ['b=2'])
    await seal(log)
    await maintain(disk, time)
    const after = await entriesOf(log)
    expect(after).not.toContain('0:a=1')
    expect(after).toContain('1:a=2')
    expect(after).not.toContain('5:b=1')
  })

  test('merges segments that have become small', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    for (let index = 0; index < 40; index++) put(log, [`key=${index}${'x'.repeat(100)}`])
    await seal(log)
    await maintain(disk, time)
    expect(await segmentsOf(disk)).toBeGreaterThan(20)
    put(log, ['key=last'])
    await seal(log)
    await maintain(disk, time)
    expect(await segmentsOf(disk)).toBeLessThan(10)
    expect((await entriesOf(log)).filter((entry) => entry.includes('key='))).toHaveLength(1)
  })

  test('removes a tombstone one day after the older values of its key were removed', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    const again = async (): Promise<string[]> => {
      for (let fill = 0; fill < 6; fill++) put(log, [`fill=${fill}${'x'.repeat(300)}`])
      await seal(log)
      await maintain(disk, time)
      return entriesOf(log)
    }
    put(log, ['a=1'])
    put(log, ['a='])
    expect(await again()).toContain('1:a=')
    expect(await again()).not.toContain('0:a=1')
    time.nowMs += DAY_MS
    expect(await again()).not.toContain('1:a=')
  })

  test('preserves the compression, sequence and offset range of a batch that shrinks', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    put(log, ['a=1', 'b=1', 'a=2', 'c=1', 'c=2'], {
      compression: CompressionCodec.GZIP,
      producerId: 4,
      producerEpoch: 2,
      baseSequence: 7
    })
    put(log, ['c=3', 'x=1'], { producerId: 4, producerEpoch: 2, baseSequence: 12 })
    await seal(log)
    await maintain(disk, time)
    const [header] = [...batchesOf(await readAll(log))]
    expect(header).toMatchObject({
      baseOffset: 0,
      lastOffset: 4,
      count: 2,
      producerId: 4,
      producerEpoch: 2,
      baseSequence: 7
    })
    expect(header!.attributes & 7).toBe(CompressionCodec.GZIP)
    const reopened = await openLog(disk.kill())
    expect(reopened.activeProducers()).toMatchObject([{ producerId: 4, producerEpoch: 2, lastSequence: 13 }])
  })

  test("keeps the header of a producer's newest batch to preserve its sequence", async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    put(log, ['a=1'], { producerId: 4, producerEpoch: 0, baseSequence: 0 })
    put(log, ['a=2'], { producerId: 4, producerEpoch: 0, baseSequence: 1 })
    put(log, ['a=3'])
    await seal(log)
    await maintain(disk, time)
    expect((await entriesOf(log))[0]).toBe('2:a=3')
    const [first] = [...batchesOf(await readAll(log))]
    expect(first).toMatchObject({ baseOffset: 1, lastOffset: 1, count: 0, producerId: 4, baseSequence: 1 })
    const reopened = await openLog(disk.kill())
    expect(reopened.activeProducers()).toMatchObject([{ producerId: 4, producerEpoch: 0, lastSequence: 1 }])
  })

  test('removes aborted records and keeps the earlier committed values of their keys', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    const transactional = (producerId: number): Partial<NewBatch> => ({
      producerId,
      producerEpoch: 0,
      transactional: true
    })
    put(log, ['a=1', 'b=1'])
    put(log, ['a=2', 'c=2'], transactional(7))
    put(log, ['b=3', 'c=3'], transactional(8))
    end(log, 7, ControlRecordType.ABORT)
    end(log, 8, ControlRecordType.COMMIT)
    put(log, ['d=4'], transactional(7))
    end(log, 7, ControlRecordType.COMMIT)
    await seal(log)
    await maintain(disk, time)
    const kept = (await entriesOf(log)).filter((entry) => /:[a-d]=/.test(entry))
    expect(kept).toEqual(['0:a=1', '4:b=3', '5:c=3', '8:d=4'])
    const read = async (from: PartitionLog) =>
      (await from.read(at(4), { maxBytes: 1, upTo: log.logEndOffset, minOneBatch: true, withAborted: true })).aborted
    expect(await read(log)).toMatchObject([{ producerId: 7, lastOffset: 6 }])
    const reopened = await openLog(disk.kill())
    expect((await entriesOf(reopened)).filter((entry) => /:[a-d]=/.test(entry))).toEqual(kept)
    expect(reopened.activeProducers().every((producer) => producer.currentTransactionStartOffset === -1)).toBe(true)
  })

  test('removes an end marker and its aborted-transaction entry one day after the last record of the transaction was removed', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    /**
     * Runs a compaction pass and returns the offsets of the remaining markers. A marker that is scheduled for removal
     * gets the suffix " goes".
     */
    const pass = async (): Promise<string[]> => {
      for (let fill = 0; fill < 6; fill++) put(log, [`fill=${fill}${'x'.repeat(300)}`])
      await seal(log)
      await maintain(disk, time)
      return [...batchesOf(await readAll(log))]
        .filter(({ attributes }) => isControl(attributes))
        .map(({ attributes, baseOffset }) => `${baseOffset}${hasDeleteHorizon(attributes) ? ' goes' : ''}`)
    }
    const aborted = async (): Promise<number> => {
      const options = { maxBytes: 1, upTo: log.logEndOffset, minOneBatch: true, withAborted: true }
      return (await log.read(at(0), options)).aborted!.length
    }
    put(log, ['a=1'], { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true })
    end(log, 7, ControlRecordType.ABORT)
    put(log, ['a=2'], { producerId: 7, producerEpoch: 0, baseSequence: 1, transactional: true })
    end(log, 7, ControlRecordType.COMMIT)
    expect(await pass()).toEqual(['1', '3'])
    expect(await pass()).toEqual(['1 goes', '3'])
    expect(await aborted()).toBe(1)
    time.nowMs += DAY_MS - 10 * CHECK_MS
    expect(await pass()).toEqual(['1 goes', '3'])
    const batches = [...batchesOf(await readAll(log))]
    const marker = batches.find(({ baseOffset }) => baseOffset === 1)!
    expect(marker).toMatchObject({ maxTimestamp: 1_700_000_000_000, producerId: 7, lastOffset: 1, count: 1 })
    expect((await entriesOf(log)).some((entry) => entry.startsWith('1:'))).toBe(true)
    time.nowMs += 10 * CHECK_MS
    expect(await pass()).toEqual(['3'])
    expect(await aborted()).toBe(0)
    expect(await entriesOf(log)).toContain('2:a=2')
  })

  test('keeps a transaction marker if it is the only record with its producer epoch', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    log.setConfig({ ...compacted, 'producer.id.expiration.ms': 100 * DAY_MS })
    end(log, 7, ControlRecordType.ABORT)
    for (let round = 0; round < 3; round++) {
      for (let fill = 0; fill < 6; fill++) put(log, [`fill=${fill}${'x'.repeat(300)}`])
      await seal(log)
      await maintain(disk, time)
      time.nowMs += DAY_MS
    }
    const [first] = [...batchesOf(await readAll(log))]
    expect(first).toMatchObject({ baseOffset: 0, producerId: 7 })
    expect(hasDeleteHorizon(first!.attributes)).toBe(true)
  })

  describe('does not reopen a transaction whose marker it removed', () => {
    async function logWithRemovedMarker() {
      const disk = memoryFileSystem()
      const time = new ManualTime()
      const config = { ...compacted, 'segment.bytes': 1000 }
      const log = await openLog(disk, time, { config })
      const transaction = { producerEpoch: 0, baseSequence: 0, transactional: true }
      put(log, ['a=1'], { ...transaction, producerId: 7 })
      put(log, [`b=${'x'.repeat(700)}`])
      // The second segment starts here, so its snapshot has an open transaction.
      put(log, [`c=${'x'.repeat(700)}`], { ...transaction, producerId: 8 })
      end(log, 7, ControlRecordType.ABORT)
      end(log, 8, ControlRecordType.COMMIT)
      for (let day = 0; day < 5; day++) {
        for (let fill = 0; fill < 12; fill++) put(log, [`fill=${'x'.repeat(300)}`])
        await seal(log)
        await maintain(disk, time)
        time.nowMs += DAY_MS
      }
      expect([...batchesOf(await readAll(log))].filter(({ producerId }) => producerId === 7)).toEqual([])
      return { disk, time, config, log }
    }

    test('if a crash interrupts the index write', async () => {
      const { disk, time, config, log } = await logWithRemovedMarker()
      const crashed = disk.crash()
      for (const suffix of ['.index', '.timeindex'])
        await crashed.remove(`/data/orders-0/00000000000000000002${suffix}`)
      const reopened = await openLog(crashed, time, { config })
      reopened.setHighWatermark(reopened.logEndOffset)
      expect(reopened.lastStableOffset).toBe(log.logEndOffset)
    })

    test('if the log is truncated into the segment that had the marker', async () => {
      const { log } = await logWithRemovedMarker()
      await log.truncateTo(at(5))
      expect([log.logEndOffset, log.lastStableOffset]).toEqual([5, 5])
    })

    test('if all later snapshots are lost', async () => {
      const { disk, time, config, log } = await logWithRemovedMarker()
      const crashed = disk.crash()
      for (const name of await crashed.list('/data/orders-0'))
        if (name.endsWith('.snapshot') && Number.parseInt(name, 10) > 2) await crashed.remove(`/data/orders-0/${name}`)
      const reopened = await openLog(crashed, time, { config })
      reopened.setHighWatermark(reopened.logEndOffset)
      expect(reopened.lastStableOffset).toBe(log.logEndOffset)
    })
  })

  test('does not disturb concurrent reads', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const log = await openLog(disk, time)
    for (let index = 0; index < 200; index++) put(log, [`k${index % 7}=${'x'.repeat(index % 50)}`])
    await seal(log)
    disk.intercept(() => new Promise(setImmediate))
    const state = { over: false }
    /**
     * Reads at random offsets. Each read must return the batch that contains the offset, or the next remaining batch.
     */
    const reader = async (seed: number): Promise<number> => {
      const random = seededRandom(seed)
      let reads = 0
      for (; !state.over; reads++) {
        const offset = random.int(log.logEndOffset)
        const { records } = await log.read(at(offset), { maxBytes: 1, upTo: log.logEndOffset, minOneBatch: true })
        const [header] = [...batchesOf(records)]
        expect(hasValidCrc(records)).toBe(true)
        expect(header!.lastOffset).toBeGreaterThanOrEqual(offset)
      }
      return reads
    }
    const readers = [1, 2, 3, 4, 5].map(reader)
    time.advance(CHECK_MS)
    for (let turn = 0; turn < 20_000 && (await segmentsOf(disk)) > 0 && log.sizeBytes > 3000; turn++) {
      await new Promise(setImmediate)
    }
    state.over = true
    for (const reads of await Promise.all(readers)) expect(reads).toBeGreaterThan(20)
    expect(log.sizeBytes).toBeLessThanOrEqual(3000)
  })

  test('keeps the newest value of every key at its offset, no matter when it is interrupted', async () => {
    for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      try {
        await runSeed(seed)
      } catch (error) {
        throw new Error(`seed ${seed}: ${error instanceof Error ? error.stack : String(error)}`, { cause: error })
      }
    }
  }, 120_000)
})

/** Each round checks what the previous round left on disk, and ends with a crash during compaction. */
async function runSeed(seed: number): Promise<void> {
  const random = seededRandom(seed)
  const time = new ManualTime()
  const written = new Map<number, string>()
  let disk = memoryFileSystem()
  for (let lives = 5; lives > 0; lives--) {
    // In many runs, only some of the keys fit into the offset map.
    const log = await openLog(disk, time, { 'log.cleaner.dedupe.buffer.size': 128 + random.int(20 * 16) })
    await checkCompacted(log, written)
    for (let round = random.int(3); round >= 0; round--) {
      for (let index = random.int(30); index >= 0; index--) {
        const entry = `k${random.int(20)}=${'x'.repeat(random.int(200))}`
        written.set(log.logEndOffset, entry)
        put(log, [entry])
      }
      await flushed(log)
      log.setHighWatermark(log.logEndOffset)
      if (round > 0) await maintain(disk, time)
    }
    const life = { operationsLeft: random.int(120) }
    disk.intercept(() => (--life.operationsLeft < 0 ? new Promise(() => {}) : undefined))
    time.advance(CHECK_MS)
    for (let turn = 0; turn < 60 && life.operationsLeft >= 0; turn++) await new Promise(setImmediate)
    disk = disk.crash(random.int(2) === 0 ? {} : { random })
  }
}

async function checkCompacted(log: PartitionLog, written: ReadonlyMap<number, string>): Promise<void> {
  const entries = (await entriesOf(log)).map((entry) => [Number(entry.split(':')[0]), entry.split(':')[1]!] as const)
  let before = -1
  for (const [offset, entry] of entries) {
    expect(written.get(offset)).toBe(entry)
    expect(offset).toBeGreaterThan(before)
    before = offset
    const read = await log.read(at(offset), { maxBytes: 1, upTo: log.logEndOffset, minOneBatch: true })
    expect(read.nextOffset).toBe(offset + 1)
  }
  const keyOf = (entry: string): string => entry.split('=')[0]!
  const newest = new Map([...written].map(([offset, entry]) => [keyOf(entry), offset]))
  const found = new Map(entries.map(([offset, entry]) => [keyOf(entry), offset]))
  expect(found).toEqual(newest)
}
