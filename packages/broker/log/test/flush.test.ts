import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import {
  type FileOperation,
  type LogManagerOptions,
  LogUnusableError,
  memoryFileSystem,
  type PartitionLog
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

/** A disk that records the operations on segment files. A test can block these operations and release them later. */
function gatedDisk() {
  const done: string[] = []
  let gate = Promise.resolve()
  let open = (): void => {}
  const disk = memoryFileSystem({
    before: async ({ kind, path }: FileOperation) => {
      if (!path.endsWith('.log') || kind === 'open' || kind === 'read') return
      if (kind === 'sync') await gate
      done.push(kind)
    }
  })
  return {
    disk,
    done,
    shut: () => {
      gate = new Promise((resolve) => (open = resolve))
    },
    open: () => open()
  }
}

async function openLog(
  disk: ReturnType<typeof memoryFileSystem>,
  options: Partial<LogManagerOptions> = {}
): Promise<PartitionLog> {
  return (await openLogs(disk, options)).open(orders, smallLog)
}

describe('group commit', () => {
  test('writes and syncs all appends from one event-loop iteration as a single group', async () => {
    const { disk, done } = gatedDisk()
    const log = await openLog(disk)
    for (let index = 0; index < 10; index++) append(log, [`${index}`])
    expect(done).toEqual([])
    await flushed(log)
    expect(done).toEqual(['write', 'sync'])
  })

  test('defers appends that arrive during a sync to the next group', async () => {
    const { disk, done, shut, open } = gatedDisk()
    const log = await openLog(disk)
    const told: number[] = []
    log.onProgress(({ flushedOffset }) => told.push(flushedOffset))
    shut()
    append(log, ['a'])
    await runPendingWork(5)
    append(log, ['b'])
    append(log, ['c'])
    await runPendingWork(5)
    expect(log).toMatchObject({ logEndOffset: 3, flushedOffset: 0 })
    open()
    await flushed(log)
    expect(done).toEqual(['write', 'sync', 'write', 'sync'])
    expect(told).toEqual([1, 3])
  })

  test('does not wait for the sync if acknowledgements do not require it', async () => {
    const { disk, done, shut } = gatedDisk()
    const log = await (await openLogs(disk)).open(orders, { ...smallLog, 'flush.before.ack': false })
    shut()
    append(log, ['a'])
    await flushed(log)
    expect(done).toEqual(['write'])
  })

  test('waits for the sync if the topic config requires it, even for records that were appended before the config changed', async () => {
    const { disk, done } = gatedDisk()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, { ...smallLog, 'flush.before.ack': false })
    append(log, ['a'])
    await flushed(log)
    expect(done).toEqual(['write'])
    log.setConfig({ ...smallLog, 'flush.before.ack': true })
    await runPendingWork(5)
    expect(done).toEqual(['write', 'sync'])
  })

  test('makes a full segment durable before it writes to the next segment', async () => {
    const { disk, done } = gatedDisk()
    const logs = await openLogs(disk)
    const log = await logs.open(orders, { ...smallLog, 'segment.bytes': 200 })
    for (let index = 0; index < 3; index++) append(log, ['x'.repeat(100)])
    await flushed(log)
    expect(done).toEqual(['write', 'sync', 'write', 'sync', 'write', 'sync'])
  })

  test('writes the indexes of several full segments together, and only then writes the snapshots of those segments', async () => {
    const started: string[] = []
    const disk = memoryFileSystem({
      before: ({ kind, path }) => {
        const suffix = /\.(log|index|snapshot)$/.exec(path)?.[1]
        if (suffix !== undefined && (kind === 'sync' || kind === 'replace')) started.push(suffix)
      }
    })
    const log = await (await openLogs(disk)).open(orders, { ...smallLog, 'segment.bytes': 200 })
    for (let index = 0; index < 4; index++) append(log, ['x'.repeat(100)])
    await flushed(log)
    expect(started.join(' ')).toBe('log log log index index index snapshot snapshot snapshot log')
  })

  test('limits the number of concurrent flushes per log dir', async () => {
    const { disk, done, shut, open } = gatedDisk()
    const logs = await openLogs(disk, { flushConcurrencyMax: 2 })
    const opened = await Promise.all(
      [0, 1, 2, 3].map((partition) =>
        logs.open({ ...orders, partition: partition as typeof orders.partition }, smallLog)
      )
    )
    shut()
    for (const log of opened) append(log, ['x'])
    await runPendingWork(5)
    expect(done).toEqual(['write', 'write'])
    open()
    await Promise.all(opened.map(flushed))
    expect(done.filter((kind) => kind === 'sync')).toHaveLength(4)
  })
})

describe('a disk failure', () => {
  test('fails the log permanently if it happens during a sync', async () => {
    const [failing, code] = ['sync', 'EIO']
    let broken = false
    const disk = memoryFileSystem({
      before: ({ kind, path }) => {
        if (broken && kind === failing && path.endsWith('.log')) throw Object.assign(new Error(code), { code })
      }
    })
    const logs = await openLogs(disk)
    const log = await logs.open(orders, smallLog)
    append(log, ['a'])
    await flushed(log)
    let told = 0
    log.onProgress(() => told++)
    broken = true
    append(log, ['b'])
    await runPendingWork(5)
    expect(told).toBe(1)
    expect(log.failure).toBeInstanceOf(LogUnusableError)
    expect(log.flushedOffset).toBe(1)

    broken = false
    const refused = log.appendAsLeader(batchOf(['c']), { leaderEpoch: epoch(0), origin: 'client' })
    expect(refused).toMatchObject({ ok: false, error: { code: ErrorCode.KAFKA_STORAGE_ERROR } })
    await runPendingWork(5)
    expect(log.flushedOffset).toBe(1)
    expect(logs.unwrittenBytes).toBe(0)
    await logs.close()
    const again = await openLogs(disk)
    expect(again.cleanShutdown).toBe(false)
    expect((await valuesOf(await again.open(orders, smallLog)))[0]).toBe('0:a')
  })

  test('does not affect the other logs', async () => {
    const disk = memoryFileSystem({
      before: ({ kind, path }) => {
        if (kind === 'write' && path.startsWith('/data/orders-0/')) throw new Error('EIO')
      }
    })
    const logs = await openLogs(disk)
    const bad = await logs.open(orders, smallLog)
    const good = await logs.open({ ...orders, partition: 1 as typeof orders.partition }, smallLog)
    append(bad, ['a'])
    append(good, ['a'])
    await flushed(good)
    await runPendingWork(5)
    expect(bad.failure).toBeDefined()
    expect(good.failure).toBeUndefined()
    await expect(bad.truncateTo(at(0))).rejects.toThrow(LogUnusableError)
  })
})
