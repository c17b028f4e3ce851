import { beforeAll, describe, expect, test } from '@jest/globals'
import { defaultTopicConfig } from '@gregor/config'
import { batchBytesOf } from '@gregor/protocol'
import { CorruptLogError, IncompleteLogError, type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { offsetFileName } from '../../src/layout.ts'
import { append, at, flushed, openLogs, orders, smallLog, valuesOf } from '../support/logs.ts'

const directory = '/data/orders-0'
const pathOf = (offset: number, suffix: string): string => `${directory}/${offsetFileName(offset, suffix)}`
const config = { ...smallLog, ...defaultTopicConfig }
const complete = { mustBeComplete: true }
const BATCHES = 60
/** The log was also stopped at this offset, which left an older snapshot in the same segment. */
const EARLIER_STOP = 20

/** Starts the log, appends one batch per offset until it reaches `end`, and stops it cleanly. */
async function writeUpTo(disk: MemoryFileSystem, end: number, valueBytes: number): Promise<void> {
  const logs = await openLogs(disk)
  const log = await logs.open(orders, config)
  while (log.logEndOffset < end)
    append(log, ['v'.repeat(valueBytes)], { timestamp: 1_600_000_000_000 + log.logEndOffset })
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  await logs.close()
}

describe.each([200, 300_000])(
  'a cleanly stopped log with the default configs and batches of %i bytes',
  (valueBytes) => {
    const stopped = memoryFileSystem()
    let content: Buffer

    beforeAll(async () => {
      for (const end of [EARLIER_STOP, BATCHES]) await writeUpTo(stopped, end, valueBytes)
      content = await stopped.readFile(pathOf(0, '.log'))
    })

    async function shortenedTo(batches: number): Promise<MemoryFileSystem> {
      const disk = stopped.crash()
      await disk.replaceFile(pathOf(0, '.log'), content.subarray(0, Math.floor(batches * batchBytesOf(content))))
      return disk
    }

    test('keeps all its records if its newest snapshot was removed', async () => {
      const disk = stopped.crash()
      await disk.remove(pathOf(BATCHES, '.snapshot'))
      expect(await disk.stat(pathOf(EARLIER_STOP, '.snapshot'))).toBeDefined()
      const log = await (await openLogs(disk)).open(orders, config)
      expect(append(log, ['new'])).toBe(BATCHES)
    })

    test('opens despite a damaged end only if the scrubber is off and no other replica depends on it', async () => {
      const logs = await openLogs(await shortenedTo(BATCHES - 0.5), { 'log.scrub.bytes.per.second': 0 })
      await expect(logs.open(orders, config, complete)).rejects.toThrow(CorruptLogError)
      expect(await logs.open(orders, config)).toMatchObject({ logEndOffset: BATCHES })
    })

    describe.each([0, 1, EARLIER_STOP, EARLIER_STOP + 1, BATCHES - 1])('if only %i batches remain,', (batches) => {
      test('is rejected at every start, until the file is restored', async () => {
        const disk = await shortenedTo(batches)
        for (let start = 0; start < 2; start++) {
          const logs = await openLogs(disk)
          const opening = logs.open(orders, config, complete)
          await expect(opening).rejects.toThrow(IncompleteLogError)
          await expect(opening).rejects.toMatchObject({ logEndOffset: batches })
          await logs.close()
        }
        await disk.replaceFile(pathOf(0, '.log'), content)
        const log = await (await openLogs(disk)).open(orders, config, complete)
        expect(log.logEndOffset).toBe(BATCHES)
        expect(await log.maxTimestampOffset(log.logEndOffset)).toMatchObject({ offset: BATCHES - 1 })
      })

      test('continues with correct indexes once the loss has been accepted', async () => {
        const [disk, intact] = [await shortenedTo(batches), memoryFileSystem()]
        await writeUpTo(intact, batches, valueBytes)
        await writeUpTo(disk, batches, valueBytes)
        for (const one of [disk, intact]) await writeUpTo(one, BATCHES + 1, 1)
        const log = await (await openLogs(disk)).open(orders, config, complete)
        expect(await valuesOf(log, at(batches))).toHaveLength(BATCHES + 1 - batches)
        for (const path of [pathOf(0, '.index'), pathOf(0, '.timeindex')]) {
          expect(await disk.readFile(path)).toEqual(await intact.readFile(path))
        }
      })

      test('is rejected as damaged when part of the next batch remains too', async () => {
        const logs = await openLogs(await shortenedTo(batches + 0.5))
        await expect(logs.open(orders, config)).rejects.toThrow(CorruptLogError)
      })
    })
  }
)
