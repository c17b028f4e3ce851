// Tests the cost of compaction: memory for keys, number of passes, and bytes rewritten.
import { expect, test } from '@jest/globals'
import { memoryFileSystem, type MemoryFileSystem } from '../src/index.ts'
import { compacted, entriesOf, maintain, openCompacted, put, seal } from './support/compacted-log.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const KEY_BYTES = 16
const keys = Array.from({ length: 300 }, (_, index) => `key${index}`)

test('log.cleaner.dedupe.buffer.size: if the keys do not fit, the log is compacted in several consecutive passes', async () => {
  const disk = memoryFileSystem()
  const time = new ManualTime()
  const config = { ...compacted, 'segment.bytes': 2000 }
  const log = await openCompacted(disk, time, { config, 'log.cleaner.dedupe.buffer.size': 40 * KEY_BYTES })
  for (const value of [1, 2]) for (const key of keys) put(log, [`${key}=${value}`])
  await seal(log)
  await maintain(disk, time)
  const left = (await entriesOf(log)).map((entry) => entry.replace(/^\d+:/, ''))
  expect(left.filter((entry) => entry.startsWith('key'))).toEqual(keys.map((key) => `${key}=2`))
})

/** Collects the files that compaction writes after this call. */
function cleanedBy(disk: MemoryFileSystem): Set<string> {
  const files = new Set<string>()
  disk.intercept(({ kind, path }) => {
    if (kind === 'write' && path.endsWith('.cleaned')) files.add(path.replace(/^.*\/0*(?=\d)|\..*$/g, ''))
  })
  return files
}

test('a segment is read but not rewritten if there is nothing to remove from it', async () => {
  const disk = memoryFileSystem()
  const time = new ManualTime()
  const log = await openCompacted(disk, time, { config: { ...compacted, 'min.cleanable.dirty.ratio': 0 } })
  const value = 'x'.repeat(300)
  const files = cleanedBy(disk)
  // One record per segment.
  for (const key of keys.slice(0, 20)) put(log, [`${key}=${value}`])
  await seal(log)
  await maintain(disk, time)
  expect([...files]).toEqual([])
  put(log, [`key7=${value}`])
  put(log, [`key12=${value}`])
  await seal(log)
  await maintain(disk, time)
  expect([...files]).toEqual(['7', '12', '20'])
  const offsets = (await entriesOf(log)).filter((entry) => entry.includes(':key')).map(Number.parseFloat)
  expect(offsets).toEqual([...Array(20).keys()].filter((offset) => offset !== 7 && offset !== 12).concat(22, 23))
})

test('the batches that precede the first change in a segment are copied unchanged', async () => {
  const disk = memoryFileSystem()
  const time = new ManualTime()
  const log = await openCompacted(disk, time, { config: { ...compacted, 'segment.bytes': 2_000_000 } })
  const value = 'x'.repeat(100_000)
  for (const key of [...keys.slice(0, 17), 'twice', 'twice', ...keys.slice(17, 40)]) put(log, [`${key}=${value}`])
  await seal(log)
  await maintain(disk, time)
  const offsets = (await entriesOf(log)).map(Number.parseFloat)
  expect(offsets).toEqual([...Array(44).keys()].filter((offset) => offset !== 17))
})
