import { describe, expect, test } from '@jest/globals'
import { type MetricDefinition, type Metrics, noMetrics, PartitionIndex, silentLogger } from '@gregor/base'
import { baseOffsetOf, BATCH, batchBytesOf } from '@gregor/protocol'
import {
  CorruptLogError,
  type LogManager,
  type LogManagerOptions,
  type MemoryFileSystem,
  memoryFileSystem,
  type PartitionLog
} from '../src/index.ts'
import { append, at, flushed, openLogs, orders, smallLog, valuesOf } from './support/logs.ts'
import { pass } from './support/pass-time.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const directory = '/data/orders-0'
const first = `${directory}/00000000000000000000.log`
const config = { ...smallLog, 'segment.bytes': 700, 'index.interval.bytes': 100 }
const rate = 1000
/** Pause between two scrub rounds. */
const restMs = 1_000_000

interface World {
  readonly disk: MemoryFileSystem
  readonly time: ManualTime
  readonly logs: LogManager
  readonly log: PartitionLog
  readonly counts: ReadonlyMap<string, number>
}

/** Creates a log with thirty batches in several segments. Also creates a scrubber that starts after one second. */
async function world(options: Partial<LogManagerOptions> = {}): Promise<World> {
  const disk = memoryFileSystem()
  const time = new ManualTime()
  const counts = new Map<string, number>()
  const counter = ({ name }: MetricDefinition): { inc(by?: number): void } => ({
    inc: (by = 1) => void counts.set(name, (counts.get(name) ?? 0) + by)
  })
  const metrics: Metrics = { ...noMetrics, counter }
  const scrub = { 'log.scrub.bytes.per.second': rate, scrubDelayMs: 1000, scrubPauseMs: restMs }
  const logs = await openLogs(disk, { time, metrics, ...scrub, ...options })
  const log = await logs.open(orders, config)
  for (let index = 0; index < 30; index++) append(log, [`value ${index}`])
  await flushed(log)
  return { disk, time, logs, log, counts }
}

async function flip(disk: MemoryFileSystem, path: string, position: number, bit = 1): Promise<void> {
  const file = await disk.open(path, 'write')
  const byte = new Uint8Array(1)
  await file.read(byte, position)
  byte[0]! ^= bit
  await file.write([byte], position)
  await file.close()
}

/** Long enough to read every log in this test several times. */
const roundMs = 20_000

describe('the scrubber', () => {
  test('marks a log as failed if a closed segment has a flipped bit, and reports the position of the damaged batch', async () => {
    const { disk, time, logs, log, counts } = await world()
    let told = 0
    log.onProgress(() => void told++)
    await flip(disk, first, batchBytesOf(await disk.readFile(first)) + 70)
    await pass(time, roundMs)
    expect(log.failure).toBeInstanceOf(CorruptLogError)
    expect(log.failure?.message).toMatch(
      /orders-0.* is damaged: a record batch with a wrong checksum at position \d+ of/
    )
    expect(told).toBe(1)
    expect(counts.get('gregor_log_damaged_batches_total')).toBe(1)
    await logs.close()
    const again = await openLogs(disk)
    await expect(again.open(orders, config)).rejects.toThrow(/damaged\.txt says: .* wrong checksum/)
  })

  test.each([
    ['reports the offsets of a middle segment whose loss was accepted', 'delete', true],
    ['does not report a gap between the segments of a compacted log', 'compact', false]
  ] as const)('%s', async (_, policy, isReported) => {
    const { disk, logs } = await world()
    await logs.close()
    const [, second, third] = (await disk.list(directory)).filter((name) => name.endsWith('.log'))
    await disk.remove(`${directory}/${second}`)
    await disk.replaceFile(`${directory}/accept-loss`, '')
    const [time, errors] = [new ManualTime(), new Array<object>()]
    const logger = { ...silentLogger, error: (fields: object) => void errors.push(fields) }
    const reopened = await openLogs(disk, { time, logger, 'log.scrub.bytes.per.second': 1 << 20, scrubDelayMs: 0 })
    const log = await reopened.open(orders, { ...config, 'cleanup.policy': [policy] })
    errors.length = 0
    await pass(time, 1000)
    const gap = { from: Number.parseInt(second!, 10), to: Number.parseInt(third!, 10) - 1 }
    expect(errors).toMatchObject(isReported ? [gap] : [])
    expect(log.failure).toBeUndefined()
  })

  test('leaves an intact log unchanged and pauses after a full pass', async () => {
    const { time, log, counts } = await world()
    await pass(time, roundMs)
    expect(log.failure).toBeUndefined()
    expect(counts.get('gregor_log_scrubbed_bytes_total')).toBeGreaterThanOrEqual(log.sizeBytes)
    const seen = counts.get('gregor_log_scrubbed_bytes_total')
    await pass(time, roundMs)
    expect(counts.get('gregor_log_scrubbed_bytes_total')).toBe(seen)
    expect(append(log, ['next'])).toBe(30)
  })

  test('finds any flipped bit in a batch, except in the leader epoch', async () => {
    const { disk } = await world()
    const size = batchBytesOf(await disk.readFile(first))
    for (let position = 0; position < size; position++) {
      if (position >= 12 && position < 16) continue
      const copy = disk.kill()
      await flip(copy, first, position, 1 << (position & 7))
      const time = new ManualTime()
      const options = { time, 'log.scrub.bytes.per.second': 1 << 20, scrubDelayMs: 0 }
      const log = await (await openLogs(copy, { ...options })).open(orders, config).catch((error: unknown) => error)
      if (log instanceof CorruptLogError) continue
      await pass(time, 100)
      expect((log as PartitionLog).failure).toBeInstanceOf(CorruptLogError)
    }
  })

  test('warns of a batch whose leader epoch contradicts the epoch history', async () => {
    const warnings: object[] = []
    const logger = { ...silentLogger, child: () => logger, warn: (fields: object) => void warnings.push(fields) }
    const { disk, time, log } = await world({ logger })
    await flip(disk, first, batchBytesOf(await disk.readFile(first)) + BATCH.LEADER_EPOCH + 3, 4)
    await pass(time, roundMs)
    expect(warnings).toMatchObject([{ offset: 1, epoch: 4, expected: 0 }])
    expect(log.failure).toBeUndefined()
  })

  test('checks a batch that is larger than one read', async () => {
    const { disk, time, log, counts } = await world()
    const offset = append(log, ['x'.repeat(5 * rate)])
    append(log, ['behind it'])
    await flushed(log)
    await pass(time, 2 * roundMs)
    expect(log.failure).toBeUndefined()
    expect(counts.get('gregor_log_scrubbed_bytes_total')).toBe(log.sizeBytes)
    const path = `${directory}/${String(offset).padStart(20, '0')}.log`
    await flip(disk, path, 4 * rate)
    time.advance(restMs)
    await pass(time, roundMs)
    expect(log.failure?.message).toContain(`a record batch with a wrong checksum at position 0 of ${path} (offset 30)`)
  })

  test('log.scrub.bytes.per.second: limits the read rate', async () => {
    const { time, log, counts } = await world()
    const seen = (): number => counts.get('gregor_log_scrubbed_bytes_total') ?? 0
    await pass(time, 950)
    expect(seen()).toBe(0)
    for (let second = 1; seen() < log.sizeBytes; second++) {
      await pass(time, 1000)
      expect(seen()).toBeLessThanOrEqual(rate * (second + 1))
      expect(second).toBeLessThan(60)
    }
  })

  test('does not start the pause between rounds until a log is open (simulator seed 102249)', async () => {
    const disk = (await world()).disk.kill()
    const time = new ManualTime()
    const scrub = { 'log.scrub.bytes.per.second': rate, scrubDelayMs: 1000, scrubPauseMs: restMs }
    const logs = await openLogs(disk, { time, ...scrub })
    // The broker is waiting for the quorum, and does not know its replicas yet.
    await pass(time, 3500)
    const log = await logs.open(orders, config)
    await flip(disk, first, batchBytesOf(await disk.readFile(first)) + 70)
    await pass(time, roundMs)
    expect(log.failure).toBeInstanceOf(CorruptLogError)
  })

  test('reads nothing if it is disabled', async () => {
    const { disk, time, log, counts } = await world({ 'log.scrub.bytes.per.second': 0 })
    await flip(disk, first, 70)
    await pass(time, roundMs)
    expect(log.failure).toBeUndefined()
    expect(counts.get('gregor_log_scrubbed_bytes_total') ?? 0).toBe(0)
  })

  test('reports no damage for data that was truncated while being read', async () => {
    const { disk, time, log } = await world()
    const held = await holdNextRead(disk, time)
    const cutting = log.truncateTo(at(3))
    held.release()
    await cutting
    append(log, ['other'])
    await flushed(log)
    await pass(time, roundMs)
    expect(log.failure).toBeUndefined()
    expect((await valuesOf(log)).at(-1)).toBe('3:other')
  })

  test('reports no damage for data that was deleted while being read', async () => {
    const { disk, time, log } = await world()
    const held = await holdNextRead(disk, time)
    log.setHighWatermark(at(30))
    log.setConfig({ ...config, 'retention.bytes': 1 })
    expect(await log.applyRetention()).toBeGreaterThan(0)
    held.release()
    await pass(time, roundMs)
    expect(log.failure).toBeUndefined()
    expect(log.logStartOffset).toBeGreaterThan(0)
  })

  test('does not report damage if compaction replaces the data while the scrubber is reading it', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, { time, 'log.cleaner.backoff.ms': 60_000, scrubDelayMs: 1000 })
    const log = await logs.open(orders, { ...config, 'cleanup.policy': ['compact'] })
    for (let index = 0; index < 30; index++) append(log, [`value ${index}`], { key: Buffer.from('one') })
    await flushed(log)
    log.setHighWatermark(at(30))
    const before = log.sizeBytes
    const held = await holdNextRead(disk, time)
    time.advance(60_000)
    while (log.sizeBytes === before) await new Promise(setImmediate)
    held.release()
    await pass(time, 1000)
    expect(log.failure).toBeUndefined()
  })

  test('checks every log in a round, even if the logs are written faster than it may read', async () => {
    const { disk, time, logs, log } = await world()
    const other = await logs.open({ ...orders, partition: PartitionIndex(1) }, config)
    for (let index = 0; index < 30; index++) append(other, [`value ${index}`])
    await flushed(other)
    const busyLogs = [log, other]
    const read = new Set<string>()
    disk.intercept(({ kind, path }) => void (kind === 'read' && read.add(path)))
    for (let passed = 0; passed < roundMs; passed += 500) {
      for (const busy of busyLogs) append(busy, ['x'.repeat(rate)])
      for (const busy of busyLogs) await flushed(busy)
      await pass(time, 500)
    }
    expect([...read]).toEqual(expect.arrayContaining([first, first.replace('orders-0', 'orders-1')]))
  })

  test('leaves records that are appended during a round for the next round', async () => {
    const { disk, time, log, counts } = await world()
    const bytesAtStart = log.sizeBytes
    await pass(time, 1050)
    const offset = append(log, ['x'.repeat(rate)])
    await flushed(log)
    await flip(disk, `${directory}/${String(offset).padStart(20, '0')}.log`, 100)
    await pass(time, roundMs)
    expect([log.failure, counts.get('gregor_log_scrubbed_bytes_total')]).toEqual([undefined, bytesAtStart])
    time.advance(restMs)
    await pass(time, roundMs)
    expect(log.failure).toBeInstanceOf(CorruptLogError)
  })

  test('stops in the middle of a segment that has grown since the round began', async () => {
    const { time, logs, log, counts } = await world()
    const other = await logs.open({ ...orders, partition: PartitionIndex(1) }, config)
    append(other, ['first'])
    await flushed(other)
    const bytesAtStart = log.sizeBytes + other.sizeBytes
    for (const growing of [log, other]) growing.setConfig({ ...config, 'segment.bytes': 1 << 30 })
    time.advance(1000)
    for (const growing of [log, other]) {
      for (let index = 0; index < 100; index++) append(growing, ['x'.repeat(100)])
      await flushed(growing)
    }
    await pass(time, 3 * roundMs)
    const scrubbedBytes = counts.get('gregor_log_scrubbed_bytes_total')
    expect(scrubbedBytes).toBeGreaterThanOrEqual(bytesAtStart)
    expect(scrubbedBytes).toBeLessThanOrEqual(bytesAtStart + 4 * rate)
  })

  test('continues with the other logs after finding a damaged one', async () => {
    const { disk, time, logs, log } = await world()
    const others: PartitionLog[] = []
    for (const partition of [1, 2]) {
      const other = await logs.open({ ...orders, partition: PartitionIndex(partition) }, config)
      for (let index = 0; index < 30; index++) append(other, [`value ${index}`])
      await flushed(other)
      others.push(other)
    }
    await flip(disk, first, 70)
    await flip(disk, '/data/orders-2/00000000000000000000.log', 70)
    await pass(time, 3 * roundMs)
    expect([log, ...others].map(({ failure }) => failure instanceof CorruptLogError)).toEqual([true, false, true])
  })
})

/** Advances the time until the scrubber reads the first segment, and blocks that read. */
async function holdNextRead(disk: MemoryFileSystem, time: ManualTime): Promise<{ release: () => void }> {
  const held: (() => void)[] = []
  disk.intercept(({ kind, path }) => {
    if (kind !== 'read' || path !== first || held.length > 0) return undefined
    return new Promise((resolve) => void held.push(resolve))
  })
  for (let waited = 0; held.length === 0 && waited < roundMs; waited += 50) await pass(time, 50)
  disk.intercept(undefined)
  const [release] = held
  if (release === undefined) throw new Error('the scrub reads nothing')
  return { release }
}

describe('a damaged log', () => {
  test('is set aside unchanged, and replaced with an empty log', async () => {
    const { disk, time, logs, log, counts } = await world()
    await flip(disk, first, 70)
    const content = await disk.readFile(first)
    await pass(time, roundMs)
    const aside = await logs.setAsideDamaged(orders.topicId, orders.partition)
    expect(aside).toMatch(/^\/data\/orders-0\..*-damaged$/)
    expect(await disk.readFile(`${aside}/00000000000000000000.log`)).toEqual(content)
    expect(logs.get(orders.topicId, orders.partition)).toBeUndefined()
    expect(counts.get('gregor_log_repairs_total')).toBe(1)

    const fresh = await logs.open(orders, config)
    expect(fresh).not.toBe(log)
    expect(fresh.logEndOffset).toBe(0)
    append(fresh, ['again'])
    await flushed(fresh)
    expect(await valuesOf(fresh)).toEqual(['0:again'])
    expect(await disk.readFile(`${aside}/00000000000000000000.log`)).toEqual(content)

    await logs.close()
    const next = await openLogs(disk)
    expect(next.found).toEqual([orders])
    expect(await disk.list('/data')).toContain(aside!.slice('/data/'.length))
  })

  test('is set aside even if it was never opened', async () => {
    const { disk } = await world()
    const killed = disk.kill()
    await killed.remove('/data/recovery-point-offset-checkpoint').catch(() => undefined)
    await flip(killed, first, 70)
    const logs = await openLogs(killed)
    await expect(logs.open(orders, config)).rejects.toThrow(CorruptLogError)
    expect(await logs.setAsideDamaged(orders.topicId, orders.partition)).toMatch(/-damaged$/)
    const log = await logs.open(orders, config)
    expect(log.logEndOffset).toBe(0)
  })

  test('can still be set aside after an attempt to rename its directory has failed', async () => {
    const { disk, time, logs } = await world()
    await flip(disk, first, 70)
    await pass(time, roundMs)
    disk.intercept(({ kind }) => (kind === 'rename' ? Promise.reject(new Error('EIO')) : undefined))
    await expect(logs.setAsideDamaged(orders.topicId, orders.partition)).rejects.toThrow('EIO')
    disk.intercept(undefined)
    expect(await logs.setAsideDamaged(orders.topicId, orders.partition)).toMatch(/-damaged$/)
  })

  test('is detected when a read checks CRCs or finds no batch at the expected position', async () => {
    const read = { maxBytes: 100, upTo: at(30), minOneBatch: true }
    for (const [position, checkCrc] of [
      [70, true],
      [16, false]
    ] as const) {
      const { disk, log } = await world({ cacheBytesMaxPerLog: 0, 'log.scrub.bytes.per.second': 0 })
      await flip(disk, first, position)
      await expect(log.read(at(0), { ...read, checkCrc })).rejects.toThrow(CorruptLogError)
      expect(log.failure).toBeInstanceOf(CorruptLogError)
    }
  })

  test('is not compacted, so that corrupted data never gets a new checksum', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, { time, 'log.cleaner.backoff.ms': 60_000, 'log.scrub.bytes.per.second': 0 })
    const log = await logs.open(orders, { ...config, 'cleanup.policy': ['compact'] })
    for (let index = 0; index < 30; index++) append(log, [`value ${index}`], { key: Buffer.from(`${index % 3}`) })
    await flushed(log)
    log.setHighWatermark(at(30))
    await flip(disk, first, batchBytesOf(await disk.readFile(first)) - 5)
    const content = await disk.readFile(first)
    await pass(time, 60_100)
    expect(log.failure).toBeInstanceOf(CorruptLogError)
    expect(await disk.readFile(first)).toEqual(content)
  })

  test('a log is not reported as damaged if only an index is invalid', async () => {
    const { disk, logs } = await world()
    await logs.close()
    const index = first.replace('.log', '.index')
    const entries = await disk.readFile(index)
    for (let entry = 0; entry < entries.length; entry += 8) entries[entry + 7]! += 5
    await disk.replaceFile(index, entries)
    const log = await (await openLogs(disk)).open(orders, config)
    for (let offset = 0; offset < 5; offset++) {
      const { records } = await log.read(at(offset), { maxBytes: 100, upTo: at(30), minOneBatch: true })
      expect(baseOffsetOf(records)).toBeLessThanOrEqual(offset)
    }
    expect(log.failure).toBeUndefined()
  })
})
