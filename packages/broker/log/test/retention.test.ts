import { describe, expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { type LogConfig, memoryFileSystem } from '../src/index.ts'
import { countDeletable, type SegmentAge } from '../src/remove/retention.ts'
import { append, at, flushed, openLogs, orders, smallLog, valuesOf } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const ages: readonly SegmentAge[] = [10, 20, 30].map((endOffset) => ({
  sizeBytes: 100,
  endOffset: at(endOffset),
  largestTimestampMs: TimestampMs(endOffset)
}))

/** With this config and state, retention deletes nothing. */
const keepAll = {
  ...smallLog,
  highWatermark: at(30),
  logStartOffset: at(0)
}

describe('retention', () => {
  test.each<[string, Partial<typeof keepAll>, number]>([
    ['keeps all segments if there are no limits', {}, 0],
    ['keeps segments that are recent enough', { 'retention.ms': 90 }, 0],
    ['removes segments older than retention.ms', { 'retention.ms': 79 }, 2],
    ['removes even the last segment once it has expired', { 'retention.ms': 10 }, 3],
    ['removes nothing at or above the high watermark', { 'retention.ms': 10, highWatermark: at(19) }, 1],
    ['keeps at least retention.bytes', { 'retention.bytes': 101 }, 1],
    ['removes segments beyond retention.bytes', { 'retention.bytes': 100 }, 2],
    [
      'ignores both limits for a compact-only log',
      { 'retention.ms': 10, 'retention.bytes': 0, 'cleanup.policy': ['compact'] },
      0
    ],
    ['removes segments below the log start offset', { 'cleanup.policy': ['compact'], logStartOffset: at(20) }, 2],
    ['keeps the segment that contains the log start offset', { logStartOffset: at(19) }, 1]
  ])('%s', (_, given, expected) => {
    const { highWatermark, logStartOffset, ...config } = { ...keepAll, ...given }
    expect(countDeletable(ages, { highWatermark, logStartOffset, nowMs: TimestampMs(100), config })).toBe(expected)
  })

  async function agingLog(config: Partial<LogConfig>) {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, { time, 'log.retention.check.interval.ms': 1000 })
    const log = await logs.open(orders, { ...smallLog, 'segment.bytes': 200, ...config })
    for (let index = 0; index < 6; index++) append(log, ['x'.repeat(80)], { timestamp: time.nowMs + index })
    await flushed(log)
    return { disk, time, logs, log }
  }

  const segmentsOf = async (disk: ReturnType<typeof memoryFileSystem>, suffix = '.log'): Promise<number> =>
    (await disk.list('/data/orders-0')).filter((name) => name.endsWith(suffix)).length

  test('file.delete.delay.ms: retention renames expired files and removes them after this delay', async () => {
    const { disk, time, log } = await agingLog({ 'retention.ms': 500, 'file.delete.delay.ms': 5000 })
    log.setHighWatermark(at(4))
    time.advance(1000)
    await settled(() => log.logStartOffset === 4)
    await settled(async () => (await segmentsOf(disk)) === 2)
    expect(await segmentsOf(disk, '.log.deleted')).toBe(4)
    time.advance(5000)
    await settled(async () => (await segmentsOf(disk, '.deleted')) === 0)
    await expect(log.read(at(3), { maxBytes: 1, upTo: at(6), minOneBatch: true })).rejects.toThrow(/outside 4 … 6/)
  })

  test('empties a fully expired log without changing its end offset', async () => {
    const { disk, time, log, logs } = await agingLog({ 'retention.ms': 500 })
    log.setHighWatermark(at(6))
    time.advance(900)
    expect(await log.applyRetention()).toBeGreaterThan(800)
    expect(log).toMatchObject({ logStartOffset: 6, logEndOffset: 6, sizeBytes: 0 })
    await logs.close()
    const again = await (await openLogs(disk)).open(orders, smallLog)
    expect(again).toMatchObject({ logStartOffset: 6, logEndOffset: 6 })
    expect(append(again, ['y'])).toBe(6)
  })

  test('removes the last segment if all its records were deleted, even if there are no retention limits', async () => {
    const { disk, log, logs } = await agingLog({ 'segment.bytes': 10_000 })
    log.setHighWatermark(at(6))
    await log.setLogStartOffset(at(5))
    expect(await log.applyRetention()).toBe(0)
    await log.setLogStartOffset(at(6))
    expect(await log.applyRetention()).toBeGreaterThan(800)
    expect(log).toMatchObject({ logStartOffset: 6, logEndOffset: 6, sizeBytes: 0 })
    await logs.close()
    expect(append(await (await openLogs(disk)).open(orders, smallLog), ['y'])).toBe(6)
  })

  test('survives a crash, because the log start offset is durable before files are deleted', async () => {
    const { disk, time, log } = await agingLog({ 'retention.ms': 500 })
    log.setHighWatermark(at(4))
    time.advance(600)
    let renames = 0
    disk.intercept(({ kind }) => (kind === 'rename' && ++renames === 3 ? new Promise(() => {}) : undefined))
    void log.applyRetention()
    await settled(() => renames === 3)
    const recovered = await (await openLogs(disk.kill())).open(orders, smallLog)
    expect(recovered).toMatchObject({ logStartOffset: 4, logEndOffset: 6 })
    expect(await valuesOf(recovered)).toHaveLength(2)
  })

  test('deletes segments by size', async () => {
    const { log } = await agingLog({ 'retention.bytes': 400 })
    log.setHighWatermark(at(6))
    await log.applyRetention()
    expect(log.sizeBytes).toBeGreaterThanOrEqual(400)
    expect(log.logStartOffset).toBe(3)
  })

  test('rolls segments by record time, so that old records can be deleted', async () => {
    const disk = memoryFileSystem()
    const log = await (await openLogs(disk)).open(orders, { ...smallLog, 'segment.ms': 1000 })
    for (const timestamp of [0, 500, 1000, 1001, 1900, 2002]) append(log, ['x'], { timestamp })
    await flushed(log)
    expect((await disk.list('/data/orders-0')).filter((name) => name.endsWith('.log'))).toEqual([
      '00000000000000000000.log',
      '00000000000000000003.log',
      '00000000000000000005.log'
    ])
  })
})

/** Yields to the event loop until `condition` is true. */
async function settled(condition: () => boolean | Promise<boolean>): Promise<void> {
  for (let turn = 0; turn < 1000; turn++) {
    if (await condition()) return
    await new Promise(setImmediate)
  }
  throw new Error('it did not come to pass')
}
