// A startup must make its repairs durable, along with anything that a killed process left only in the page cache. Each
// test interrupts a task at every file operation, restarts the log, and then checks the result of another failure.
import { expect, test } from '@jest/globals'
import { buildRecordBatch } from '@gregor/protocol'
import { type LogConfig, type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { append, at, epoch, flushed, openLogs, orders, runPendingWork, smallLog, valuesOf } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const OPERATIONS_MAX = 200
const large = 'x'.repeat(200)

async function start(
  disk: MemoryFileSystem,
  config: LogConfig = smallLog,
  options: Parameters<typeof openLogs>[1] = {}
) {
  const time = new ManualTime()
  const logs = await openLogs(disk, { time, ...options })
  return { disk, time, logs, log: await logs.open(orders, config) }
}

type Broker = Awaited<ReturnType<typeof start>>

/** Does not poll, because the flush never ends if the process is killed. */
function write({ log }: Broker, values: readonly string[], inEpoch = 0): Promise<void> {
  for (const value of values) append(log, [value], { inEpoch })
  return new Promise((resolve) =>
    log.onProgress(() => (log.flushedOffset === log.logEndOffset ? resolve() : undefined))
  )
}

/** Yields the disk of a process that was killed at each of the task's file operations, and finally after the task. */
async function* killsDuring<Prepared extends { readonly disk: MemoryFileSystem }>(
  prepare: () => Promise<Prepared>,
  task: (prepared: Prepared) => Promise<unknown>
): AsyncGenerator<MemoryFileSystem> {
  for (let allowed = 0; allowed < OPERATIONS_MAX; allowed++) {
    const prepared = await prepare()
    const { disk } = prepared
    let operations = 0
    const killed = new Promise<MemoryFileSystem>((resolve) => {
      disk.intercept(() => (operations++ === allowed ? resolve(disk.kill()) : undefined))
    })
    const interrupted = await Promise.race([killed, task(prepared).then(() => undefined)])
    yield interrupted ?? disk.kill()
    if (interrupted === undefined) return
  }
  throw new Error(`the task needs more than ${OPERATIONS_MAX} file operations`)
}

/** Returns a restarted log with four committed records. */
async function committed(): Promise<Broker> {
  const broker = await start(memoryFileSystem())
  await write(broker, ['a', 'old', 'old', 'old'])
  broker.log.setHighWatermark(at(4))
  await broker.logs.close()
  return start(broker.disk)
}

test('truncated records do not return after a kill, a clean shutdown and a power cut', async () => {
  for await (const disk of killsDuring(committed, ({ log }) => log.truncateTo(at(1)))) {
    await (await start(disk)).logs.close()
    const broker = await start(disk.crash())
    await broker.log.truncateTo(at(1))
    await write(broker, ['new'], 1)
    expect(await valuesOf((await start(broker.disk.crash())).log)).toEqual(['0:a', '1:new'])
  }
})

test('a high watermark from before a truncation does not cover the records that are appended afterward', async () => {
  for await (const disk of killsDuring(committed, ({ log }) => log.truncateTo(at(1)))) {
    const broker = await start(disk)
    if (broker.log.logEndOffset > 1) await broker.log.truncateTo(at(1))
    await write(broker, ['new', 'new'], 1)
    expect((await start(disk.crash())).log.highWatermark).toBe(1)
  }
})

test('the clean shutdown marker does not return after a killed startup and a power cut', async () => {
  const stopped = async (): Promise<Broker> => {
    const broker = await committed()
    await broker.logs.close()
    return broker
  }
  for await (const disk of killsDuring(stopped, (broker) => start(broker.disk))) {
    await write(await start(disk), ['new'])
    const { logs, log } = await start(disk.crash())
    expect([logs.cleanShutdown, log.logEndOffset]).toEqual([false, 5])
  }
})

test('a power cut during the removal of the journal does not restore truncated records', async () => {
  const journaling = { 'log.journal.partitions.min': 1, 'log.journal.file.bytes': 600 }
  const withTwoJournalFiles = async () => {
    const broker = await start(memoryFileSystem(), smallLog, journaling)
    const { disk, log } = broker
    // The full file is never released, and only the next file records the truncation.
    disk.intercept(({ kind, path }) =>
      kind === 'rename' && path.includes('journal') ? new Promise(() => {}) : undefined
    )
    for (const value of ['a', large, large, large]) await write(broker, [value])
    await log.truncateTo(at(1))
    await write(broker, ['new'], 1)
    expect((await disk.list('/data')).filter((name) => name.endsWith('.journal'))).toHaveLength(2)
    return { disk: disk.crash() }
  }
  for await (const disk of killsDuring(withTwoJournalFiles, (crashed) => openLogs(crashed.disk))) {
    for (let seed = 1; seed <= 8; seed++) {
      const { log } = await start(disk.crash({ random: seededRandom(seed) }))
      expect(await valuesOf(log)).toEqual(['0:a', '1:new'])
    }
  }
})

test('an open transaction survives a kill during a roll, the deletion of its first segment and a crash', async () => {
  const config = { ...smallLog, 'segment.bytes': 400 }
  const inTransaction = async (): Promise<Broker> => {
    const broker = await start(memoryFileSystem(), config)
    append(broker.log, ['open'], { producerId: 7, producerEpoch: 0, baseSequence: 0, transactional: true })
    await flushed(broker.log)
    return broker
  }
  for await (const disk of killsDuring(inTransaction, (broker) => write(broker, [large, large, large]))) {
    const { log } = await start(disk, config)
    log.setHighWatermark(log.logEndOffset)
    const firstSegmentEnd = at(Math.min(2, log.logEndOffset))
    await log.setLogStartOffset(firstSegmentEnd)
    await log.applyRetention()
    const recovered = (await start(disk.crash(), config)).log
    recovered.setHighWatermark(recovered.logEndOffset)
    expect([recovered.activeProducers().length, recovered.lastStableOffset]).toEqual([1, firstSegmentEnd])
  }
})

test('a tombstone removes its value if it is appended to a compacted range that was truncated', async () => {
  const config: LogConfig = {
    ...smallLog,
    'cleanup.policy': ['compact'],
    'segment.bytes': 300,
    'min.cleanable.dirty.ratio': 0
  }
  const put = async ({ log }: Broker, value: Buffer | null, others: number): Promise<void> => {
    const records = [{ key: Buffer.from('key'), value, timestamp: 1_700_000_000_000 }]
    log.appendAsLeader(buildRecordBatch({ records }), { leaderEpoch: epoch(0), origin: 'client' })
    for (let index = 0; index < others; index++) append(log, [large], { key: Buffer.from(`${log.logEndOffset}`) })
    await flushed(log)
  }
  const compact = async ({ log, time }: Broker): Promise<void> => {
    log.setHighWatermark(log.logEndOffset)
    time.advance(15_000)
    await runPendingWork()
  }
  const compacted = async (): Promise<Broker> => {
    const broker = await start(memoryFileSystem(), config)
    await put(broker, Buffer.from('secret'), 3)
    await compact(broker)
    return broker
  }
  for await (const disk of killsDuring(compacted, ({ log }) => log.truncateTo(at(1)))) {
    const broker = await start(disk, config)
    if (broker.log.logEndOffset > 1) await broker.log.truncateTo(at(1))
    await put(broker, null, 4)
    const restarted = await start(disk.crash(), config)
    await compact(restarted)
    expect((await valuesOf(restarted.log))[0]).toBe('1:null')
  }
})
