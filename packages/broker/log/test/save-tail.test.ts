import type { FileSystem } from '@gregor/base'
import { batchesOf, recordsOf } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { seededRandom } from '../../../../test/support/seeded-random.ts'
import { type LogManager, type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { entriesOf, maintain, openCompacted, put, seal } from './support/compacted-log.ts'
import { append, at, flushed, openLogs, orders, runPendingWork, smallLog, valuesOf } from './support/logs.ts'

const config = { ...smallLog, 'segment.bytes': 1000 }
const valueAt = (offset: number): string => String(offset).padEnd(400, '.')
const range = (first: number, end: number): string[] =>
  Array.from({ length: end - first }, (_, index) => `${first + index}:${valueAt(first + index)}`)

/** Writes offsets 0 to 7, two per segment. */
async function filled(): Promise<{ disk: MemoryFileSystem; logs: LogManager; log: PartitionLog }> {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  const log = await logs.open(orders, config)
  for (let offset = 0; offset < 8; offset++) append(log, [valueAt(offset)])
  await flushed(log)
  return { disk, logs, log }
}

/** Reads the records of all directories other than the log's own. */
async function savedValues(disk: FileSystem): Promise<string[]> {
  const values: string[] = []
  for (const directory of (await disk.list('/data')).filter((name) => name.startsWith('orders-0.'))) {
    for (const name of (await disk.list(`/data/${directory}`)).filter((file) => file.endsWith('.log'))) {
      const bytes = await disk.readFile(`/data/${directory}/${name}`)
      for (const { position } of batchesOf(bytes))
        for (const { offset, value } of recordsOf(bytes, { at: position, decompressedBytesMax: 1 << 20 }))
          values.push(`${offset}:${value!.toString()}`)
    }
  }
  return values
}

test('a saved tail is reported after a restart, and until its files are removed', async () => {
  const { disk, log } = await filled()
  const { path, ...saved } = (await log.saveTail(at(3)))!
  expect(saved).toEqual({ firstOffset: 3, lastOffset: 7, isPartial: false })
  await log.truncateTo(at(3))
  expect(await log.saveTail(at(3))).toBeUndefined()
  const rebooted = disk.crash()
  const logs = await openLogs(rebooted)
  await runPendingWork()
  expect(await savedValues(rebooted)).toEqual(range(3, 8))
  expect(await logs.strayLogs()).toEqual([{ partition: 'orders-0', path, offsets: { first: 3, last: 7 } }])
  for (const name of await rebooted.list(path)) if (name.endsWith('.log')) await rebooted.remove(`${path}/${name}`)
  expect(await logs.strayLogs()).toEqual([])
})

test('after a power failure at any step, a second attempt leaves exactly one copy', async () => {
  let steps = 0
  for (let isFinished = false; !isFinished; steps++) {
    const { disk, log } = await filled()
    let left = steps
    const cut = new Promise<void>((resolve) =>
      disk.intercept(() => (left-- > 0 ? undefined : new Promise(() => resolve())))
    )
    isFinished = (await Promise.race([cut, log.saveTail(at(3))])) !== undefined
    const rebooted = disk.crash({ random: seededRandom(steps) })
    const again = await (await openLogs(rebooted)).open(orders, config)
    await runPendingWork(2)
    await again.saveTail(at(3))
    expect(await savedValues(rebooted)).toEqual(range(3, 8))
  }
  expect(steps).toBeGreaterThan(15)
})

test('a nearly full disk saves the newest segments first, and a full one leaves the log intact', async () => {
  const { disk, log } = await filled()
  disk.room = () => 100
  await expect(log.saveTail(at(3))).rejects.toThrow('has no room')
  disk.room = () => 2000
  disk.intercept(({ kind }) => {
    if (kind === 'write') throw Object.assign(new Error('no space left'), { code: 'ENOSPC' })
  })
  await expect(log.saveTail(at(3))).rejects.toThrow('no space left')
  expect([log.failure, await valuesOf(log), await savedValues(disk)]).toEqual([undefined, range(0, 8), []])
  disk.intercept(undefined)
  expect(await log.saveTail(at(3))).toMatchObject({ firstOffset: 4, lastOffset: 7, isPartial: true })
  await log.truncateTo(at(4))
  expect(await log.saveTail(at(3))).toMatchObject({ firstOffset: 3, lastOffset: 3, isPartial: false })
  expect(await savedValues(disk)).toEqual(range(3, 8))
})

test('a log that is set aside includes the records that were only in the journal', async () => {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk, { 'log.journal.partitions.min': 1 })
  const log = await logs.open(orders, smallLog)
  for (let offset = 0; offset < 3; offset++) {
    append(log, [valueAt(offset)])
    await flushed(log)
  }
  await logs.setAsideStray(orders.topicId, orders.partition)
  expect(await savedValues(disk.crash())).toEqual(range(0, 3))
})

test('a compaction pass that was interrupted counts as having used the later records', async () => {
  const [disk, time] = [memoryFileSystem(), new ManualTime()]
  const log = await openCompacted(disk, time)
  for (let round = 0; round < 15; round++) put(log, [`ada=${round}`])
  await seal(log)
  let swaps = 0
  disk.intercept(({ kind, path }) =>
    kind === 'rename' && path.endsWith('.cleaned') && ++swaps === 2 ? new Promise(() => {}) : undefined
  )
  await maintain(disk, time)
  const again = await openCompacted(disk.crash())
  expect([swaps, (await entriesOf(again)).includes('0:ada=0')]).toEqual([2, false])
  expect([log, again].map((one) => one.isCompactedPast(at(14)))).toEqual([true, true])
  expect(again.isCompactedPast(again.logEndOffset)).toBe(false)
  await again.resetTo(at(0))
  expect(again.isCompactedPast(at(0))).toBe(false)
})
