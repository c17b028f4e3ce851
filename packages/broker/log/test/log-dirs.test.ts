import { describe, expect, test } from '@jest/globals'
import { type Logger, PartitionIndex, silentLogger, TopicId } from '@gregor/base'
import { ErrorCode } from '@gregor/protocol'
import { parseOffsetCheckpoint } from '../src/checkpoint.ts'
import {
  type FileOperation,
  DirectoryLockedError,
  LogDirOfflineError,
  type LogIdentity,
  type LogManager,
  type LogManagerOptions,
  type MemoryFileSystem,
  memoryFileSystem,
  noDirectoryLocks
} from '../src/index.ts'
import {
  append,
  at,
  batchOf,
  epoch,
  flushed,
  openLogs,
  orders,
  runPendingWork,
  smallLog,
  valuesOf
} from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const directories = ['/a', '/b', '/c']
const partition = (index: number): LogIdentity => ({ ...orders, partition: PartitionIndex(index) })

/** A disk on which one mount can fail. Operations on the failed mount are rejected and counted. */
function mounts(inner: MemoryFileSystem = memoryFileSystem()) {
  let failing: { readonly dir: string; readonly kinds: readonly string[]; readonly code: string } | undefined
  const changes: string[] = []
  inner.intercept(({ kind, path }: FileOperation) => {
    if (failing === undefined || !path.startsWith(failing.dir)) return
    if (kind !== 'look' && kind !== 'read') changes.push(`${kind} ${path}`)
    if (failing.kinds.includes(kind)) throw Object.assign(new Error(`${failing.code}: ${path}`), { code: failing.code })
  })
  return {
    disk: inner,
    /** The changes that were attempted after the mount failed. */
    changes,
    fail: (dir: string, kinds: readonly string[] = ['sync'], code = 'EIO') => {
      failing = { dir, kinds, code }
      changes.length = 0
    },
    repair: () => {
      failing = undefined
    }
  }
}

const everything = ['open', 'read', 'write', 'sync', 'truncate', 'replace', 'rename', 'remove', 'folder', 'look']

function recording(lines: string[]): Logger {
  const keep =
    (level: string) =>
    (fields: object, message: string): void =>
      void lines.push(`${level} ${message} ${JSON.stringify(fields)}`)
  return { ...silentLogger, warn: keep('warn'), error: keep('error'), child: () => recording(lines) }
}

/** A log manager with three dirs. Each dir holds one log with one record. Partition 0 is in /a, and so on. */
async function threeLogs(disk: MemoryFileSystem, options: Partial<LogManagerOptions> & { time?: ManualTime } = {}) {
  const logs = await openLogs(disk, { directories, ...options })
  for (const index of [0, 1, 2]) {
    const log = await logs.open(partition(index), smallLog)
    append(log, ['first'])
    await flushed(log)
  }
  return logs
}

const logOf = (logs: LogManager, index: number) => logs.get(orders.topicId, PartitionIndex(index))!

describe('a log dir that fails', () => {
  const kinds = [
    ['write', 'EIO'],
    ['sync', 'EIO'],
    ['write', 'EROFS'],
    ['sync', 'EUCLEAN'],
    ['open', 'ENODEV'],
    ['sync', 'ENXIO']
  ] as const

  test.each(kinds)(
    'takes all its logs offline after a failed %s (%s), while logs in other dirs keep working',
    async (kind, code) => {
      const { disk, fail, repair, changes } = mounts()
      const lines: string[] = []
      const time = new ManualTime()
      const logs = await threeLogs(disk, { time, logger: recording(lines), fileIdleMs: 10 })
      for (const index of [3, 4]) await logs.open(partition(index), smallLog)
      expect(await disk.list('/b')).toEqual(expect.arrayContaining(['orders-1', 'orders-4']))
      const inB = [logOf(logs, 1), logOf(logs, 4)]
      // Advance the time so that files have to be reopened.
      time.advance(100)
      await runPendingWork(10)
      let told = 0
      for (const log of inB) log.onProgress(() => told++)
      fail('/b', [kind], code)
      append(logOf(logs, 0), ['second'])
      append(inB[0]!, ['lost'])
      append(logOf(logs, 2), ['second'])
      await Promise.all([flushed(logOf(logs, 0)), flushed(logOf(logs, 2)), runPendingWork(10)])
      expect(told).toBe(2)
      for (const log of inB) {
        expect(log.failure).toBeInstanceOf(LogDirOfflineError)
        expect(log.failure?.message).toMatch(/^the log dir \/b is offline: /)
      }
      expect(inB[0]!.flushedOffset).toBe(1)
      expect(logs.offlineDirs).toEqual(['/b'])
      expect(lines.filter((line) => line.startsWith('error'))).toEqual([expect.stringContaining('"dir":"/b"')])

      // The disk works again, but the broker must not resume using it.
      repair()
      changes.length = 0
      fail('/b', [])
      const refused = inB[0]!.appendAsLeader(batchOf(['x']), { leaderEpoch: epoch(0), origin: 'client' })
      expect(refused).toMatchObject({ ok: false, error: { code: ErrorCode.KAFKA_STORAGE_ERROR } })
      time.advance(400_000)
      await runPendingWork(10)
      await logs.close({ brokerEpoch: 7 })
      expect(changes).toEqual([])
      expect(inB[0]!.flushedOffset).toBe(1)
      expect(logs.unwrittenBytes).toBe(0)
      expect(await disk.list('/a')).toContain('.kafka_cleanshutdown')
      expect(await disk.list('/b')).not.toContain('.kafka_cleanshutdown')
      const again = await openLogs(disk, { directories })
      expect(again.cleanShutdown).toBe(false)
      expect(await valuesOf(await again.open(partition(0), smallLog))).toEqual(['0:first', '1:second'])
      await again.close()
    }
  )

  test('goes offline after a failed checkpoint write, without affecting the checkpoints of other dirs', async () => {
    const { disk, fail } = mounts()
    const time = new ManualTime()
    const logs = await threeLogs(disk, { time, 'replica.high.watermark.checkpoint.interval.ms': 10 })
    for (const index of [0, 1, 2]) logOf(logs, index).setHighWatermark(at(1))
    fail('/b', ['replace'], 'EROFS')
    time.advance(10)
    await runPendingWork(10)
    expect(logs.offlineDirs).toEqual(['/b'])
    expect(logs.get(orders.topicId, PartitionIndex(1))).toBeUndefined()
    for (const [dir, index] of [
      ['/a', 0],
      ['/c', 2]
    ] as const) {
      const text = (await disk.readFile(`${dir}/replication-offset-checkpoint`)).toString()
      expect(parseOffsetCheckpoint(text)).toEqual(new Map([[`orders-${index}`, 1]]))
    }
    expect((await logs.describeDirs()).map(({ path, failure }) => [path, failure?.name])).toEqual([
      ['/a', undefined],
      ['/b', 'LogDirOfflineError'],
      ['/c', undefined]
    ])
  })

  test('a log dir is not treated as failed when it is only full, and its logs wait for space', async () => {
    const { disk, fail, repair } = mounts()
    const time = new ManualTime()
    const logs = await threeLogs(disk, { time })
    fail('/a', ['write'], 'ENOSPC')
    append(logOf(logs, 0), ['waits'])
    append(logOf(logs, 1), ['second'])
    await Promise.all([flushed(logOf(logs, 1)), runPendingWork(10)])
    expect(logOf(logs, 0)).toMatchObject({ failure: undefined, flushedOffset: 1 })
    expect(logs.offlineDirs).toEqual([])
    repair()
    time.advance(1000)
    await flushed(logOf(logs, 0))
    expect(await valuesOf(logOf(logs, 0))).toEqual(['0:first', '1:waits'])
  })

  test('does not report success for a sync that was in progress when the dir failed', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk, { directories: ['/a', '/b'], metadataDirectory: '/a' })
    await Promise.all([0, 1, 2, 3].map((index) => logs.open(partition(index), smallLog)))
    expect(await disk.list('/b')).toEqual(expect.arrayContaining(['orders-1', 'orders-3']))
    const [one, other] = [logOf(logs, 1), logOf(logs, 3)]
    let release = (): void => {}
    disk.intercept(async ({ kind, path }) => {
      if (kind !== 'sync' || !path.startsWith('/b')) return
      if (path.includes('orders-1/')) await new Promise<void>((resolve) => (release = resolve))
      else if (path.includes('orders-3/')) throw Object.assign(new Error('EIO'), { code: 'EIO' })
    })
    append(one, ['waits'])
    append(other, ['fails'])
    await runPendingWork(10)
    expect(one.failure).toBeInstanceOf(LogDirOfflineError)
    release()
    await runPendingWork(10)
    expect(one.flushedOffset).toBe(0)
    expect(logs.unwrittenBytes).toBe(0)
  })

  test('the process stops if the failed log dir holds the metadata log or is the last log dir', async () => {
    const { disk, fail } = mounts()
    const failures: string[] = []
    const onFailure = (error: Error): void => void failures.push(error.message)
    const logs = await threeLogs(disk, { metadataDirectory: '/c', onFailure })
    fail('/a')
    append(logOf(logs, 0), ['lost'])
    await runPendingWork(10)
    expect(failures).toEqual([])
    fail('/c')
    append(logOf(logs, 2), ['lost'])
    await runPendingWork(10)
    expect(failures).toEqual([expect.stringMatching(/^the log dir \/c is offline: .*; it contains the metadata log: /)])

    const only = mounts()
    const single = await openLogs(only.disk, { directories: ['/b'], metadataDirectory: '/elsewhere', onFailure })
    const log = await single.open(orders, smallLog)
    only.fail('/b')
    append(log, ['lost'])
    await runPendingWork(10)
    expect(failures[1]).toMatch(/no log dir is left/)
    expect(single.usable).toBe(false)
    await expect(single.open(partition(1), smallLog, { isNew: true })).rejects.toThrow(LogDirOfflineError)
  })
})

describe('startup with a missing log dir', () => {
  async function restarted(disk: MemoryFileSystem, options: Partial<LogManagerOptions> = {}) {
    const { fail, repair } = mounts(disk)
    fail('/b', everything)
    const lines: string[] = []
    const logs = await openLogs(disk, { directories, logger: recording(lines), ...options })
    return { logs, lines, fail, repair }
  }

  async function stopped(): Promise<MemoryFileSystem> {
    const disk = memoryFileSystem()
    await (await threeLogs(disk)).close()
    return disk
  }

  test('continues with the other dirs, and logs a warning', async () => {
    const { logs, lines } = await restarted(await stopped())
    expect(logs.offlineDirs).toEqual(['/b'])
    expect(lines).toEqual([
      expect.stringContaining('warn a log dir cannot be used and is skipped until the broker restarts')
    ])
    expect(logs.found.map(({ partition: index }) => index)).toEqual([0, 2])
    expect(logs.cleanShutdown).toBe(false)
    expect(await valuesOf(await logs.open(partition(0), smallLog))).toEqual(['0:first'])
  })

  test('a log that might be in the missing dir is recreated only if nothing relies on the old log', async () => {
    const { logs } = await restarted(await stopped())
    await expect(logs.open(partition(1), smallLog)).rejects.toThrow(
      'the log dir /b is offline: the log of orders-1 may be in it'
    )
    expect(await logs.open(partition(1), smallLog, { isNew: true })).toMatchObject({ logEndOffset: 0 })
    expect(await logs.open(partition(7), smallLog, { isNew: true })).toMatchObject({ logEndOffset: 0 })
  })

  test('fails if the dir held the metadata log, is locked by another process, or is on a full disk', async () => {
    const disk = await stopped()
    await expect(restarted(disk, { metadataDirectory: '/b' })).rejects.toThrow('the log dir /b is offline')
    const acquire = (directory: string) =>
      directory === '/c' ? Promise.reject(new DirectoryLockedError('taken')) : noDirectoryLocks.acquire(directory)
    await expect(openLogs(await stopped(), { directories, locks: { ...noDirectoryLocks, acquire } })).rejects.toThrow(
      'taken'
    )
    const full = mounts(await stopped())
    full.fail('/b', ['remove'], 'ENOSPC')
    await expect(openLogs(full.disk, { directories })).rejects.toThrow('ENOSPC')
  })

  test('after the dir returns, its old logs are not opened while another dir that may hold newer copies is missing', async () => {
    const disk = await stopped()
    const first = await restarted(disk, { metadataDirectory: '/c' })
    const fresh = await first.logs.open(partition(1), smallLog, { isNew: true })
    append(fresh, ['fresh'], { inEpoch: 3 })
    await flushed(fresh)
    expect(await disk.list('/a')).toContain('orders-1')
    await first.logs.close()
    mounts(disk).fail('/a', everything)
    const lacking = await openLogs(disk, { directories, metadataDirectory: '/c' })
    expect(await valuesOf(await lacking.open(partition(2), smallLog))).toEqual(['0:first'])
    await expect(lacking.open(partition(1), smallLog)).rejects.toThrow(
      'a newer copy of the log of orders-1 may be in it'
    )
    expect(await valuesOf(await lacking.open(partition(1), smallLog, { isNew: true }))).toEqual(['0:first'])
  })
})

describe('when a missing log dir comes back', () => {
  const topicOf = (name: string) => name.startsWith('orders-0')

  /**
   * Creates two copies of orders-0. The copy in /b holds the `old` values, each of which is given with its epoch. The
   * newer copy in /a holds different values.
   */
  async function twoCopies(
    old: readonly (readonly [value: string, epoch: number])[],
    fresh: readonly (readonly [value: string, epoch: number])[]
  ) {
    const disk = memoryFileSystem()
    const fill = async (logs: LogManager, values: typeof old): Promise<void> => {
      const log = await logs.open(orders, smallLog, { isNew: true })
      for (const [value, inEpoch] of values) append(log, [value], { inEpoch })
      await logs.close()
    }
    await fill(await openLogs(disk, { directories: ['/b'] }), old)
    const { fail, repair } = mounts(disk)
    fail('/b', everything)
    await fill(await openLogs(disk, { directories: ['/a', '/b'] }), fresh)
    repair()
    const lines: string[] = []
    const logs = await openLogs(disk, { directories: ['/a', '/b'], logger: recording(lines) })
    expect(logs.found).toEqual([orders])
    const values = (await valuesOf(await logs.open(orders, smallLog))).map((value) => value.split(':')[1])
    await logs.close()
    const names = await Promise.all(['/a', '/b'].map((dir) => disk.list(dir)))
    return { values, lines, disk, places: names.map((inDir) => inDir.filter(topicOf)) }
  }

  const strayAndNone = [[expect.stringMatching(/^orders-0\..*-stray$/)], ['orders-0']]
  const noneAndStray = [['orders-0'], [expect.stringMatching(/^orders-0\..*-stray$/)]]

  test('the longer copy of a log is kept if both copies end in the same epoch', async () => {
    const { values, lines, places } = await twoCopies(
      [
        ['a', 1],
        ['b', 1],
        ['c', 1]
      ],
      [
        ['a', 1],
        ['b', 1]
      ]
    )
    expect(values).toEqual(['a', 'b', 'c'])
    expect(places).toEqual(strayAndNone)
    expect(lines).toEqual([expect.stringMatching(/^warn two log dirs have a copy of this log.*"kept":"\/b"/)])
  })

  test('the old copy is set aside if the new copy has a later leader epoch', async () => {
    const { values, places } = await twoCopies(
      [
        ['a', 1],
        ['b', 1],
        ['c', 1]
      ],
      [
        ['a', 1],
        ['x', 4]
      ]
    )
    expect(values).toEqual(['a', 'x'])
    expect(places).toEqual(noneAndStray)
  })

  test('the old copy is kept if the new copy is only a prefix of it', async () => {
    const { values } = await twoCopies(
      [
        ['a', 1],
        ['b', 2]
      ],
      [['a', 1]]
    )
    expect(values).toEqual(['a', 'b'])
  })

  test('the old copy is set aside if the two copies diverge, even if the old copy has the later leader epoch', async () => {
    const { values } = await twoCopies(
      [
        ['a', 1],
        ['nobody heard of it', 2]
      ],
      [
        ['a', 1],
        ['acknowledged', 1]
      ]
    )
    expect(values).toEqual(['a', 'acknowledged'])
  })

  test('the dir is trusted again once no log has two copies', async () => {
    const { disk } = await twoCopies([['a', 1]], [['b', 3]])
    // The history file does not list log dirs that contain no logs.
    expect((await disk.readFile('/a/log-dirs-history')).toString()).toBe('')
    const second = mounts(disk)
    second.fail('/nowhere', everything)
    const logs = await openLogs(disk, { directories: ['/a', '/nowhere', '/b'] })
    expect(logs.offlineDirs).toEqual(['/nowhere'])
    expect(await valuesOf(await logs.open(orders, smallLog))).toEqual(['0:b'])
  })

  test.each([
    ['an empty disk', []],
    // Another broker on this host started first.
    ['a disk that only another broker uses', ['/b/brokers/2']]
  ])(
    'if the dir is %s, no empty logs are created in place of logs that the cluster still relies on',
    async (_, found) => {
      const disk = memoryFileSystem()
      await (await threeLogs(disk)).close()
      await disk.removeDirectory('/b')
      for (const directory of found) await disk.makeDirectory(directory)
      const lines: string[] = []
      const logs = await openLogs(disk, { directories, logger: recording(lines) })
      expect(lines).toEqual([
        expect.stringMatching(/^warn a previously used log dir is gone.*it was empty at this or an earlier startup/)
      ])
      await expect(logs.open(partition(1), smallLog)).rejects.toThrow(LogDirOfflineError)
      expect(await valuesOf(await logs.open(partition(2), smallLog))).toEqual(['0:first'])
      await logs.close()
      // The broker still remembers the loss after data has been written to the new disk.
      const again = await openLogs(disk, { directories })
      await expect(again.open(partition(1), smallLog)).rejects.toThrow('the log of orders-1 may be in it')
      expect(await again.open(partition(1), smallLog, { isNew: true })).toMatchObject({ logEndOffset: 0 })
      await again.close()
      expect(await (await openLogs(disk, { directories })).open(partition(1), smallLog)).toMatchObject({
        logEndOffset: 0
      })
    }
  )

  test('the dir is treated as possibly outdated if it was left out of log.dirs', async () => {
    const disk = memoryFileSystem()
    await (await threeLogs(disk)).close()
    const fewer = await openLogs(disk, { directories: ['/a', '/c'] })
    await expect(fewer.open(partition(1), smallLog)).rejects.toThrow('it is no longer in log.dirs')
    const fresh = await fewer.open(partition(1), smallLog, { isNew: true })
    append(fresh, ['a', 'b'], { inEpoch: 2 })
    await fewer.close()
    const logs = await openLogs(disk, { directories })
    expect(await valuesOf(await logs.open(partition(1), smallLog))).toEqual(['0:a', '1:b'])
    expect((await disk.list('/b')).some((name) => name.endsWith('-stray'))).toBe(true)
  })

  test('a log from an earlier topic with the same name is treated as a stray', async () => {
    const { disk } = await twoCopies([['a', 1]], [['b', 3]])
    const logs = await openLogs(disk, { directories: ['/a', '/b'] })
    const recreated = { ...orders, topicId: TopicId('AAAAAAAAAAAAAAAAAAAAAQ') }
    expect(await logs.open(recreated, smallLog)).toMatchObject({ logEndOffset: 0 })
  })
})

test('a log dir without any free space still reports the size of its disk', async () => {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  disk.room = () => 0
  disk.diskSize = async () => ({ totalBytes: 100, usedBytes: 95 })
  expect(await logs.describeDirs()).toMatchObject([{ freeBytes: 0, usedBytes: 95, totalBytes: 100 }])
})
