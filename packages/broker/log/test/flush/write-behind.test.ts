import { describe, expect, test } from '@jest/globals'
import { defaultBrokerConfig, defaultTopicConfig } from '@gregor/config'
import { BEHIND_MS } from '../../src/dirs/log-dir.ts'
import { UNSYNCED_BYTES_MAX } from '../../src/flush/flush-log.ts'
import { type LogManagerOptions, memoryFileSystem, type MemoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { append, at, flushed, openLogs, orders, runPendingWork, smallLog, valuesOf } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const config = { ...smallLog, ...defaultTopicConfig }
const journalOn = { 'log.journal.partitions.min': defaultBrokerConfig['log.journal.partitions.min'] }

async function openLog(disk: MemoryFileSystem, options: Partial<LogManagerOptions> = {}) {
  const time = new ManualTime()
  const log = await (await openLogs(disk, { ...journalOn, time, ...options })).open(orders, config)
  const startWriteBehind = (): Promise<void> => {
    time.advance(BEHIND_MS)
    return runPendingWork(20)
  }
  return { log, startWriteBehind }
}

/** Appends batches of 16 kB. Each is flushed separately, so all except the log's first go through the journal. */
async function appendBatches(log: PartitionLog, count: number): Promise<void> {
  for (let index = 0; index < count; index++) {
    append(log, [String(log.logEndOffset).padEnd(16_000)])
    await flushed(log)
  }
}

async function valuesAfterPowerCut(disk: MemoryFileSystem, seed = 1): Promise<string[]> {
  const { log } = await openLog(disk.crash({ random: seededRandom(seed), tear: 'sectors' }))
  return (await valuesOf(log)).map((value) => value.trimEnd())
}

const expectedValues = (count: number): string[] => Array.from({ length: count }, (_, index) => `${index}:${index}`)

describe.each([
  { work: 'write', kind: 'write', batches: 3, options: {} },
  { work: 'periodic sync', kind: 'sync', batches: 1 + Math.ceil(UNSYNCED_BYTES_MAX / 16_000), options: {} },
  { work: 'sync for a full journal file', kind: 'sync', batches: 15, options: { 'log.journal.file.bytes': 200_000 } }
])('during a slow background $work', ({ kind, batches, options }) => {
  /** Blocks the operation on the segment file, and then appends one more record. */
  async function appendWhileBlocked() {
    const disk = memoryFileSystem()
    const { log, startWriteBehind } = await openLog(disk, options)
    await appendBatches(log, 1)
    const blocked: (() => void)[] = []
    disk.intercept(async (operation) => {
      if (operation.kind === kind && operation.path.endsWith('.log'))
        await new Promise<void>((resolve) => blocked.push(resolve))
    })
    await appendBatches(log, batches - 1)
    await startWriteBehind()
    expect(blocked).toHaveLength(1)
    append(log, [String(batches)])
    await runPendingWork(20)
    const unblock = (): Promise<void> => {
      disk.intercept(undefined)
      blocked[0]!()
      return runPendingWork(20)
    }
    return { disk, log, unblock, startWriteBehind }
  }

  test('a new record is flushed and survives a power cut', async () => {
    const { disk, log } = await appendWhileBlocked()
    expect(log.flushedOffset).toBe(batches + 1)
    expect(await valuesAfterPowerCut(disk)).toEqual(expectedValues(batches + 1))
  })

  test('a new record reaches the segment file with the next background write', async () => {
    const { disk, log, unblock, startWriteBehind } = await appendWhileBlocked()
    await unblock()
    await startWriteBehind()
    expect((await disk.stat('/data/orders-0/00000000000000000000.log'))?.size).toBe(log.sizeBytes)
  })

  test('a truncation waits, and the removed records do not reappear', async () => {
    const { disk, log, unblock } = await appendWhileBlocked()
    const truncation = log.truncateTo(at(2))
    await runPendingWork(20)
    expect(log.logEndOffset).toBe(batches + 1)
    await unblock()
    await truncation
    expect(await valuesAfterPowerCut(disk)).toEqual(expectedValues(2))
  })
})

test('a segment file is synced each time enough journaled data has accumulated', async () => {
  const disk = memoryFileSystem()
  const { log, startWriteBehind } = await openLog(disk)
  await appendBatches(log, 1)
  const roundsPerSync = Math.ceil(UNSYNCED_BYTES_MAX / (10 * log.sizeBytes))
  const syncedAt: number[] = []
  disk.intercept(({ kind, path }) => void (kind === 'sync' && path.endsWith('.log') && syncedAt.push(log.logEndOffset)))
  for (let round = 0; round < 3 * roundsPerSync - 1; round++) {
    await appendBatches(log, 10)
    await startWriteBehind()
  }
  expect(syncedAt).toEqual([1 + 10 * roundsPerSync, 1 + 20 * roundsPerSync])
})

test.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'flushed records survive a power cut if the segment file lags behind several journal files (seed %i)',
  async (seed) => {
    const random = seededRandom(seed)
    const disk = memoryFileSystem({
      async before({ path }) {
        for (let left = path.endsWith('.log') ? random.int(60) : 0; left > 0; left--) await new Promise(setImmediate)
      }
    })
    const { log, startWriteBehind } = await openLog(disk, { 'log.journal.file.bytes': 1_000_000 })
    for (let round = 0; round < 12; round++) {
      await startWriteBehind()
      await appendBatches(log, 1 + random.int(40))
    }
    expect(await valuesAfterPowerCut(disk, seed)).toEqual(expectedValues(log.flushedOffset))
  }
)
