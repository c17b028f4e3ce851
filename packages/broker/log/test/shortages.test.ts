import { describe, expect, test } from '@jest/globals'
import { type Logger, type TransientErrorCode, PartitionIndex, silentLogger } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import {
  type LogConfig,
  type LogManager,
  type LogManagerOptions,
  type MemoryFileSystem,
  memoryFileSystem,
  type PartitionLog
} from '../src/index.ts'
import { append, at, batchOf, epoch, flushed, openLogs, orders, smallLog, valuesOf } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../test/support/seeded-random.ts'

/** Advances the time until `work` settles. */
async function whileTimePasses<Value>(time: ManualTime, work: Promise<Value>): Promise<Value> {
  const pass = (): void => {
    time.advance(10)
    next = setImmediate(pass)
  }
  let next = setImmediate(pass)
  try {
    return await work
  } finally {
    clearImmediate(next)
  }
}

const failure = (code: string): Error => Object.assign(new Error(code), { code })

/** Appends the way a client would, retrying any batch that is rejected for lack of disk space. */
async function send(
  log: PartitionLog,
  value: string,
  { inEpoch = 0, timestamp = 1_700_000_000_000 }: { readonly inEpoch?: number; readonly timestamp?: number } = {}
): Promise<void> {
  for (;;) {
    const batch = batchOf([value], { timestamp })
    const sent = log.appendAsLeader(batch, { leaderEpoch: epoch(inEpoch), origin: 'client' })
    if (sent.ok) return
    expect(sent.error.code).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    await new Promise(setImmediate)
  }
}

/**
 * Exercises every kind of file operation: appends across segments, a truncation, a lookup, a log deletion and a
 * compaction.
 */
async function workload(logs: LogManager, time: ManualTime): Promise<string[]> {
  const log = await logs.open(orders, { ...smallLog, 'segment.bytes': 400, 'retention.bytes': 2000 })
  const other = await logs.open({ ...orders, partition: PartitionIndex(1) }, smallLog)
  for (let index = 0; index < 30; index++) {
    await send(log, `value ${index}`, { timestamp: 1_700_000_000_000 + index })
    await send(other, `${index}`)
    if (index % 5 === 0) await Promise.all([flushed(log), flushed(other)])
  }
  await log.truncateTo(at(25))
  await send(log, 'after the cut', { inEpoch: 1 })
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  time.advance(400_000)
  await logs.delete(orders.topicId, PartitionIndex(1))
  expect((await log.offsetForTimestamp(1_700_000_000_020 as never, log.logEndOffset))?.offset).toBe(20)
  expect(log.failure).toBeUndefined()
  return valuesOf(log, at(20))
}

describe('a temporary resource shortage', () => {
  const codes: readonly TransientErrorCode[] = ['EMFILE', 'ENFILE', 'ENOSPC', 'EDQUOT', 'ENOMEM', 'EAGAIN', 'EINTR']

  test.each(codes)('causes no file operation to fail, because each one is retried (%s)', async (code) => {
    const time = new ManualTime()
    const disk = memoryFileSystem()
    const options: Partial<LogManagerOptions> & { time: ManualTime } = {
      time,
      'log.journal.partitions.min': 1,
      fileIdleMs: 1
    }
    const logs = await openLogs(disk, options)
    // The first operation of each kind fails. After that, one operation in four fails.
    const random = seededRandom()
    const failed = new Set<string>()
    disk.intercept(({ kind }) => {
      if (failed.has(kind) && random.int(4) > 0) return
      failed.add(kind)
      throw failure(code)
    })
    const expected = ['20:value 20', '21:value 21', '22:value 22', '23:value 23', '24:value 24', '25:after the cut']
    expect(await whileTimePasses(time, workload(logs, time))).toEqual(expected)
    expect([...failed]).toEqual(
      expect.arrayContaining(['open', 'read', 'write', 'truncate', 'replace', 'rename', 'folder', 'sync', 'look'])
    )
    disk.intercept(undefined)
    await whileTimePasses(time, logs.close({ brokerEpoch: 3 }))
    const again = await openLogs(disk, options)
    expect(again.cleanShutdown).toBe(true)
    expect(await valuesOf(await again.open(orders, smallLog), at(20))).toEqual(expected)
  })

  test('is reported to the operator once, and the report is cleared when the shortage ends', async () => {
    const time = new ManualTime()
    const disk = memoryFileSystem()
    const warnings: string[] = []
    const logger: Logger = { ...silentLogger, warn: (_, message) => void warnings.push(message), child: () => logger }
    const logs = await openLogs(disk, { time, logger })
    const opened = await Promise.all(
      [0, 1, 2].map((index) => logs.open({ ...orders, partition: PartitionIndex(index) }, smallLog))
    )
    disk.intercept(({ kind }) => {
      if (kind === 'open') throw failure('EMFILE')
    })
    for (const log of opened) append(log, ['waits'])
    for (let step = 0; step < 100; step++) {
      await new Promise(setImmediate)
      time.advance(100)
    }
    expect(logs.shortages).toEqual([
      { code: 'EMFILE', where: '/data', advice: expect.stringMatching(/raise the limit \(LimitNOFILE/) }
    ])
    expect(warnings).toEqual([expect.stringMatching(/^file operations are paused.*LimitNOFILE/)])
    disk.intercept(undefined)
    await whileTimePasses(time, Promise.all(opened.map(flushed)))
    expect(logs.shortages).toEqual([])
  })

  test('delays a shutdown by only a few seconds, and loses no acknowledged records', async () => {
    const time = new ManualTime()
    const disk = memoryFileSystem()
    const logs = await openLogs(disk, { time })
    const log = await logs.open(orders, smallLog)
    append(log, ['acknowledged'])
    await flushed(log)
    disk.intercept(({ kind }) => {
      if (kind === 'write' || kind === 'replace') throw failure('ENOSPC')
    })
    append(log, ['not'])
    const before = time.nowMs
    await expect(whileTimePasses(time, logs.close())).rejects.toThrow('ENOSPC')
    expect(time.nowMs - before).toBeLessThan(20_000)
    const again = await openLogs(disk.kill())
    expect(await valuesOf(await again.open(orders, smallLog))).toEqual(['0:acknowledged'])
  })
})

describe('a sync that fails on a full disk', () => {
  /** The ways in which a log can end up with unsynced data in its files. */
  const ways: readonly (readonly [string, Partial<LogManagerOptions>, Partial<LogConfig>])[] = [
    ['from memory', {}, {}],
    ['from its file once it is no longer in memory', { cacheBytesMaxPerLog: 0 }, { 'flush.before.ack': false }],
    ['even though the journal has it', { 'log.journal.partitions.min': 1, cacheBytesMaxPerLog: 0 }, {}]
  ]

  test.each(ways)('may have dropped data, so the data is rewritten %s', async (_, options, config) => {
    const time = new ManualTime()
    const disk = memoryFileSystem()
    const logs = await openLogs(disk, { time, ...options })
    const log = await logs.open(orders, { ...smallLog, ...config, 'segment.bytes': 500 })
    for (const value of ['a', 'b', 'c']) {
      append(log, [value])
      await whileTimePasses(time, flushed(log))
      // The journaled data is written to the log file after half a second.
      time.advance(1000)
      await new Promise(setImmediate)
    }
    let failures = 3
    disk.intercept(({ kind, path }) => {
      if (kind === 'sync' && path.endsWith('.log') && failures-- > 0) throw failure('ENOSPC')
    })
    // This segment must be durable before the next one can be written.
    append(log, ['x'.repeat(400)])
    await whileTimePasses(time, flushed(log))
    expect(failures).toBeLessThan(0)
    expect(log.failure).toBeUndefined()
    const again = await openLogs(disk.crash())
    expect((await valuesOf(await again.open(orders, smallLog))).slice(0, 3)).toEqual(['0:a', '1:b', '2:c'])
  })
})

describe('a full disk', () => {
  /** Fills the disk, so that nothing can be written until a file or a directory is removed. */
  function fill(disk: MemoryFileSystem): void {
    let isFull = true
    disk.intercept(({ kind, path }) => {
      if (kind === 'remove' && /\.log|-delete/.test(path)) isFull = false
      if (isFull && (kind === 'write' || kind === 'replace' || kind === 'folder')) throw failure('EDQUOT')
    })
  }

  async function twoLogs(options: Partial<LogManagerOptions> = {}) {
    const time = new ManualTime()
    const disk = memoryFileSystem()
    const logs = await openLogs(disk, { time, ...options })
    const config = { ...smallLog, 'segment.bytes': 200 }
    const [log, other] = [
      await logs.open(orders, config),
      await logs.open({ ...orders, partition: PartitionIndex(1) }, config)
    ]
    for (const each of [log, other]) {
      for (let count = 0; count < 5; count++) append(each, ['x'.repeat(100)])
      await flushed(each)
      each.setHighWatermark(each.logEndOffset)
    }
    fill(disk)
    return { time, disk, logs, log, other }
  }

  async function pass(time: ManualTime): Promise<void> {
    for (let step = 0; step < 50; step++) {
      time.advance(100)
      for (let turn = 0; turn < 3; turn++) await new Promise(setImmediate)
    }
  }

  test('while earlier records are waiting to be written, new records are rejected with an explanation', async () => {
    const { time, logs, log } = await twoLogs()
    expect(logs.isShort).toBe(false)
    const told: string[] = []
    log.onProgress(({ room }, progress) => void (progress === 'room' && told.push(room)))
    append(log, ['waits'])
    await pass(time)
    const refused = log.appendAsLeader(batchOf(['refused']), { leaderEpoch: epoch(0), origin: 'client' })
    expect(refused).toMatchObject({ ok: false, error: { code: ErrorCode.KAFKA_STORAGE_ERROR } })
    expect(logs).toMatchObject({ isShort: true, shortages: [{ code: 'EDQUOT', where: '/data' }] })
    expect(told).toEqual(['full'])
  })

  const journals = [0, 1]
  test.each(journals)('retention frees space (log.journal.partitions.min: %i)', async (logsMin) => {
    const { time, log } = await twoLogs({ 'log.journal.partitions.min': logsMin })
    append(log, ['waits'])
    log.setConfig({ ...log.config, 'retention.bytes': 400 })
    await pass(time)
    expect(log.logStartOffset).toBeGreaterThan(0)
    await flushed(log)
    append(log, ['continues'])
    await flushed(log)
  })

  test.each(journals)(
    'deleting a log frees space, even if that log has pending writes (journal: %i)',
    async (logsMin) => {
      const { time, logs, log, other } = await twoLogs({ 'log.journal.partitions.min': logsMin })
      append(log, ['waits'])
      append(other, ['waits too'])
      await pass(time)
      await whileTimePasses(time, logs.delete(orders.topicId, other.identity.partition))
      await whileTimePasses(time, flushed(log))
      expect(await valuesOf(log, at(5))).toEqual(['5:waits'])
    }
  )

  test('a power failure leaves no gap in a log, even while retention is freeing space', async () => {
    const { time, disk, log } = await twoLogs()
    append(log, ['waits'])
    log.setConfig({ ...log.config, 'retention.bytes': 400 })
    await pass(time)
    const again = await (await openLogs(disk.crash())).open(orders, smallLog)
    expect(again.logStartOffset).toBe(log.logStartOffset)
    expect((await valuesOf(again)).at(-1)).toBe('5:waits')
  })
})
