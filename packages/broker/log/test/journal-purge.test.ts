import { expect, test } from '@jest/globals'
import { PartitionIndex } from '@gregor/base'
import { type LogManager, type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { CHECK_MS, compacted, entriesOf, maintain, put, seal } from './support/compacted-log.ts'
import { flushed, openLogs, orders, smallLog } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

async function filesWith(disk: MemoryFileSystem, text: string, directory = '/data'): Promise<string[]> {
  const found: string[] = []
  for (const name of await disk.list(directory)) {
    const path = `${directory}/${name}`
    if (name.startsWith('orders-')) found.push(...(await filesWith(disk, text, path)))
    else if ((await disk.readFile(path)).includes(text)) found.push(path)
  }
  return found
}

const erasures: Record<string, (log: PartitionLog, logs: LogManager) => Promise<unknown>> = {
  async compaction(log) {
    put(log, ['ada='])
    await seal(log)
  },
  async DeleteRecords(log) {
    await log.setLogStartOffset(log.logEndOffset)
    await log.applyRetention()
  },
  'the deletion of its topic': (_, logs) => logs.delete(orders.topicId, orders.partition)
}
const other = { ...orders, partition: PartitionIndex(1) }

test.each(Object.keys(erasures))(
  'a value erased by %s is purged from the journal, and other records survive the purge',
  async (how) => {
    const [disk, time] = [memoryFileSystem(), new ManualTime()]
    const logs = await openLogs(disk, { time, 'log.journal.partitions.min': 1, 'log.cleaner.backoff.ms': CHECK_MS })
    const [log, busy] = [await logs.open(orders, compacted), await logs.open(other, smallLog)]
    for (const entry of ['ada=first', 'ada=her address']) {
      put(log, [entry])
      await flushed(log)
    }
    expect(await filesWith(disk, 'her address')).toEqual([expect.stringMatching(/\.journal$/)])
    await erasures[how]!(log, logs)
    for (let second = 1; second <= 65; second++) {
      const maintained = maintain(disk, time)
      put(busy, [`k=${second}`])
      await Promise.all([maintained, flushed(busy)])
    }
    expect(await filesWith(disk, 'her address')).toEqual([])
    expect(await entriesOf(await (await openLogs(disk.crash())).open(other, smallLog))).toHaveLength(65)
  }
)
