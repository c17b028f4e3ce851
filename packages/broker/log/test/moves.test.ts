import { describe, expect, test } from '@jest/globals'
import { Offset, PartitionIndex, silentLogger, TopicId } from '@gregor/base'
import { defaultBrokerConfig, defaultTopicConfig } from '@gregor/config'
import { ErrorCode } from '@gregor/protocol'
import {
  type FileOperation,
  LogDirOfflineError,
  type LogIdentity,
  type LogManager,
  type LogManagerOptions,
  type MemoryFileSystem,
  memoryFileSystem,
  type PartitionLog
} from '../src/index.ts'
import { append, at, epoch, flushed, openLogs, orders, smallLog, valuesOf } from './support/logs.ts'
import { compacted, entriesOf, put, seal } from './support/compacted-log.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const directories = ['/a', '/b', '/c']
const config = { ...smallLog, 'segment.bytes': 4000, 'file.delete.delay.ms': 10 }
const partition = (index: number): LogIdentity => ({ ...orders, partition: PartitionIndex(index) })
const unlimited = { cordoned: [], moveBytesPerSecond: Infinity }

/** A broker with three log dirs and simulated time. */
class Dirs {
  readonly time = new ManualTime()
  readonly disk: MemoryFileSystem
  logs!: LogManager

  private constructor(disk: MemoryFileSystem) {
    this.disk = disk
  }

  static async open(
    disk: MemoryFileSystem = memoryFileSystem(),
    options: Partial<LogManagerOptions> = {}
  ): Promise<Dirs> {
    const dirs = new Dirs(disk)
    // The broker would treat an empty log dir as lost.
    for (const directory of directories) {
      await disk.makeDirectory(directory)
      await disk.replaceFile(`${directory}/meta.properties`, 'version=1')
    }
    dirs.logs = await openLogs(disk, { directories, time: dirs.time, ...options })
    return dirs
  }

  /** Creates a log with about 300 bytes per record. */
  async log(index: number, records: number): Promise<PartitionLog> {
    const log = await this.logs.open(partition(index), config)
    for (let count = 0; count < records; count++) append(log, [String(count).padEnd(230, '.')])
    await flushed(log)
    return log
  }

  move(index: number, dir: string): Promise<number> {
    return this.logs.moveReplica(partition(index), dir)
  }

  /** Advances the time in steps of one millisecond until the condition is true. */
  async until(holds: () => boolean, msMax = 3000): Promise<void> {
    for (let ms = 0; !holds(); ms++) {
      if (ms >= msMax) throw new Error(`not within ${msMax} ms: ${String(holds)}`)
      await this.pass(1)
    }
  }

  async pass(ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed++) {
      this.time.advance(1)
      await new Promise(setImmediate)
    }
  }

  /** Returns the names of the partition directories in each log dir. */
  async directories(): Promise<Record<string, string[]>> {
    const found: Record<string, string[]> = {}
    for (const dir of directories) found[dir] = (await this.disk.list(dir)).filter((name) => /-\d+/.test(name))
    return found
  }

  async futures(): Promise<string[]> {
    const dirs = await this.logs.describeDirs()
    return dirs.flatMap(({ path, futures }) => futures.map(({ identity }) => `${identity.partition} to ${path}`))
  }
}

describe('a log that is moved to another log dir', () => {
  test('stays available throughout the move and leaves nothing behind', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 100)
    log.setHighWatermark(at(90))
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 100_000 })
    expect([log.dir, await dirs.move(0, '/b')]).toEqual(['/a', ErrorCode.NONE])
    await dirs.pass(50)
    const [, b] = await dirs.logs.describeDirs()
    expect(b!.futures).toEqual([
      { identity: partition(0), sizeBytes: expect.any(Number), offsetLag: expect.any(Number) }
    ])
    const { sizeBytes, offsetLag } = b!.futures[0]!
    expect([sizeBytes > 0, sizeBytes < log.sizeBytes, offsetLag > 0, offsetLag < 100]).toEqual([true, true, true, true])
    const { '/b': copies } = await dirs.directories()
    expect(copies).toEqual([expect.stringMatching(/^orders-0\.[0-9a-f]{32}-future$/)])
    let count = 100
    await dirs.until(() => {
      append(log, [String(count++).padEnd(230, '.')])
      return log.dir === '/b'
    })
    await flushed(log)
    expect(log.highWatermark).toBe(90)
    expect((await valuesOf(log)).map((value) => value.replace(/\.+$/, ''))).toEqual(
      Array.from({ length: count }, (_, index) => `${index}:${index}`)
    )
    expect(dirs.logs.get(orders.topicId, PartitionIndex(0))).toBe(log)
    await dirs.pass(20)
    expect(await dirs.directories()).toEqual({ '/a': [], '/b': ['orders-0'], '/c': [] })
    expect((await dirs.logs.describeDirs()).map(({ logs, futures }) => [logs.length, futures.length])).toEqual([
      [0, 0],
      [1, 0],
      [0, 0]
    ])
    expect(dirs.logs.unwrittenBytes).toBe(0)
    await dirs.logs.close()
    const again = await Dirs.open(dirs.disk)
    expect(again.logs.cleanShutdown).toBe(true)
    expect(await valuesOf(await again.log(0, 0))).toHaveLength(count)
    await again.logs.close()
  })

  test('replica.alter.log.dirs.io.max.bytes.per.second: the copy rate is limited, even if the limit changes during the move', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 100)
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 10_000 })
    await dirs.move(0, '/b')
    await dirs.pass(1000)
    const { sizeBytes } = (await dirs.logs.describeDirs())[1]!.futures[0]!
    expect(sizeBytes).toBeGreaterThan(9000)
    expect(sizeBytes).toBeLessThan(16_000)
    expect(log.dir).toBe('/a')
    dirs.logs.configureDirs(unlimited)
    await dirs.until(() => log.dir === '/b', 50)
    await dirs.logs.close()
  })

  test('is not compacted during the move, but is compacted afterwards', async () => {
    const settings = { 'log.cleaner.backoff.ms': 100, cacheBytesMaxPerLog: 0 }
    const dirs = await Dirs.open(undefined, settings)
    const log = await dirs.logs.open(orders, { ...compacted, 'file.delete.delay.ms': 10 })
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 100 })
    for (let count = 0; count < 20; count++) put(log, [`key=${count}`])
    await flushed(log)
    await dirs.logs.moveReplica(orders, '/b')
    await seal(log)
    const before = await entriesOf(log)
    await dirs.pass(500)
    expect([log.dir, await entriesOf(log)]).toEqual(['/a', before])
    dirs.logs.configureDirs(unlimited)
    await dirs.until(() => log.dir === '/b')
    await dirs.pass(500)
    const after = await entriesOf(log)
    expect(after.length).toBeLessThan(before.length)
    expect(after.filter((entry) => entry.includes('key='))).toEqual(['19:key=19'])
    await dirs.logs.close()
  })

  test('can be truncated and appended to during the move', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 60)
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 100_000 })
    await dirs.move(0, '/b')
    await dirs.pass(100)
    await log.truncateTo(at(5))
    for (let count = 0; count < 80; count++) append(log, [`new ${count}`.padEnd(200, '.')], { inEpoch: 1 })
    await flushed(log)
    const values = await valuesOf(log)
    dirs.logs.configureDirs(unlimited)
    await dirs.until(() => log.dir === '/b')
    expect(await valuesOf(log)).toEqual(values)
    expect(log.endOffsetForEpoch(epoch(0))).toEqual({ epoch: 0, endOffset: 5 })
    await dirs.logs.close()
    const again = await Dirs.open(dirs.disk)
    expect(await valuesOf(await again.log(0, 0))).toEqual(values)
    await again.logs.close()
  })

  test('can still be flushed until almost all of the copy has been synced', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 0)
    log.setConfig({ ...config, 'segment.bytes': 1 << 30 })
    const value = 'x'.repeat(100_000)
    for (let count = 0; count < 30; count++) append(log, [value])
    await flushed(log)
    const steps: string[] = []
    dirs.disk.intercept(({ kind, path }) => {
      if (path.endsWith('.log') && path.includes('-future/')) steps.push(kind)
      if (kind === 'rename' && path.startsWith('/b')) steps.push('renamed')
    })
    await dirs.move(0, '/b')
    await dirs.until(() => log.dir === '/b')
    const [first, last] = [steps.indexOf('sync'), steps.lastIndexOf('sync')]
    expect(steps.slice(0, first).filter((kind) => kind === 'write').length).toBeGreaterThan(10)
    expect(steps.slice(first, last).filter((kind) => kind === 'write')).toEqual([])
    await dirs.logs.close()
  })

  test('leaves nothing in either dir if it is deleted during the move', async () => {
    const dirs = await Dirs.open()
    await dirs.log(0, 50)
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 1000 })
    await dirs.move(0, '/b')
    await dirs.pass(10)
    await dirs.logs.delete(orders.topicId, PartitionIndex(0))
    await dirs.pass(20)
    expect([await dirs.directories(), await dirs.futures()]).toEqual([{ '/a': [], '/b': [], '/c': [] }, []])
    await dirs.logs.close()
  })

  test('resumes its move after a restart', async () => {
    const dirs = await Dirs.open()
    await dirs.log(0, 50)
    await dirs.log(1, 50)
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 1000 })
    for (const index of [0, 1]) expect(await dirs.move(index, '/c')).toBe(ErrorCode.NONE)
    await dirs.pass(10)
    await dirs.logs.close()
    const again = await Dirs.open(dirs.disk)
    const logs = [await again.log(0, 0), await again.log(1, 0)]
    await again.until(() => logs.every(({ dir }) => dir === '/c'))
    await again.pass(20)
    expect(await again.directories()).toEqual({ '/a': [], '/b': [], '/c': ['orders-0', 'orders-1'] })
    for (const log of logs) expect(await valuesOf(log)).toHaveLength(50)
    await again.logs.close()
  })
})

test('files left over from a move are removed if the original log no longer exists or now belongs to a newer topic', async () => {
  const dirs = await Dirs.open()
  for (const index of [0, 1]) await dirs.log(index, 50)
  dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 1000 })
  for (const index of [0, 1]) await dirs.move(index, '/c')
  await dirs.logs.close()
  expect((await dirs.directories())['/c']).toHaveLength(2)
  await dirs.disk.removeDirectory('/a/orders-0')
  const again = await Dirs.open(dirs.disk)
  await again.pass(20)
  expect((await again.directories())['/c']).toEqual([expect.stringMatching(/^orders-1\..+-future$/)])
  const later = { ...partition(1), topicId: TopicId('QmVpbmcgYW5vdGhlciBvbg') }
  const log = await again.logs.open(later, config)
  await again.pass(20)
  expect((await again.directories())['/c']).toEqual(log.dir === '/c' ? ['orders-1'] : [])
  expect(await valuesOf(log)).toEqual([])
  await again.logs.close()
})

test('a log dir that was emptied can be removed', async () => {
  const dirs = await Dirs.open()
  for (const index of [0, 1, 2]) await dirs.log(index, 1)
  expect(await dirs.move(1, '/a')).toBe(ErrorCode.NONE)
  await dirs.until(() => dirs.logs.get(orders.topicId, PartitionIndex(1))?.dir === '/a')
  await dirs.logs.close()
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  const logs = await openLogs(dirs.disk, { directories: ['/a', '/c'], logger })
  // This must succeed, because there is no reason to suspect that the log is in the missing dir.
  await logs.open(partition(3), config)
  expect(warnings).toEqual([])
  await logs.close()
})

describe('a request to move a replica', () => {
  test('cancels an ongoing move if the request names the current log dir, and redirects the move if the request names a third dir', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 50)
    dirs.logs.configureDirs({ cordoned: [], moveBytesPerSecond: 1000 })
    await dirs.move(0, '/b')
    await dirs.pass(10)
    expect([await dirs.move(0, '/b'), await dirs.futures()]).toEqual([ErrorCode.NONE, ['0 to /b']])
    expect([await dirs.move(0, '/c'), await dirs.futures()]).toEqual([ErrorCode.NONE, ['0 to /c']])
    expect((await dirs.directories())['/b']).toEqual([])
    // Cordon the log dir that is being emptied.
    dirs.logs.configureDirs({ cordoned: ['/a'], moveBytesPerSecond: 1000 })
    expect([await dirs.move(0, '/a'), await dirs.futures()]).toEqual([ErrorCode.NONE, []])
    dirs.logs.configureDirs(unlimited)
    await dirs.pass(50)
    expect([log.dir, await dirs.directories()]).toEqual(['/a', { '/a': ['orders-0'], '/b': [], '/c': [] }])
    await dirs.logs.close()
  })

  test('is rejected if the log dir is unknown, or if the "-future" suffix would make the directory name too long', async () => {
    const dirs = await Dirs.open()
    await dirs.log(0, 1)
    expect(await dirs.move(0, '/d')).toBe(ErrorCode.LOG_DIR_NOT_FOUND)
    const longest = 255 - '-0.-future'.length - 32
    const ask = (length: number) =>
      dirs.logs.moveReplica({ topic: 'x'.repeat(length), partition: PartitionIndex(0) }, '/b')
    expect(await ask(longest)).toBe(ErrorCode.REPLICA_NOT_AVAILABLE)
    expect(await ask(longest + 1)).toBe(ErrorCode.INVALID_TOPIC_EXCEPTION)
    await dirs.logs.close()
  })

  test('is remembered for a replica that does not exist yet', async () => {
    const dirs = await Dirs.open()
    await dirs.log(0, 1)
    expect(await dirs.move(1, '/c')).toBe(ErrorCode.REPLICA_NOT_AVAILABLE)
    expect((await dirs.log(1, 1)).dir).toBe('/c')
    expect(await dirs.move(1, '/c')).toBe(ErrorCode.NONE)
    await dirs.logs.delete(orders.topicId, PartitionIndex(1))
    expect((await dirs.log(1, 1)).dir).toBe('/b')
    await dirs.logs.close()
  })

  test('cordoned.log.dirs: a cordoned dir keeps its replicas but gets no new ones', async () => {
    const dirs = await Dirs.open()
    dirs.logs.configureDirs({ ...unlimited, cordoned: ['/a', '/b'] })
    expect(await Promise.all([0, 1].map(async (index) => (await dirs.log(index, 1)).dir))).toEqual(['/c', '/c'])
    expect(await dirs.move(0, '/a')).toBe(ErrorCode.INVALID_REPLICA_ASSIGNMENT)
    expect(dirs.logs.isCordoned).toBe(false)
    dirs.logs.configureDirs({ ...unlimited, cordoned: ['*'] })
    expect(dirs.logs.isCordoned).toBe(true)
    expect((await dirs.logs.describeDirs()).map(({ isCordoned }) => isCordoned)).toEqual([true, true, true])
    expect(await dirs.move(0, '/c')).toBe(ErrorCode.NONE)
    append(dirs.logs.get(orders.topicId, PartitionIndex(0))!, ['still served'])
    // The replica was assigned to this broker manually.
    expect((await dirs.log(2, 1)).dir).toBe('/a')
    await dirs.logs.close()
  })
})

describe('during a move', () => {
  /** Makes operations on matching paths fail. */
  function failing(disk: MemoryFileSystem) {
    let fails: { readonly code: string; readonly when: (operation: FileOperation) => boolean } | undefined
    disk.intercept((operation) => {
      if (fails?.when(operation) === true) throw Object.assign(new Error(fails.code), { code: fails.code })
    })
    return (code: string, when: (operation: FileOperation) => boolean) => {
      fails = { code, when }
    }
  }

  test('a failure of the destination disk does not affect the original log', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 50)
    failing(dirs.disk)('EIO', ({ kind, path }) => kind === 'sync' && path.startsWith('/b/orders'))
    expect(await dirs.move(0, '/b')).toBe(ErrorCode.NONE)
    await dirs.until(() => dirs.logs.offlineDirs.length > 0)
    await dirs.pass(20)
    append(log, ['still served'])
    await flushed(log)
    expect([log.dir, log.failure, await dirs.futures()]).toEqual(['/a', undefined, []])
    // The copy on the failed disk may reappear, so another move must not be started.
    expect(await dirs.move(0, '/c')).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    expect(await dirs.move(0, '/b')).toBe(ErrorCode.KAFKA_STORAGE_ERROR)
    await dirs.logs.close()
  })

  test('the copy survives if the source disk fails while the original log is being released', async () => {
    const dirs = await Dirs.open(undefined, { metadataDirectory: '/c' })
    const log = await dirs.log(0, 50)
    failing(dirs.disk)('EIO', ({ kind, path }) => kind === 'rename' && path.startsWith('/a/orders'))
    await dirs.move(0, '/b')
    await dirs.until(() => log.failure !== undefined)
    expect(log.failure).toBeInstanceOf(LogDirOfflineError)
    await dirs.pass(20)
    const fresh = await dirs.log(0, 0)
    expect([fresh.dir, (await valuesOf(fresh)).length]).toEqual(['/b', 50])
    await dirs.logs.close()
  })

  test('running out of space for the copy does not block other moves or the logs that are already on the destination disk', async () => {
    const dirs = await Dirs.open()
    const logs = [await dirs.log(0, 50), await dirs.log(1, 50), await dirs.log(2, 50)]
    const fail = failing(dirs.disk)
    fail('ENOSPC', ({ kind, path }) => kind === 'write' && path.includes('-future/'))
    expect(logs.map(({ dir }) => dir)).toEqual(['/a', '/b', '/c'])
    expect(await dirs.move(0, '/b')).toBe(ErrorCode.NONE)
    await dirs.pass(50)
    append(logs[1]!, ['more'])
    await flushed(logs[1]!)
    fail('ENOSPC', ({ kind, path }) => kind === 'write' && path.startsWith('/b/') && path.includes('-future/'))
    expect(await dirs.move(2, '/a')).toBe(ErrorCode.NONE)
    await dirs.until(() => logs[2]!.dir === '/a')
    expect([logs[0]!.dir, await dirs.futures()]).toEqual(['/a', ['0 to /b']])
    fail('', () => false)
    await dirs.until(() => logs[0]!.dir === '/b')
    expect(await valuesOf(logs[0]!)).toHaveLength(50)
    await dirs.logs.close()
  })

  test.each([
    { shape: 'one segment', segmentBytes: defaultTopicConfig['segment.bytes'] },
    { shape: 'many segments', segmentBytes: 1_000_000 }
  ])('a log with $shape is copied only up to the reserve, until there is more space', async ({ segmentBytes }) => {
    const reservedBytes = defaultBrokerConfig['log.dir.reserved.bytes']
    const disk = memoryFileSystem()
    let freeBytes = reservedBytes + 30_000_000
    disk.room = () => freeBytes
    const dirs = await Dirs.open(disk, { 'log.dir.reserved.bytes': reservedBytes })
    const log = await dirs.logs.open(partition(0), { ...config, 'segment.bytes': segmentBytes })
    for (let count = 0; count < 1000; count++) append(log, ['.'.repeat(20_000)])
    await flushed(log)
    freeBytes = reservedBytes + 10_000_000
    await dirs.pass(1000)
    // A segment is copied in writes of about 256 KiB.
    disk.intercept(({ kind, path }) => {
      if (kind === 'write' && /-future\/\d+\.log$/.test(path)) freeBytes -= 256 * 1024
    })
    expect(await dirs.move(0, '/b')).toBe(ErrorCode.NONE)
    await dirs.pass(3000)
    expect([log.dir, await dirs.futures()]).toEqual(['/a', ['0 to /b']])
    expect(freeBytes).toBeLessThan(reservedBytes)
    expect(freeBytes).toBeGreaterThan(reservedBytes - 1_000_000)
    freeBytes += 100_000_000
    await dirs.until(() => log.dir === '/b')
    expect(await valuesOf(log)).toHaveLength(1000)
    await dirs.logs.close()
  })

  test.each(['retention', 'a restart'])(
    'a paused move frees the space of copies that %s made obsolete',
    async (cause) => {
      const disk = memoryFileSystem()
      const settings = { 'log.dir.reserved.bytes': 1_000_000 }
      const logConfig = { ...config, 'segment.bytes': 10_000 }
      const copies = async (): Promise<string[]> => {
        const [future] = (await disk.list('/b')).filter((name) => name.endsWith('-future'))
        return (await disk.list(`/b/${future}`)).toSorted()
      }
      let dirs = await Dirs.open(disk, settings)
      let log = await dirs.logs.open(partition(0), logConfig)
      for (let count = 0; count < 200; count++) append(log, ['.'.repeat(9000)])
      await flushed(log)
      log.setHighWatermark(log.logEndOffset)
      disk.room = () => 1_020_000
      await dirs.pass(1000)
      disk.intercept(({ kind, path }) => {
        if (kind === 'write' && /-future\/0+2\.log$/.test(path)) disk.room = () => 900_000
      })
      await dirs.move(0, '/b')
      await dirs.pass(3000)
      expect(await copies()).toEqual(expect.arrayContaining(['00000000000000000000.log', '00000000000000000002.log']))
      disk.intercept(undefined)

      if (cause === 'retention') {
        await log.setLogStartOffset(Offset(100))
        await log.applyRetention()
      } else {
        await dirs.logs.close()
        dirs = await Dirs.open(disk, settings)
        log = await dirs.logs.open(partition(0), logConfig)
      }
      await dirs.pass(3000)
      expect(await copies()).toEqual(['partition.metadata'])
      disk.room = () => Infinity
      await dirs.until(() => log.dir === '/b')
      expect(await valuesOf(log)).toHaveLength(cause === 'retention' ? 100 : 200)
      await dirs.logs.close()
    }
  )

  test('logs can be moved off a full disk', async () => {
    const dirs = await Dirs.open()
    const log = await dirs.log(0, 50)
    failing(dirs.disk)('ENOSPC', ({ kind, path }) => kind === 'write' && path.startsWith('/a/'))
    append(log, ['waits for room'])
    await dirs.pass(50)
    expect(log.flushedOffset).toBe(50)
    expect(await dirs.move(0, '/b')).toBe(ErrorCode.NONE)
    await dirs.until(() => log.flushedOffset === 51)
    expect([log.dir, (await valuesOf(log)).at(-1)]).toEqual(['/b', '50:waits for room'])
    await dirs.logs.close()
  })
})
