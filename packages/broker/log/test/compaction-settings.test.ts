// Tests Kafka's rules for when logs are compacted and which records are retained (KIP-58, KIP-354, KIP-534).
import { beforeEach, describe, expect, test } from '@jest/globals'
import { batchesOf, hasDeleteHorizon } from '@gregor/protocol'
import { memoryFileSystem, type MemoryFileSystem, type PartitionLog } from '../src/index.ts'
import { CHECK_MS, compacted, entriesOf, maintain, openCompacted, put, seal } from './support/compacted-log.ts'
import { flushed, readAll } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const HOUR_MS = 3_600_000
const DAY_MS = 24 * HOUR_MS

let disk: MemoryFileSystem
let time: ManualTime
beforeEach(() => {
  disk = memoryFileSystem()
  time = new ManualTime()
})

/** Appends records with the current time as their timestamp. Each record is in its own batch and fills a segment. */
function fill(log: PartitionLog, entries: readonly string[]): void {
  for (const entry of entries) put(log, [`${entry}${'.'.repeat(300)}`], {}, time.nowMs)
}

/** Lists the remaining records in order. Each is shown as its key and the first letter of its value. */
async function left(log: PartitionLog): Promise<string[]> {
  return (await entriesOf(log)).map((entry) => entry.replace(/^\d+:/, '').replace(/\.+$/, ''))
}

async function replicated(log: PartitionLog): Promise<void> {
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
}

describe('compaction', () => {
  test('min.compaction.lag.ms: a record is not compacted until it reaches this age', async () => {
    const config = { ...compacted, 'min.compaction.lag.ms': HOUR_MS }
    const log = await openCompacted(disk, time, { config })
    fill(log, ['a=1', 'a=2'])
    time.nowMs += HOUR_MS / 2
    fill(log, ['a=3', 'a=4', 'last=1'])
    await replicated(log)
    await maintain(disk, time)
    expect(await left(log)).toEqual(['a=1', 'a=2', 'a=3', 'a=4', 'last=1'])
    time.nowMs += HOUR_MS / 2
    await maintain(disk, time)
    expect(await left(log)).toEqual(['a=2', 'a=3', 'a=4', 'last=1'])
    time.nowMs += HOUR_MS / 2
    await maintain(disk, time)
    expect(await left(log)).toEqual(['a=4', 'last=1'])
  })

  test('max.compaction.lag.ms: a segment with old records is rolled and compacted even if the dirty ratio is low', async () => {
    const config = {
      ...compacted,
      'min.cleanable.dirty.ratio': 1,
      'max.compaction.lag.ms': HOUR_MS,
      'segment.bytes': 1 << 20
    }
    const log = await openCompacted(disk, time, { config })
    fill(log, ['a=1', 'a=2'])
    await replicated(log)
    time.nowMs += HOUR_MS
    fill(log, ['b=1'])
    await replicated(log)
    await maintain(disk, time)
    expect(await left(log)).toEqual(['a=1', 'a=2', 'b=1'])
    time.nowMs += 1
    fill(log, ['b=2'])
    await replicated(log)
    await maintain(disk, time)
    expect(await left(log)).toEqual(['a=2', 'b=1', 'b=2'])
  })

  test('max.compaction.lag.ms: an idle log is compacted too', async () => {
    const config = { ...compacted, 'max.compaction.lag.ms': HOUR_MS, 'segment.bytes': 1 << 20 }
    const log = await openCompacted(disk, time, { config })
    fill(log, ['a=1', 'a=2'])
    await replicated(log)
    const afterWaiting = async (ms: number): Promise<string[]> => {
      time.nowMs += ms
      await log.applyRetention()
      await maintain(disk, time)
      return left(log)
    }
    expect(await afterWaiting(HOUR_MS / 2)).toEqual(['a=1', 'a=2'])
    expect(await afterWaiting(HOUR_MS)).toEqual(['a=2'])
  })

  test('min.cleanable.dirty.ratio: a log is compacted once its dirty ratio exceeds the setting', async () => {
    const log = await openCompacted(disk, time, { config: { ...compacted, 'min.cleanable.dirty.ratio': 0.4 } })
    fill(log, ['a=1', 'b=1', 'c=1', 'z=1'])
    await replicated(log)
    await maintain(disk, time)
    // Two of five segments are dirty, so the dirty ratio does not exceed the threshold.
    fill(log, ['a=2', 'z=2'])
    await replicated(log)
    await maintain(disk, time)
    expect(await left(log)).toEqual(['a=1', 'b=1', 'c=1', 'z=1', 'a=2', 'z=2'])
    log.setConfig({ ...compacted, 'min.cleanable.dirty.ratio': 0.3 })
    await maintain(disk, time)
    expect(await left(log)).toEqual(['b=1', 'c=1', 'z=1', 'a=2', 'z=2'])
  })

  test('delete.retention.ms: a tombstone is kept for this long after the older values of its key are removed', async () => {
    const config = { ...compacted, 'delete.retention.ms': HOUR_MS, 'min.cleanable.dirty.ratio': 0 }
    let log = await openCompacted(disk, time, { config })
    const again = async (): Promise<string[]> => {
      fill(log, ['last=1'])
      await replicated(log)
      await maintain(disk, time)
      return left(log)
    }
    fill(log, ['a=1'])
    put(log, ['a=', 'b=1'], {}, time.nowMs)
    fill(log, ['last=1'])
    time.nowMs += DAY_MS
    expect(await again()).toEqual(['a=', 'b=1', 'last=1', 'last=1'])
    const [batch] = [...batchesOf(await readAll(log))]
    expect(hasDeleteHorizon(batch!.attributes)).toBe(true)
    expect(batch!.baseTimestamp).toBe(time.nowMs + HOUR_MS)
    time.nowMs += HOUR_MS - 2 * CHECK_MS
    // The delete horizon is persisted, so a restart does not change it.
    log = await openCompacted((disk = disk.crash()), time, { config })
    expect(await again()).toContain('a=')
    time.nowMs += 2 * CHECK_MS
    expect(await again()).not.toContain('a=')
    expect(await left(log)).toContain('b=1')
  })

  test('log.cleaner.enable: nothing is compacted if this config is false', async () => {
    const log = await openCompacted(disk, time, { 'log.cleaner.enable': false })
    fill(log, ['a=1', 'a=2'])
    await seal(log)
    await maintain(disk, time)
    expect((await left(log)).slice(0, 2)).toEqual(['a=1', 'a=2'])
  })

  test('log.cleaner.backoff.ms: logs with pending work are checked at this interval', async () => {
    const log = await openCompacted(disk, time, { 'log.cleaner.backoff.ms': 10 * CHECK_MS })
    fill(log, ['a=1', 'a=2'])
    await seal(log)
    for (let checks = 0; checks < 9; checks++) await maintain(disk, time)
    expect((await left(log))[0]).toBe('a=1')
    await maintain(disk, time)
    expect((await left(log))[0]).toBe('a=2')
  })

  test('log.cleaner.io.max.bytes.per.second: limits the read and write rate of compaction', async () => {
    const log = await openCompacted(disk, time, { 'log.cleaner.io.max.bytes.per.second': 1000 })
    fill(log, ['a=1', 'a=2', 'a=3', 'a=4'])
    await seal(log)
    let checks = 0
    for (; (await left(log))[0] !== 'a=4'; checks++) await maintain(disk, time)
    // Each of the four segments is read twice, and one segment is written.
    expect(checks).toBeGreaterThanOrEqual(3)
    expect(checks).toBeLessThan(10)
  })
})
