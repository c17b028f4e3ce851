import { defaultTopicConfig } from '@gregor/config'
import { setLeaderEpoch } from '@gregor/protocol'
import { describe, expect, test } from '@jest/globals'
import type { FileOperation } from '../../src/files/wrap-files.ts'
import { EXTENDED_BYTES_MAX } from '../../src/flush/extend-flush.ts'
import { type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { at, batchOf, flushed, openLogs, orders, readAll, runPendingWork, smallLog } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const LARGE = 250_000
const defaults = { ...smallLog, ...defaultTopicConfig, 'retention.ms': -1 }

/** Opens a follower's log. During each write to a segment, it receives a batch with the next size in `arrivals`. */
async function openFollower(arrivals: number[], config = defaults) {
  const [disk, time] = [memoryFileSystem(), new ManualTime()]
  const log = await (await openLogs(disk, { time, 'log.journal.partitions.min': 1 })).open(orders, config)
  const batches: Buffer[] = []
  const append = (bytes: number): void => {
    const batch = batchOf([''.padEnd(bytes, `batch ${batches.length}; `)], { baseOffset: batches.length })
    setLeaderEpoch(batch, 0, 0)
    // The log rejects appends while its disk is full.
    if (log.appendAsFollower(batch).ok) batches.push(batch)
  }
  append(100)
  await flushed(log)
  /** Appends a large batch, and waits for the flushes that follow. */
  const run = async (before: (operation: FileOperation) => void | Promise<void>): Promise<void> => {
    disk.intercept((operation) => {
      if (operation.kind === 'write' && operation.path.endsWith('.log') && arrivals.length > 0)
        append(arrivals.shift()!)
      return before(operation)
    })
    append(LARGE)
    await runPendingWork()
  }
  /** Checks that recovery finds a prefix of the batches that includes all acknowledged ones. */
  const expectRecovery = async (crashed: MemoryFileSystem): Promise<void> => {
    const recovered = await (await openLogs(crashed)).open(orders, config)
    expect(recovered.logEndOffset).toBeGreaterThanOrEqual(log.flushedOffset)
    expect((await readAll(recovered)).equals(Buffer.concat(batches.slice(0, recovered.logEndOffset)))).toBe(true)
  }
  return { disk, time, log, batches, run, expectRecovery }
}

describe('a flush that bypasses the page cache', () => {
  const batchesMax = Math.floor(EXTENDED_BYTES_MAX / batchOf([''.padEnd(LARGE)]).length)

  test.each([
    ['ends with its own batch if no other arrives', [], [2]],
    ['includes the large batches that arrive during its writes', [LARGE, LARGE, LARGE], [5]],
    ['ends with the first small batch that arrives', [100, LARGE], [3, 4]],
    [
      'ends below its size limit even if batches keep arriving',
      Array.from({ length: batchesMax + 2 }, () => LARGE),
      [batchesMax + 1, batchesMax + 4]
    ],
    ['leaves a large backlog to the next flush', [EXTENDED_BYTES_MAX], [2, 3]]
  ])('%s', async (_, arrivals, expected) => {
    const { log, run } = await openFollower(arrivals)
    const offsetsAtSync: number[] = []
    await run(({ kind, path }) => {
      if (kind === 'sync' && path.endsWith('.log')) offsetsAtSync.push(log.flushedOffset)
    })
    expect([...offsetsAtSync, log.flushedOffset]).toEqual([1, ...expected])
  })

  test('keeps its batches readable while the file ends inside one of them', async () => {
    // All batches must fit into one flush.
    const bytes = Math.min(900_000, EXTENDED_BYTES_MAX / 4)
    const { log, batches, run } = await openFollower([bytes, bytes, LARGE])
    const results: boolean[] = []
    await run(async ({ kind }) => {
      if (kind !== 'write') return
      log.setHighWatermark(log.logEndOffset)
      results.push((await readAll(log, at(1))).equals(Buffer.concat(batches.slice(1))))
    })
    expect(results).toEqual([true, true, true, true, true])
  })

  describe.each([
    ['within one segment', defaults],
    ['while segments roll', { ...defaults, 'segment.bytes': 1 << 20 }]
  ])('%s', (_, config) => {
    const arrivals = [LARGE, 400_000, LARGE, 100, LARGE, 5000, 600_000, LARGE]

    async function countOperations(isCounted: (operation: FileOperation) => boolean): Promise<number> {
      let count = 0
      await (await openFollower([...arrivals], config)).run((operation) => void (count += Number(isCounted(operation))))
      expect(count).toBeGreaterThan(arrivals.length)
      return count
    }

    test('loses no acknowledged batch if the power fails before any operation', async () => {
      for (let cut = await countOperations(() => true); cut >= 0; cut--) {
        const { disk, run, expectRecovery } = await openFollower([...arrivals], config)
        let remaining = cut
        await run(() => (remaining-- > 0 ? undefined : new Promise(() => {})))
        await expectRecovery(disk.crash({ random: seededRandom(cut) }))
      }
    })

    test('stores all batches if any write or sync finds the disk full', async () => {
      const needsSpace = ({ kind, path }: FileOperation): boolean =>
        path.endsWith('.log') && (kind === 'write' || kind === 'sync')
      for (let failing = await countOperations(needsSpace); failing > 0; failing--) {
        const { disk, time, log, batches, run, expectRecovery } = await openFollower([...arrivals], config)
        let count = 0
        await run((operation) => {
          if (needsSpace(operation) && ++count === failing) throw Object.assign(new Error('full'), { code: 'ENOSPC' })
        })
        time.advance(1000)
        await runPendingWork()
        expect(log.flushedOffset).toBe(batches.length)
        await expectRecovery(disk.crash())
      }
    })
  })
})
