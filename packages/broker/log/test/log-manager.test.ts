import { describe, expect, test } from '@jest/globals'
import { PartitionIndex, silentLogger, TopicId } from '@gregor/base'
import { parseOffsetCheckpoint } from '../src/checkpoint.ts'
import { type LogIdentity, type MemoryFileSystem, memoryFileSystem } from '../src/index.ts'
import { append, at, flushed, openLogs, orders, readAll, smallLog, valuesOf } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const savedIn = async (disk: MemoryFileSystem, name: string) =>
  parseOffsetCheckpoint((await disk.readFile(`/data/${name}`)).toString())

describe('a log', () => {
  test('returns appended records in order, both from memory and, after a restart, from its files', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, smallLog)
    expect(append(log, ['a', 'b'])).toBe(0)
    expect(append(log, ['c'])).toBe(2)
    expect(log.logEndOffset).toBe(3)
    expect(log.flushedOffset).toBe(0)
    const fromMemory = await readAll(log)
    await flushed(log)
    log.setHighWatermark(at(2))
    await logs.close({ brokerEpoch: 12 })

    const again = await openLogs(disk)
    expect(again.cleanShutdown).toBe(true)
    expect(again.cleanShutdownEpoch).toBe(12)
    expect(again.found).toEqual([orders])
    const reopened = await again.open(orders, smallLog)
    expect(reopened).toMatchObject({ logEndOffset: 3, flushedOffset: 3, highWatermark: 2 })
    expect(await readAll(reopened)).toEqual(fromMemory)
    expect(append(reopened, ['d'])).toBe(3)
    expect(await valuesOf(reopened)).toEqual(['0:a', '1:b', '2:c', '3:d'])
    await again.close()
  })

  test('is recreated empty, with a logged error, if its directory was removed, and then survives a crash', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    append(await logs.open(orders, smallLog), ['a', 'b', 'c'])
    await logs.close({ brokerEpoch: 12 })
    await disk.removeDirectory('/data/orders-0')

    const errors: unknown[] = []
    const emptied = await openLogs(disk, { logger: { ...silentLogger, error: (fields) => errors.push(fields) } })
    const log = await emptied.open(orders, smallLog)
    expect(errors).toEqual([{ folder: '/data', partition: 'orders-0', endOffset: 3 }])
    append(log, ['d'])
    await flushed(log)

    const again = await openLogs(disk.crash())
    expect(await valuesOf(await again.open(orders, smallLog))).toEqual(['0:d'])
    await again.close()
  })

  test('keeps all flushed records after a power failure', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, smallLog)
    append(log, ['a'])
    await flushed(log)
    append(log, ['b'])

    const again = await openLogs(disk.crash())
    expect(again.cleanShutdown).toBe(false)
    const recovered = await again.open(orders, smallLog)
    expect(await valuesOf(recovered)).toEqual(['0:a'])
    await again.close()
  })
})

describe('the log manager', () => {
  test('leaves no timers behind after closing, even if work was pending', async () => {
    const time = new ManualTime()
    const logs = await openLogs(memoryFileSystem(), { time, 'log.journal.partitions.min': 1 })
    const inJournal = await logs.open(orders, smallLog)
    const compacted = await logs.open(partition(1), { ...smallLog, 'cleanup.policy': ['compact'] })
    const deleted = await logs.open(partition(2), smallLog)
    for (const log of [inJournal, compacted, deleted]) {
      append(log, ['a'], { key: Buffer.from('key') })
      await flushed(log)
    }
    await logs.delete(orders.topicId, PartitionIndex(2))
    expect(time.timerCount).toBeGreaterThan(0)
    append(inJournal, ['b'])
    await flushed(inJournal)
    await logs.close()
    await new Promise(setImmediate)
    expect(time.timerCount).toBe(0)
  })

  const partition = (index: number): LogIdentity => ({ ...orders, partition: PartitionIndex(index) })

  test('spreads new logs across its directories, and finds those logs again after a restart', async () => {
    const disk = memoryFileSystem()
    const directories = ['/a', '/b']
    const logs = await openLogs(disk, { directories })
    for (let index = 0; index < 4; index++) append(await logs.open(partition(index), smallLog), [`${index}`])
    await logs.close()
    expect((await disk.list('/a')).filter((name) => name.startsWith('orders'))).toEqual(['orders-0', 'orders-2'])
    const again = await openLogs(disk, { directories: directories.toReversed() })
    expect(again.found).toHaveLength(4)
    for (let index = 0; index < 4; index++) {
      expect(await valuesOf(await again.open(partition(index), smallLog))).toEqual([`0:${index}`])
    }
  })

  test('deletes hundreds of logs without scanning all logs on each deletion', async () => {
    const logs = await openLogs(memoryFileSystem())
    let looks = 0
    const counted = Array.from({ length: 300 }, (_, index) => ({
      topic: `orders-${index}`,
      partition: PartitionIndex(0),
      get topicId() {
        looks++
        return TopicId(Buffer.alloc(16, `${index}`.padStart(16)).toString('base64url'))
      }
    }))
    for (const identity of counted) await logs.open(identity, smallLog)
    const ids = counted.map(({ topicId }) => topicId)
    looks = 0
    await Promise.all(ids.map((topicId) => logs.delete(topicId, PartitionIndex(0))))
    expect(ids.filter((topicId) => logs.get(topicId, PartitionIndex(0)) !== undefined)).toEqual([])
    expect(looks).toBeLessThan(20 * ids.length)
  })

  test('creates no files for an empty log, and leaves nothing behind when that log is deleted', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    await new Promise(setImmediate)
    const operations: string[] = []
    disk.intercept(({ kind }) => {
      operations.push(kind)
      return undefined
    })
    await logs.open(orders, smallLog)
    expect(operations).toEqual(['folder'])
    await logs.delete(orders.topicId, orders.partition)
    expect(operations).toEqual(['folder', 'remove'])
    expect((await disk.list('/data')).filter((name) => name.startsWith('orders'))).toEqual([])
  })

  test('removes the directory of an empty, unused log, but never deletes a file', async () => {
    const disk = memoryFileSystem()
    for (const name of ['orders-0', 'orders-1', 'orders-2']) await disk.makeDirectory(`/data/${name}`)
    await disk.replaceFile('/data/orders-1/notes.txt', 'of an operator')
    const logs = await openLogs(disk)
    await logs.open(partition(2), smallLog)
    expect(logs.found).toEqual([])
    expect(logs.foundUnwritten).toEqual(['orders-0', 'orders-1', 'orders-2'])
    for (const name of logs.foundUnwritten) await logs.removeUnwritten(name)
    expect((await disk.list('/data')).filter((name) => name.startsWith('orders'))).toEqual(['orders-1', 'orders-2'])
  })

  test('opens a log only once, even if it is requested repeatedly', async () => {
    const logs = await openLogs(memoryFileSystem())
    expect(logs.get(orders.topicId, orders.partition)).toBeUndefined()
    const [one, two] = await Promise.all([logs.open(orders, smallLog), logs.open(orders, smallLog)])
    expect(one).toBe(two)
    expect(logs.get(orders.topicId, orders.partition)).toBe(one)
  })

  test('keeps no files open for an idle log', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, { time, fileIdleMs: 1000 })
    for (let index = 0; index < 5; index++) {
      const log = await logs.open(partition(index), smallLog)
      append(log, ['x'])
      await flushed(log)
    }
    expect(disk.openFiles).toBe(5)
    time.advance(2000)
    await new Promise(setImmediate)
    expect(disk.openFiles).toBe(0)
  })

  test('keeps a bounded number of files open', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk, { openFilesMax: 3 })
    for (let index = 0; index < 9; index++) {
      const log = await logs.open(partition(index), smallLog)
      append(log, ['x'])
      await flushed(log)
      await new Promise(setImmediate)
      expect(disk.openFiles).toBeLessThanOrEqual(3)
    }
    await logs.close()
    expect(disk.openFiles).toBe(0)
  })

  test('renames a deleted log immediately and removes its files after a delay', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, { time })
    const log = await logs.open(orders, smallLog)
    append(log, ['x'])
    await flushed(log)
    log.setHighWatermark(at(1))
    time.advance(60_000)
    await logs.delete(orders.topicId, orders.partition)
    expect(log.failure?.message).toMatch(/was deleted/)
    expect(logs.get(orders.topicId, orders.partition)).toBeUndefined()
    const deleted = (await disk.list('/data')).filter((name) => name.startsWith('orders-0'))
    expect(deleted).toEqual([expect.stringMatching(/^orders-0\.[\w-]{22}-delete$/)])
    expect((await disk.readFile('/data/recovery-point-offset-checkpoint')).toString()).toBe('0\n0\n')

    const fresh = await logs.open(orders, smallLog)
    expect(fresh).toMatchObject({ logEndOffset: 0, highWatermark: 0 })
    time.advance(60_000)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    expect((await disk.list('/data')).filter((name) => name.startsWith('orders'))).toEqual(['orders-0'])
  })

  test('deletes logs that were never opened, and cleans up after an earlier deletion', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    append(await logs.open(orders, smallLog), ['x'])
    await logs.close()
    await disk.rename('/data/orders-0', '/data/gone-0.abc-delete')
    await disk.makeDirectory('/data/orders-1')
    await disk.replaceFile('/data/orders-1/partition.metadata', `version: 0\ntopic_id: ${orders.topicId}`)
    const time = new ManualTime()
    const again = await openLogs(disk, { time })
    await again.delete(orders.topicId, PartitionIndex(1))
    time.advance(0)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    expect((await disk.list('/data')).filter((name) => name.includes('-'))).toEqual([
      'log-start-offset-checkpoint',
      'recovery-point-offset-checkpoint',
      'replication-offset-checkpoint'
    ])
  })

  test('sets aside the directory of an earlier topic that had the same name, and keeps its records', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    append(await logs.open(orders, smallLog), ['old'])
    await logs.close()
    const again = await openLogs(disk)
    const recreated = { ...orders, topicId: TopicId('AAAAAAAAAAAAAAAAAAAAAQ') }
    expect(await again.open(recreated, smallLog)).toMatchObject({ logEndOffset: 0 })
    const names = await disk.list('/data')
    const stray = names.find((name) => name.endsWith('-stray'))
    expect(await disk.list(`/data/${stray}`)).toContain('00000000000000000000.log')
    expect(names).toContain('orders-0')
  })

  test('does not mark a shutdown as clean if a log has not been checked since a crash', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    for (const index of [0, 1]) {
      const log = await logs.open(partition(index), smallLog)
      append(log, ['x'])
      await flushed(log)
    }
    const killed = disk.kill()
    const second = await openLogs(killed)
    await second.open(partition(0), smallLog)
    await second.close()
    const third = await openLogs(killed)
    expect(third.cleanShutdown).toBe(false)
    await third.open(partition(0), smallLog)
    await third.open(partition(1), smallLog)
    await third.close()
    expect((await openLogs(killed)).cleanShutdown).toBe(true)
  })

  test('replica.high.watermark.checkpoint.interval.ms: periodically writes changed high watermarks and recovery points', async () => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, {
      time,
      'replica.high.watermark.checkpoint.interval.ms': 10,
      'log.flush.offset.checkpoint.interval.ms': 100
    })
    const log = await logs.open(orders, smallLog)
    append(log, ['a', 'b'])
    await flushed(log)
    log.setHighWatermark(at(2))
    time.advance(10)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    time.advance(90)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    expect(await savedIn(disk, 'replication-offset-checkpoint')).toEqual(new Map([['orders-0', 2]]))
    expect(await savedIn(disk, 'recovery-point-offset-checkpoint')).toEqual(new Map([['orders-0', 2]]))
    const before = disk.operations
    time.advance(1000)
    for (let turn = 0; turn < 5; turn++) await new Promise(setImmediate)
    expect(disk.operations).toBe(before)
    expect(await (await openLogs(disk.crash())).open(orders, smallLog)).toMatchObject({ highWatermark: 2 })
  })

  test('rejects invalid topic names', async () => {
    const logs = await openLogs(memoryFileSystem())
    await expect(logs.open({ ...orders, topic: '../x' }, smallLog)).rejects.toThrow(/not a valid partition name/)
  })
})

test.each([
  ['has logs reports that epoch', '/data', 5],
  ['has no logs counts as an unclean shutdown', '/spare', -1]
])('a log dir with the marker of an earlier shutdown that %s', async (_, dir, expected) => {
  const [disk, options] = [memoryFileSystem(), { directories: ['/data', '/spare'] }]
  const first = await openLogs(disk, options)
  append(await first.open(orders, smallLog), ['a'])
  await first.close({ brokerEpoch: 5 })
  const marker = await disk.readFile(`${dir}/.kafka_cleanshutdown`)
  await (await openLogs(disk, options)).close({ brokerEpoch: 9 })
  await disk.replaceFile(`${dir}/.kafka_cleanshutdown`, marker)
  expect((await openLogs(disk, options)).cleanShutdownEpoch).toBe(expected)
})
