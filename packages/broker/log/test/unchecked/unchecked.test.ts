import { describe, expect, test } from '@jest/globals'
import { type Metrics, noMetrics, silentLogger, TimestampMs } from '@gregor/base'
import { CompressionCodec, prepareBatch } from '@gregor/protocol'
import { type LogManagerOptions, memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { at, flushed, openLogs, orders, readAll, smallLog } from '../support/logs.ts'
import { pass } from '../support/pass-time.ts'
import { appendUnchecked } from '../support/unchecked.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const manifest = '/data/orders-0/manifest.tmp'
const config = { ...smallLog, 'segment.bytes': 600, 'index.interval.bytes': 100 }
const { GZIP, NONE } = CompressionCodec

/** Opens a log that an earlier release has written, and that therefore has no manifest. */
async function upgraded(write: (log: PartitionLog) => void, options: Partial<LogManagerOptions> = {}) {
  const [disk, time] = [memoryFileSystem(), new ManualTime()]
  const [gauges, warnings] = [new Map<string, number>(), new Array<object>()]
  const logger = { ...silentLogger, child: () => logger, warn: (fields: object) => void warnings.push(fields) }
  let collect = (): void => {}
  const metrics: Metrics = {
    ...noMetrics,
    gauge: (...args) => ({ ...noMetrics.gauge(...args), set: (value) => void gauges.set(args[0].name, value) }),
    onScrape: (given) => void (collect = given)
  }
  const open = async () => {
    const logs = await openLogs(disk, { time, logger, metrics, ...options })
    return { logs, log: await logs.open(orders, config) }
  }
  const old = await open()
  write(old.log)
  await flushed(old.log)
  old.log.setHighWatermark(old.log.logEndOffset)
  await old.logs.close()
  if ((await disk.stat(manifest)) !== undefined) await disk.remove(manifest)
  const world = {
    ...(await open()),
    time,
    warnings,
    async restart(): Promise<void> {
      await world.logs.close()
      Object.assign(world, await open())
    },
    reported() {
      collect()
      return ['invalid', 'unverifiable'].filter((kind) => gauges.get(`gregor_log_with_${kind}_batches`) === 1)
    }
  }
  return world
}

describe('batches that were stored unchecked', () => {
  test.each([1, 2, 3, 4, 5, 6])('lookups by time agree with the records (seed %i)', async (seed) => {
    const random = seededRandom(seed)
    const all: number[] = []
    const world = await upgraded((log) => {
      for (let batch = 0; batch < 40; batch++) {
        const timestamps = Array.from({ length: 1 + random.int(4) }, () => 1 + batch * 5 + random.int(80))
        const low = random.int(3) === 0 ? { declaredMs: random.int(2) === 0 ? -1 : Math.min(...timestamps) } : {}
        appendUnchecked(log, timestamps, { ...low, compression: random.int(2) === 0 ? GZIP : NONE })
        all.push(...timestamps)
      }
    })
    const stored = await readAll(world.log)
    const compare = async (): Promise<void> => {
      const { log } = world
      for (let step = 0; step < 30; step++) {
        const [ms, upTo] = [random.int(290), log.logEndOffset - random.int(20)]
        const visible = all.map((one, offset) => (offset >= log.logStartOffset && offset < upTo ? one : -1))
        const found = await log.offsetForTimestamp(TimestampMs(ms), at(upTo))
        expect(found?.offset ?? -1).toBe(visible.findIndex((one) => one >= ms))
        expect((await log.maxTimestampOffset(at(upTo)))?.offset).toBe(visible.indexOf(Math.max(...visible)))
      }
    }
    await compare()
    await world.restart()
    await compare()
    expect(stored.equals(await readAll(world.log))).toBe(true)
    await world.log.setLogStartOffset(at(1 + random.int(20)))
    await world.log.truncateTo(at(all.length - 10))
    await compare()
    expect(world.reported()).toEqual([])
  })

  test('retention keeps a segment until its newest record has expired, and frees the earlier ones', async () => {
    const nowMs = new ManualTime().wallMs()
    const { log, time } = await upgraded((old) => {
      for (const newestMs of [1, 1, nowMs, 1]) appendUnchecked(old, [1, newestMs], { declaredMs: 1, valueBytes: 200 })
    })
    log.setConfig({ ...config, 'retention.ms': 1000 })
    await log.applyRetention()
    expect(log.logStartOffset).toBe(4)
    time.advance(2000)
    await log.applyRetention()
    expect(log.logStartOffset).toBe(8)
  })

  test.each([
    ['time keeps a segment', { 'retention.ms': 1000 }, 0],
    ['size deletes a segment', { 'retention.bytes': 0 }, 4]
  ])('retention by %s if the worker that checks it fails', async (_, retention, startOffset) => {
    const { log, logs } = await upgraded((old) => {
      old.setConfig({ ...config, 'segment.bytes': 2000 })
      for (const ms of [10, 20]) appendUnchecked(old, [1, ms], { valueBytes: 600_000, compression: GZIP })
    })
    logs.prepareBatchesWith(() => Promise.reject(new Error('the worker has exited')))
    log.setConfig({ ...config, 'retention.ms': -1, ...retention })
    await log.applyRetention()
    expect(log.logStartOffset).toBe(startOffset)
  })

  test('a large batch is checked off the event loop, and only once', async () => {
    const world = await upgraded((old) => {
      old.setConfig({ ...config, 'segment.bytes': 2000 })
      for (const ms of [10, 20, 30])
        appendUnchecked(old, [1, ms], { declaredMs: 1, valueBytes: 600_000, compression: GZIP })
    })
    const checksFor = async (ms: number) => {
      let checks = 0
      world.logs.prepareBatchesWith(async (batch, rules) => (checks++, prepareBatch(batch, rules, 1 << 24)))
      const found = await world.log.offsetForTimestamp(TimestampMs(ms), world.log.logEndOffset)
      return [found?.offset, checks]
    }
    expect(await checksFor(31)).toEqual([undefined, 3])
    await world.restart()
    expect(await checksFor(31)).toEqual([undefined, 0])
    expect(await checksFor(15)).toEqual([3, 1])
  })

  test.each([
    ['invalid', { count: 1 }],
    ['invalid', { count: 1, valueBytes: 400_000 }],
    ['invalid', { count: 1, valueBytes: 400_000, compression: GZIP }],
    ['unverifiable', { valueBytes: 600_000, compression: GZIP }]
  ])('the scrubber reports an %s batch until it is deleted (%j)', async (kind, shape) => {
    const write = (old: PartitionLog): void => {
      old.setConfig({ ...config, 'segment.bytes': 1 << 20 })
      appendUnchecked(old, [1])
      appendUnchecked(old, [1, 2], shape)
      appendUnchecked(old, [3], { valueBytes: 400_000 })
      appendUnchecked(old, [4], { valueBytes: 700_000 })
    }
    const world = await upgraded(write, { scrubDelayMs: 100, unpackedBytesMax: 1 << 20 })
    await pass(world.time, 8000)
    expect([world.reported(), world.warnings]).toMatchObject([[kind], [{ from: 1, to: 2 }]])
    await world.restart()
    expect([world.reported(), world.warnings.length]).toEqual([[kind], 2])
    await world.log.setLogStartOffset(at(3))
    expect([world.reported(), world.log.failure]).toEqual([[], undefined])
  })
})
