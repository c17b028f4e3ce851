import { expect, test } from '@jest/globals'
import { PartitionIndex } from '@gregor/base'
import { parseOffsetCheckpoint } from '../src/checkpoint.ts'
import { type LogManager, type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { compacted, put } from './support/compacted-log.ts'
import { append, at, epoch, flushed, openLogs, orders, runPendingWork, smallLog, valuesOf } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

/** Makes all operations in `dir` hang, and counts how many were started. */
function hang(disk: MemoryFileSystem, dir: string): { begun: number } {
  const seen = { begun: 0 }
  disk.intercept(({ path }) => {
    if (!path.startsWith(dir)) return undefined
    seen.begun++
    return new Promise(() => {})
  })
  return seen
}

test('a hanging log dir occupies only a few threads, and logs in other dirs keep working', async () => {
  const time = new ManualTime()
  const disk = memoryFileSystem()
  const logs = await openLogs(disk, {
    time,
    directories: ['/a', '/b'],
    'log.journal.partitions.min': 1,
    fileOperationsMax: 4,
    openFilesMax: 8,
    cacheBytesMaxPerLog: 0,
    'replica.high.watermark.checkpoint.interval.ms': 100,
    'log.retention.check.interval.ms': 100,
    'log.dir.reserved.bytes': 1
  })
  const opened: PartitionLog[] = []
  for (let index = 0; index < 40; index++) {
    opened.push(await logs.open({ ...orders, partition: PartitionIndex(index) }, { ...smallLog, 'segment.bytes': 150 }))
  }
  const [inA, inB] = [opened.filter((_, index) => index % 2 === 0), opened.filter((_, index) => index % 2 === 1)]
  expect(await disk.list('/a')).toContain('orders-0')
  expect(await disk.list('/b')).toContain('orders-1')
  for (const log of opened) append(log, ['first'])
  await Promise.all(opened.map(flushed))

  const seen = hang(disk, '/b')
  for (const log of inB) {
    append(log, ['hangs'])
    log.startEpoch(7 as never)
    void log.read(log.logStartOffset, { maxBytes: 100, upTo: log.logEndOffset, minOneBatch: true })
  }
  await runPendingWork(20)
  time.advance(1000)
  for (const log of inA) {
    append(log, ['x'.repeat(100)])
    append(log, ['continues'])
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
    expect((await valuesOf(log)).at(-1)).toBe('2:continues')
  }
  inA[0]!.setConfig({ ...smallLog, 'segment.bytes': 150, 'retention.bytes': 100 })
  time.advance(1000)
  await runPendingWork(20)
  expect(inA[0]!.logStartOffset).toBeGreaterThan(0)
  const checkpoint = parseOffsetCheckpoint((await disk.readFile('/a/replication-offset-checkpoint')).toString())
  expect(checkpoint?.get('orders-2')).toBe(3)
  const describing = logs.describeDirs()
  await runPendingWork(20)
  time.advance(2000)
  expect((await describing).map(({ path, freeBytes }) => [path, freeBytes])).toEqual([
    ['/a', Infinity],
    ['/b', undefined]
  ])
  expect(seen.begun).toBeLessThanOrEqual(4)
})

/** This number exceeds the number of logs that can be flushed, checked or closed concurrently. */
const LOGS_PER_DIR = 20
/** This exceeds the number of logs that can be opened or deleted concurrently. */
const MANY_LOGS_PER_DIR = 70

interface Bench {
  readonly time: ManualTime
  readonly disk: MemoryFileSystem
  readonly logs: LogManager
}

/**
 * A task on one log. A normal task is finished when its promise resolves. A background task is finished when `isDone`
 * is true.
 */
interface Work {
  readonly logsPerDir?: number
  readonly begin: (log: PartitionLog, bench: Bench) => unknown
  readonly isDone?: (log: PartitionLog, bench: Bench) => boolean | Promise<boolean>
}

const partitionOf = (log: PartitionLog) => [log.identity.topicId, log.identity.partition] as const

/** Adds two segments with records for the same key. Both are eligible for compaction and deletion. */
async function addOldSegments(log: PartitionLog): Promise<void> {
  for (let count = 0; count < 4; count++) put(log, [`key=${'x'.repeat(300)}`])
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
}

const works: Readonly<Record<string, Work>> = {
  'a flush': {
    begin: (log) => void append(log, ['new']),
    isDone: (log) => log.flushedOffset === log.logEndOffset
  },
  'a file read': {
    begin: (log) => log.read(at(0), { maxBytes: 100, upTo: log.logEndOffset, minOneBatch: true })
  },
  'a timestamp lookup': { begin: (log) => log.offsetForTimestamp(1 as never, log.logEndOffset) },
  'a truncation': { begin: (log) => log.truncateTo(at(1)) },
  DeleteRecords: { begin: (log) => log.setLogStartOffset(at(1)) },
  retention: {
    begin: (log) => log.setConfig({ ...log.config, 'retention.bytes': 400 }),
    isDone: (log) => log.logStartOffset > 0
  },
  compaction: {
    begin: (log) => log.setConfig({ ...compacted, 'min.cleanable.dirty.ratio': 0 }),
    isDone: (log) => log.sizeBytes < 1000
  },
  'saving an epoch': {
    begin: (log) => log.startEpoch(epoch(9)),
    isDone: async (log, { disk }) =>
      (await disk.readFile(`${log.dir}/orders-${log.identity.partition}/leader-epoch-checkpoint`)).includes('9 4')
  },
  'saving a high watermark': {
    begin: (log) => {
      append(log, ['new'])
      log.setHighWatermark(log.logEndOffset)
    },
    isDone: async (log, { disk }) => {
      const saved = parseOffsetCheckpoint((await disk.readFile(`${log.dir}/replication-offset-checkpoint`)).toString())
      return saved?.get(`orders-${log.identity.partition}`) === log.logEndOffset
    }
  },
  scrubbing: {
    begin: () => {},
    isDone: (log) => log.failure !== undefined
  },
  'deleting a log': {
    logsPerDir: MANY_LOGS_PER_DIR,
    begin: (log, { logs }) => logs.delete(...partitionOf(log))
  },
  'opening a log': {
    logsPerDir: MANY_LOGS_PER_DIR,
    begin: (log, { logs }) => logs.open(log.identity, log.config)
  },
  'a shutdown': {
    begin: (_, { logs }) => void logs.close(),
    isDone: async (log, { disk }) => (await disk.list(log.dir)).includes('.kafka_cleanshutdown')
  }
}

test.each(Object.entries(works))(
  '%s in one log dir is not blocked by another log dir that hangs',
  async (name, work) => {
    const time = new ManualTime()
    const disk = memoryFileSystem()
    const options = {
      time,
      directories: ['/a', '/b'],
      cacheBytesMaxPerLog: 0,
      'log.cleaner.backoff.ms': 100,
      'log.retention.check.interval.ms': 1000,
      scrubDelayMs: 60_000
    }
    let logs = await openLogs(disk, options)
    let opened = await openAll(logs, work.logsPerDir ?? LOGS_PER_DIR)
    for (const log of opened) await addOldSegments(log)
    if (name === 'scrubbing') for (const log of opened) await flipBit(disk, log)
    if (name === 'opening a log') {
      await logs.close()
      logs = await openLogs(disk, options)
    }
    const healthy = opened.find(({ dir }) => dir === '/a')!
    opened = opened.filter(({ dir }) => dir === '/b')
    hang(disk, '/b')
    const bench = { time, disk, logs }
    for (const log of opened) void Promise.resolve(work.begin(log, bench)).catch(() => {})
    for (let step = 0; step < 20; step++) await pass(time)
    let isOver = false
    void Promise.resolve(work.begin(healthy, bench)).then(() => (isOver = true))
    for (let step = 0; step < 200; step++) {
      await pass(time)
      if (isOver && (work.isDone === undefined || (await work.isDone(healthy, bench)))) return
    }
    throw new Error(`${name} still waits`)
  }
)

const openAll = (logs: LogManager, perDir: number): Promise<PartitionLog[]> =>
  Promise.all(
    Array.from({ length: 2 * perDir }, (_, index) =>
      logs.open({ ...orders, partition: PartitionIndex(index) }, { ...smallLog, 'segment.bytes': 400 })
    )
  )

async function pass(time: ManualTime): Promise<void> {
  time.advance(500)
  await runPendingWork(3)
}

async function flipBit(disk: MemoryFileSystem, log: PartitionLog): Promise<void> {
  const file = await disk.open(`${log.dir}/orders-${log.identity.partition}/00000000000000000000.log`, 'write')
  const byte = Buffer.alloc(1)
  await file.read(byte, 100)
  await file.write([Buffer.from([byte[0]! ^ 1])], 100)
  await file.close()
}
