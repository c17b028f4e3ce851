import {
  type FileSystem,
  type LeaderEpoch,
  noMetrics,
  type Offset,
  PartitionIndex,
  silentLogger,
  TopicId
} from '@gregor/base'
import { defaultBrokerConfig, defaultTopicConfig } from '@gregor/config'
import { batchesOf, buildRecordBatch, type NewBatch, recordsOf } from '@gregor/protocol'
import {
  type LogConfig,
  type LogIdentity,
  type LogManager,
  type LogManagerOptions,
  noDirectoryLocks,
  openLogManager,
  type PartitionLog
} from '../../src/index.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

export const orders: LogIdentity = {
  topicId: TopicId('MkU3OEVBNTcwNTJENDM2Qg'),
  topic: 'orders',
  partition: PartitionIndex(0)
}

export const smallLog: LogConfig = {
  ...defaultTopicConfig,
  'segment.bytes': 1 << 20,
  'index.interval.bytes': 256,
  'retention.ms': -1,
  'max.message.bytes': 1 << 20,
  'producer.id.expiration.ms': 86_400_000
}

export const epoch = (value: number): LeaderEpoch => value as LeaderEpoch
export const at = (value: number): Offset => value as Offset

/** Includes only the defaults that logs use, because some tests open thousands of managers and each gets a copy. */
const defaults = Object.fromEntries(
  Object.entries(defaultBrokerConfig).filter(([name]) => /^(?:log|metrics|replica)\./.test(name))
) as typeof defaultBrokerConfig

/** Opens a log manager on a simulated disk, with defaults for all options that the test omits. */
export function openLogs(
  fileSystem: FileSystem,
  options: Partial<LogManagerOptions> & { readonly time?: ManualTime } = {}
): Promise<LogManager> {
  const time = options.time ?? new ManualTime()
  return openLogManager({
    ...defaults,
    'log.dir.reserved.bytes': 0,
    directories: ['/data'],
    fileSystem,
    locks: noDirectoryLocks,
    clock: time,
    scheduler: time,
    random: seededRandom(7),
    logger: silentLogger,
    metrics: noMetrics,
    'log.journal.partitions.min': 0,
    ...options
  })
}

/** Creates a batch with one record per value. All records have the test's timestamp. */
export function batchOf(
  values: readonly string[],
  batch: Partial<NewBatch> & { readonly timestamp?: number; readonly key?: Buffer } = {}
): Buffer {
  const timestamp = batch.timestamp ?? 1_700_000_000_000
  const records = values.map((value) => ({ key: batch.key ?? null, value: Buffer.from(value), timestamp }))
  return buildRecordBatch({ ...batch, records })
}

export function append(
  log: PartitionLog,
  values: readonly string[],
  batch: Partial<NewBatch> & { readonly timestamp?: number; readonly key?: Buffer; readonly inEpoch?: number } = {}
): Offset {
  const leaderEpoch = epoch(batch.inEpoch ?? Math.max(log.lastEpoch, 0))
  const appended = log.appendAsLeader(batchOf(values, batch), { leaderEpoch, origin: 'client' })
  if (!appended.ok) throw new Error(`append refused: ${appended.error.code} ${appended.error.message}`)
  return appended.value.baseOffset
}

/** Lets the event loop run, so that the operations that are not blocked can finish. */
export async function runPendingWork(iterations = 50): Promise<void> {
  for (let iteration = 0; iteration < iterations; iteration++) await new Promise(setImmediate)
}

/** Resolves when everything appended so far is durable. */
export async function flushed(log: PartitionLog): Promise<void> {
  const goal = log.logEndOffset
  while (log.flushedOffset < goal) {
    if (log.failure !== undefined) throw log.failure
    await new Promise(setImmediate)
  }
}

/** Reads all batches of a log, starting at `from`. */
export async function readAll(log: PartitionLog, from: Offset = log.logStartOffset, maxBytes = 1000): Promise<Buffer> {
  const parts: Buffer[] = []
  let next = from
  while (next < log.logEndOffset) {
    const read = await log.read(next, { maxBytes, upTo: log.logEndOffset, minOneBatch: true })
    if (read.records.length === 0) throw new Error(`nothing at offset ${next}`)
    parts.push(Buffer.from(read.records))
    next = read.nextOffset
  }
  return Buffer.concat(parts)
}

/** Returns the offsets and values of all records, starting at `from`. */
export async function valuesOf(log: PartitionLog, from?: Offset): Promise<string[]> {
  const records = await readAll(log, from)
  const values: string[] = []
  for (const { position } of batchesOf(records)) {
    for (const record of recordsOf(records, { at: position, decompressedBytesMax: 1 << 20 })) {
      values.push(`${record.offset}:${record.value?.toString() ?? 'null'}`)
    }
  }
  return values
}
