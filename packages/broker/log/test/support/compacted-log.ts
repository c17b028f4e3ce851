import { expect } from '@jest/globals'
import {
  batchesOf,
  buildEndTransactionBatch,
  buildRecordBatch,
  type ControlRecordType,
  hasValidCrc,
  type NewBatch,
  recordsOf
} from '@gregor/protocol'
import type { LogConfig, LogManagerOptions, MemoryFileSystem, PartitionLog } from '../../src/index.ts'
import { epoch, flushed, openLogs, orders, readAll, smallLog } from './logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

/** How often the cleaner looks for logs to compact. */
export const CHECK_MS = 1000

/** The config of a compacted log with a few batches per segment. */
export const compacted: LogConfig = {
  ...smallLog,
  'cleanup.policy': ['compact'],
  'segment.bytes': 400,
  'index.interval.bytes': 100
}

/** Appends one batch for each `key=value` or `key=` (a tombstone). */
export function put(
  log: PartitionLog,
  entries: readonly string[],
  batch: Partial<NewBatch> = {},
  timestamp = 1_700_000_000_000
): void {
  const records = entries.map((entry) => {
    const [key, value] = entry.split('=')
    return { key: Buffer.from(key!), value: value === '' ? null : Buffer.from(value!), timestamp }
  })
  const appended = log.appendAsLeader(buildRecordBatch({ ...batch, records }), {
    leaderEpoch: epoch(0),
    origin: 'coordinator'
  })
  if (!appended.ok) throw new Error(appended.error.message)
}

export function end(log: PartitionLog, producerId: number, type: ControlRecordType): void {
  const marker = { type, producerId, producerEpoch: 0, coordinatorEpoch: 0, timestamp: 1_700_000_000_000 }
  log.appendAsLeader(buildEndTransactionBatch(marker), { leaderEpoch: epoch(0), origin: 'coordinator' })
}

export async function entriesOf(log: PartitionLog): Promise<string[]> {
  const records = await readAll(log)
  const entries: string[] = []
  for (const { position } of batchesOf(records)) {
    expect(hasValidCrc(records, position)).toBe(true)
    for (const { offset, key, value } of recordsOf(records, { at: position, decompressedBytesMax: 1 << 20 })) {
      entries.push(`${offset}:${String(key)}=${value === null ? '' : value.toString()}`)
    }
  }
  return entries
}

export async function openCompacted(
  disk: MemoryFileSystem,
  time = new ManualTime(),
  { config = compacted, ...options }: Partial<LogManagerOptions> & { readonly config?: LogConfig } = {}
): Promise<PartitionLog> {
  const manager = await openLogs(disk, {
    time,
    'log.cleaner.backoff.ms': CHECK_MS,
    'log.flush.offset.checkpoint.interval.ms': CHECK_MS / 2,
    cacheBytesMaxPerLog: 0,
    ...options
  })
  return manager.open(orders, config)
}

/**
 * Makes all records compactable. Afterwards they are durable, below the high watermark, and not in the last segment.
 */
export async function seal(log: PartitionLog): Promise<void> {
  for (let fill = 0; fill < 2; fill++) put(log, [`fill${fill}=${'x'.repeat(300)}`])
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
}

/** Advances the time to the next log maintenance run, and waits for that run to finish. */
export async function maintain(disk: MemoryFileSystem, time: ManualTime): Promise<void> {
  time.advance(CHECK_MS)
  for (let before = -1; before !== disk.operations;) {
    before = disk.operations
    for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate)
  }
}

export async function segmentsOf(disk: MemoryFileSystem): Promise<number> {
  return (await disk.list('/data/orders-0')).filter((name) => name.endsWith('.log')).length
}
