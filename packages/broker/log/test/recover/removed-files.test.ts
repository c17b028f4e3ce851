import { ControlRecordType } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import {
  CorruptLogError,
  IncompleteLogError,
  type LogConfig,
  type LogManager,
  type MemoryFileSystem,
  memoryFileSystem,
  type OpenLogOptions,
  type PartitionLog
} from '../../src/index.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { CHECK_MS, compacted, end, entriesOf, maintain, put } from '../support/compacted-log.ts'
import { at, flushed, openLogs, orders, readAll } from '../support/logs.ts'

const DIRECTORY = '/data/orders-0'
const MANIFEST = `${DIRECTORY}/manifest.tmp`
const START_MS = 1_700_000_000_000
const plain: LogConfig = { ...compacted, 'cleanup.policy': ['delete'], 'segment.bytes': 700, 'index.interval.bytes': 1 }

interface Opened {
  readonly disk: MemoryFileSystem
  readonly time: ManualTime
  readonly manager: LogManager
  readonly log: PartitionLog
}

async function open(disk: MemoryFileSystem, config = plain, options: OpenLogOptions = {}): Promise<Opened> {
  const time = new ManualTime()
  const manager = await openLogs(disk, { time, 'log.cleaner.backoff.ms': CHECK_MS, cacheBytesMaxPerLog: 0 })
  try {
    return { disk, time, manager, log: await manager.open(orders, config, options) }
  } catch (error) {
    await manager.close()
    throw error
  }
}

/** Writes several segments. Each of them has aborted transactions and rising timestamps. */
async function filled(config = plain): Promise<Opened> {
  const opened = await open(memoryFileSystem(), config)
  const { log } = opened
  for (let round = 0; round < 14; round++) {
    put(log, [`k${round}=${round}`], {}, START_MS + round)
    const transaction = { producerId: 7, producerEpoch: 0, baseSequence: round, transactional: true }
    put(log, ['aborted=secret'], transaction, START_MS + round)
    end(log, 7, ControlRecordType.ABORT)
  }
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  return opened
}

async function stopped(config = plain): Promise<MemoryFileSystem> {
  const { disk, manager } = await filled(config)
  await manager.close()
  return disk
}

const pathsOf = async (disk: MemoryFileSystem, suffix: string): Promise<string[]> =>
  (await disk.list(DIRECTORY)).filter((name) => name.endsWith(suffix)).map((name) => `${DIRECTORY}/${name}`)

/** Removes all files of a segment. */
async function removeSegment(disk: MemoryFileSystem, index: number): Promise<void> {
  const stem = (await pathsOf(disk, '.log')).at(index)!.slice(0, -'log'.length)
  for (const path of await pathsOf(disk, '')) if (path.startsWith(stem)) await disk.remove(path)
}

async function shorten(disk: MemoryFileSystem, path: string, bytes: number): Promise<void> {
  await disk.replaceFile(path, (await disk.readFile(path)).subarray(0, -bytes))
}

/** Everything that clients can learn from a log. */
async function viewOf(log: PartitionLog): Promise<unknown> {
  const aborted = await log.tier.abortedBetween(log.logStartOffset, log.logEndOffset)
  const times = []
  for (let round = 0; round < 14; round++)
    times.push(await log.offsetForTimestamp((START_MS + round) as never, log.logEndOffset))
  const newest = await log.maxTimestampOffset(log.logEndOffset)
  return { entries: await entriesOf(log), aborted, times, newest, epochs: log.mirror.epochs }
}

describe.each([
  ['oldest', 0],
  ['second', 1]
])('a log without its %s segment', (_, index) => {
  test.each(['stop', 'crash'])('is damaged after a %s, and opens once the file is back', async (how) => {
    const running = await filled()
    const view = await viewOf(running.log)
    if (how === 'stop') await running.manager.close()
    const disk = running.disk.crash()
    const path = (await pathsOf(disk, '.log'))[index]!
    const content = await disk.readFile(path)
    await disk.remove(path)
    for (let attempt = 0; attempt < 2; attempt++) await expect(open(disk)).rejects.toThrow(`${path} is missing`)
    await disk.replaceFile(path, content)
    expect(await viewOf((await open(disk)).log)).toEqual(view)
  })

  test('is damaged if it is compacted', async () => {
    const { disk, time, manager } = await filled({ ...compacted, 'segment.bytes': 300 })
    await maintain(disk, time)
    await manager.close()
    await removeSegment(disk, index)
    await expect(open(disk, compacted)).rejects.toThrow(CorruptLogError)
  })

  test('is damaged without a manifest too, unless it is the only replica', async () => {
    const disk = await stopped()
    await removeSegment(disk, index)
    await disk.remove(MANIFEST)
    await expect(open(disk, plain, { hasOtherReplicas: true })).rejects.toThrow('no segment has the offsets from')
    expect((await open(disk)).log.hasMissingRecords).toBe(true)
  })

  test('opens if the operator accepts the loss, which does not cover later losses', async () => {
    const disk = await stopped()
    await removeSegment(disk, index)
    await disk.replaceFile(`${DIRECTORY}/accept-loss`, '')
    const { log, manager } = await open(disk)
    expect([log.logEndOffset, log.hasMissingRecords]).toEqual([42, true])
    await manager.close()
    await (await open(disk)).manager.close()
    await removeSegment(disk, index)
    await expect(open(disk)).rejects.toThrow(CorruptLogError)
  })

  test('fails at the first read if the file was removed while the log was open', async () => {
    const { disk, log } = await open(await stopped())
    await removeSegment(disk, index)
    await expect(readAll(log)).rejects.toThrow('ENOENT')
    expect(log.failure).toBeInstanceOf(CorruptLogError)
  })
})

test('retention reports a segment that was removed while the log was open as damage', async () => {
  const { disk, log } = await open(await stopped(), { ...plain, 'retention.ms': Number.MAX_SAFE_INTEGER })
  await removeSegment(disk, 0)
  await log.applyRetention()
  expect(log.failure).toBeInstanceOf(CorruptLogError)
})

test('deleted records stay deleted if the checkpoint of the log start offsets is removed', async () => {
  const { disk, log, manager } = await filled()
  await log.setLogStartOffset(at(4))
  await manager.close()
  await disk.remove('/data/log-start-offset-checkpoint')
  expect((await open(disk)).log.logStartOffset).toBe(4)
})

test('a segment that was emptied is damage', async () => {
  const disk = await stopped()
  await disk.replaceFile((await pathsOf(disk, '.log'))[1]!, '')
  await expect(open(disk)).rejects.toThrow('has 0 of its')
})

test('a log without its newest segment is incomplete, even if the checkpoints are gone', async () => {
  const disk = await stopped()
  await removeSegment(disk, -1)
  for (const name of await disk.list('/data')) if (name.endsWith('-checkpoint')) await disk.remove(`/data/${name}`)
  for (let attempt = 0; attempt < 2; attempt++)
    await expect(open(disk, plain, { mustBeComplete: true })).rejects.toThrow(IncompleteLogError)
  expect((await open(disk)).log.hasMissingRecords).toBe(true)
})

test.each([
  [false, true],
  [true, false]
])(
  'a log whose directory is gone, with other replicas: %s, has missing records: %s',
  async (hasOtherReplicas, expected) => {
    const disk = await stopped()
    for (const path of await pathsOf(disk, '')) await disk.remove(path)
    await disk.removeDirectory(DIRECTORY)
    const { log } = await open(disk, plain, { hasOtherReplicas })
    expect([log.logEndOffset, log.hasMissingRecords]).toEqual([0, expected])
  }
)

test('every other file can be removed, emptied or cut short, with or without the manifest', async () => {
  const view = await viewOf((await filled()).log)
  const entryBytes = (path: string): number => ({ txnindex: 34, timeindex: 12, index: 8 })[path.split('.')[1]!] ?? 1
  const harms = [
    (disk, path) => disk.remove(path),
    (disk, path) => disk.replaceFile(path, ''),
    (disk, path) => shorten(disk, path, entryBytes(path))
  ] satisfies ((disk: MemoryFileSystem, path: string) => Promise<void>)[]
  const intact = await stopped()
  const paths = (await pathsOf(intact, '')).filter((path) => !/\.log$|partition\.metadata$/.test(path))
  expect(paths.filter((path) => path.endsWith('.txnindex')).length).toBeGreaterThan(3)
  for (const path of paths) {
    for (const harm of harms) {
      for (const harmed of path.endsWith('.txnindex') ? [[path], [path, MANIFEST]] : [[path]]) {
        const disk = intact.crash()
        for (const one of harmed) await harm(disk, one)
        expect([harmed, await viewOf((await open(disk)).log)]).toEqual([harmed, view])
      }
    }
  }
})

test('indexes that are removed while the log is open are rebuilt', async () => {
  const view = await viewOf((await filled()).log)
  const { disk, log } = await open(await stopped())
  for (const path of await pathsOf(disk, 'index')) await disk.remove(path)
  expect(await viewOf(log)).toEqual(view)
})

describe('a crash while the broker removes files', () => {
  const tiered = { ...plain, 'remote.storage.enable': true, 'local.retention.bytes': 0 }
  const changes: [string, LogConfig, (opened: Opened) => Promise<unknown>][] = [
    ['retention', { ...plain, 'retention.bytes': 800 }, ({ log }) => log.applyRetention()],
    [
      'local retention',
      tiered,
      ({ log }) => {
        log.tier.setTierEndOffset(at(30))
        return log.applyRetention()
      }
    ],
    ['compaction', compacted, ({ disk, time }) => maintain(disk, time)],
    ['a truncation', plain, ({ log }) => log.truncateTo(at(12))],
    ['a reset', plain, ({ log }) => log.resetTo(at(0))]
  ]

  test.each(changes)('is not taken for damage in %s', async (_, config, change) => {
    let steps = 0
    for (let isOver = false; !isOver; steps++) {
      const opened = await filled(config)
      let left = steps
      const crash = new Promise<MemoryFileSystem>((resolve) => {
        opened.disk.intercept(({ kind }) => {
          if (['rename', 'remove', 'replace'].includes(kind) && left-- === 0) resolve(opened.disk.crash())
        })
      })
      const disk = await Promise.race([crash, change(opened).then(() => opened.disk.crash())])
      isOver = left >= 0
      const { log } = await open(disk, config, { hasOtherReplicas: true, mustBeComplete: true })
      expect(log.hasMissingRecords).toBe(false)
    }
    expect(steps).toBeGreaterThan(5)
  })
})

test('release 0.3.0 removes the manifest, and the log gets a new one after the upgrade', async () => {
  const { disk, log, manager } = await filled({ ...plain, 'retention.bytes': 2000 })
  await log.applyRetention()
  await manager.close()
  expect(await pathsOf(disk, '.tmp')).toEqual([MANIFEST])
  await disk.remove(MANIFEST)
  await open(disk, plain, { hasOtherReplicas: true })
  const crashed = disk.crash()
  await removeSegment(crashed, 0)
  await expect(open(crashed)).rejects.toThrow(CorruptLogError)
})
