import { expect, jest, test } from '@jest/globals'
import type { FileSystem } from '@gregor/base'
import { defaultBrokerConfig, defaultTopicConfig } from '@gregor/config'
import { memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { append, flushed, openLogs, orders, runPendingWork, smallLog, valuesOf } from '../support/logs.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const PAGE_BYTES = 4096
const config = { ...smallLog, ...defaultTopicConfig }
const settingsFor = (fileBytes: number) => ({ 'log.journal.partitions.min': 1, 'log.journal.file.bytes': fileBytes })

async function appendDurably(log: PartitionLog, value: string): Promise<void> {
  append(log, [value])
  await flushed(log)
  await runPendingWork(10)
}

interface Overwrite {
  readonly isReused: boolean
  readonly end: number
}

/** Records where each write to a journal file ends, except for writes in the file's last page or beyond it. */
function recordOverwrites(disk: FileSystem): readonly Overwrite[] {
  const writes: Overwrite[] = []
  const open = disk.open.bind(disk)
  jest.spyOn(disk, 'open').mockImplementation(async (path, mode) => {
    const file = await open(path, mode)
    if (!path.endsWith('.journal')) return file
    const isReused = (await file.size()) > 0
    const write: typeof file.write = async (chunks, position) => {
      const end = chunks.reduce((sum, chunk) => sum + chunk.length, position)
      if (end + PAGE_BYTES <= (await file.size())) writes.push({ isReused, end })
      return file.write(chunks, position)
    }
    return { ...file, write }
  })
  return writes
}

test('writes to new and reused journal files end at a page boundary, so the kernel need not read the page', async () => {
  const fileBytes = defaultBrokerConfig['log.journal.file.bytes']
  const disk = memoryFileSystem()
  const writes = recordOverwrites(disk)
  const logs = await openLogs(disk, settingsFor(fileBytes))
  const log = await logs.open(orders, config)
  const random = seededRandom(1)
  for (let bytes = 0; bytes < 2.2 * fileBytes;) {
    const value = 'x'.repeat(1 + random.int(100_000))
    await appendDurably(log, value)
    bytes += value.length
  }
  await logs.close()
  expect(writes.filter(({ isReused }) => !isReused).length).toBeGreaterThan(100)
  expect(writes.filter(({ isReused }) => isReused).length).toBeGreaterThan(100)
  expect(writes.filter(({ end }) => end % PAGE_BYTES !== 0)).toEqual([])
})

test('a power cut during any padded write loses no acknowledged record', async () => {
  const settings = settingsFor(4 * PAGE_BYTES)
  const random = seededRandom(2)
  // These values fill several journal files, so the later cuts hit reused files.
  const values = Array.from({ length: 60 }, (_, index) => `${index} `.repeat(1 + random.int(1000)))
  for (let acknowledged = 1; acknowledged < values.length; acknowledged++) {
    const disk = memoryFileSystem()
    const log = await (await openLogs(disk, settings)).open(orders, config)
    for (const value of values.slice(0, acknowledged)) await appendDurably(log, value)
    const survivor = await new Promise<FileSystem>((resolve) => {
      disk.intercept(({ kind, path }) => {
        if (kind === 'sync' && path.endsWith('.journal')) resolve(disk.crash({ random, tear: 'sectors' }))
      })
      append(log, [values[acknowledged]!])
    })

    const recovered = await valuesOf(await (await openLogs(survivor, settings)).open(orders, config))
    expect(recovered.length).toBeGreaterThanOrEqual(acknowledged)
    expect(recovered).toEqual(values.slice(0, recovered.length).map((value, offset) => `${offset}:${value}`))
  }
})
