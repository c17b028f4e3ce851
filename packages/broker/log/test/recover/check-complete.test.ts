import { describe, expect, test } from '@jest/globals'
import { PartitionIndex } from '@gregor/base'
import { BATCH, batchBytesOf } from '@gregor/protocol'
import { CorruptLogError, IncompleteLogError, type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { append, at, flushed, openLogs, orders, smallLog } from '../support/logs.ts'

const directory = '/data/orders-0'
const config = { ...smallLog, 'segment.bytes': 1200 }
const complete = { mustBeComplete: true }
const neighbor = { ...orders, partition: PartitionIndex(1) }
const RECORDS = 40

/** Returns the disk of a cleanly stopped log, and the paths of its segments. */
async function stoppedLog(): Promise<{ disk: MemoryFileSystem; segments: string[] }> {
  const disk = memoryFileSystem()
  const logs = await openLogs(disk)
  const log = await logs.open(orders, config)
  for (let index = 0; index < RECORDS; index++) append(log, [`value ${index}`])
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  await logs.open(neighbor, config)
  await logs.close()
  const names = (await disk.list(directory)).filter((name) => name.endsWith('.log'))
  return { disk, segments: names.map((name) => `${directory}/${name}`) }
}

const losses: Record<string, (disk: MemoryFileSystem, segments: string[]) => Promise<unknown>> = {
  'its directory was removed': (disk) => disk.removeDirectory(directory),
  'its directory and the checkpoints were removed': async (disk) => {
    await disk.removeDirectory(directory)
    for (const name of await disk.list('/data')) if (name.endsWith('-checkpoint')) await disk.remove(`/data/${name}`)
  },
  'all its segments were removed': (disk, segments) => Promise.all(segments.map((path) => disk.remove(path))),
  'its last segment was removed': (disk, segments) => disk.remove(segments.at(-1)!),
  'its last segment was removed together with its indexes': async (disk, segments) => {
    for (const suffix of ['.log', '.index', '.timeindex', '.snapshot']) {
      await disk.remove(segments.at(-1)!.replace('.log', suffix))
    }
  },
  'its last segment was emptied': (disk, segments) => disk.replaceFile(segments.at(-1)!, '')
}

describe.each(Object.entries(losses))('a cleanly stopped log, after %s,', (_, lose) => {
  test('is rejected at every start if it must be complete', async () => {
    const { disk, segments } = await stoppedLog()
    await lose(disk, segments)
    // A broker that cannot reach the controller stops without opening its logs.
    await (await openLogs(disk)).close()
    for (let start = 0; start < 2; start++) {
      const logs = await openLogs(disk)
      await expect(logs.open(orders, config, complete)).rejects.toThrow(IncompleteLogError)
      await logs.open(neighbor, config)
      await logs.close()
    }
  })

  test('counts as complete once the loss has been accepted, even after a crash', async () => {
    const { disk, segments } = await stoppedLog()
    await lose(disk, segments)
    const log = await (await openLogs(disk)).open(orders, config)
    append(log, ['new'])
    await flushed(log)
    expect(log.logEndOffset).toBeLessThan(RECORDS)
    const reopened = await (await openLogs(disk.crash())).open(orders, config, complete)
    expect(reopened.logEndOffset).toBe(log.logEndOffset)
  })
})

test.each(['with', 'without'])('a log %s snapshots is complete even if its offset index is wrong', async (kind) => {
  const { disk, segments } = await stoppedLog()
  const snapshots = (await disk.list(directory)).filter((name) => name.endsWith('.snapshot'))
  for (const name of kind === 'without' ? snapshots : []) await disk.remove(`${directory}/${name}`)
  const entryInsideFirstBatch = Uint8Array.of(0, 0, 0, 1, 0, 0, 0, 7)
  await disk.replaceFile(segments.at(-1)!.replace('.log', '.index'), entryInsideFirstBatch)
  expect(await (await openLogs(disk)).open(orders, config, complete)).toMatchObject({ logEndOffset: RECORDS })
})

test("a flipped bit in the last batch's offsets or length does not change the log end offset", async () => {
  const { disk, segments } = await stoppedLog()
  const intact = await disk.readFile(segments.at(-1)!)
  const lastBatch = intact.length - batchBytesOf(intact)
  for (let bit = 0; bit < BATCH.BASE_TIMESTAMP * 8; bit++) {
    const [copy, damaged] = [disk.kill(), Buffer.from(intact)]
    damaged[lastBatch + (bit >> 3)]! ^= 1 << (bit & 7)
    await copy.replaceFile(segments.at(-1)!, damaged)
    const { logEndOffset } = await (await openLogs(copy, { 'log.scrub.bytes.per.second': 0 })).open(orders, config)
    expect({ bit, logEndOffset }).toEqual({ bit, logEndOffset: RECORDS })
  }
})

test('a log is rejected at every start if its last segment was removed and the previous one is damaged', async () => {
  const { disk, segments } = await stoppedLog()
  await disk.remove(segments.at(-1)!)
  await disk.replaceFile(segments.at(-2)!, (await disk.readFile(segments.at(-2)!)).subarray(0, -10))
  for (let start = 0; start < 2; start++) {
    const logs = await openLogs(disk)
    await expect(logs.open(orders, config, complete)).rejects.toThrow(CorruptLogError)
    await logs.close()
  }
})

describe('a log without a directory', () => {
  const added = { ...orders, partition: PartitionIndex(2) }

  test('is created if the broker stopped before it could create the log', async () => {
    const logs = await openLogs((await stoppedLog()).disk)
    expect(await logs.open(added, config, complete)).toMatchObject({ logEndOffset: 0 })
  })

  test('is created if it would have been the first log of a new broker', async () => {
    const disk = memoryFileSystem()
    const logs = await openLogs(disk)
    logs.forgetMissingExcept(new Set())
    await new Promise(setImmediate)
    expect(await (await openLogs(disk.crash())).open(added, config, complete)).toMatchObject({ logEndOffset: 0 })
  })

  test('is rejected if it had a flushed record, even before the periodic checkpoint', async () => {
    const { disk } = await stoppedLog()
    const log = await (await openLogs(disk)).open(added, config)
    append(log, ['first'])
    await flushed(log)
    const crashed = disk.crash()
    await crashed.removeDirectory('/data/orders-2')
    await expect((await openLogs(crashed)).open(added, config, complete)).rejects.toThrow(IncompleteLogError)
  })

  test.each([true, false])('keeps its checkpoint entry only if it is still hosted (%s)', async (isHosted) => {
    const { disk } = await stoppedLog()
    await disk.removeDirectory(directory)
    const logs = await openLogs(disk)
    logs.forgetMissingExcept(new Set(isHosted ? ['orders-0'] : []))
    await logs.close()
    const checkpoint = await disk.readFile('/data/replication-offset-checkpoint')
    expect(checkpoint.includes(`orders 0 ${RECORDS}`)).toBe(isHosted)
  })
})

test('a failure at any step of a truncation below the high watermark does not look like lost files', async () => {
  const ends = new Set<number>()
  for (let steps = 0, isFinished = false; !isFinished && steps < 200; steps++) {
    const { disk } = await stoppedLog()
    const log = await (await openLogs(disk)).open(orders, config)
    let left = steps
    isFinished = await new Promise<boolean>((resolve) => {
      disk.intercept(() => (left-- > 0 ? undefined : new Promise(() => resolve(false))))
      void log.truncateTo(at(5)).then(() => resolve(true))
    })
    ends.add((await (await openLogs(disk.kill())).open(orders, config, complete)).logEndOffset)
  }
  expect([...ends]).toEqual(expect.arrayContaining([RECORDS, 5]))
})
