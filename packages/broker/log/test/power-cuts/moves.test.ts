import { expect, test } from '@jest/globals'
import type { LogManager, LogManagerOptions, PartitionLog } from '../../src/index.ts'
import { append, at, flushed, openLogs, orders, smallLog, valuesOf } from '../support/logs.ts'
import { EXTREMES, fingerprint } from '../support/power-cuts.ts'
import { type DiskContent, DiskModel, diskOf, recordingDisk } from '../support/recording-disk.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'

const directories = ['/a', '/b']
const config = { ...smallLog, 'segment.bytes': 600, 'file.delete.delay.ms': 0 }

const turn = (): Promise<void> => new Promise(setImmediate)

/** The expected state if the power fails at or after a given operation. */
interface Moment {
  readonly after: number
  readonly acknowledged: number
  readonly startOffset: number
}

/** Moves a log to the other dir and back. Appends, deletions and truncations continue during the moves. */
async function recordMoves(options: Partial<LogManagerOptions>) {
  const time = new ManualTime()
  const disk = recordingDisk()
  const logs = await openLogs(disk, { directories, time, ...options })
  const log = await logs.open(orders, config)
  const values: string[] = []
  const moments: Moment[] = []
  const note = (): void => {
    moments.push({
      after: disk.operations.length,
      acknowledged: log.flushedOffset,
      startOffset: log.savedStartOffset
    })
  }
  log.onProgress(note)
  const write = (): void => {
    values.push(`${values.length}:${'x'.repeat(values.length % 90)}`)
    append(log, [values.at(-1)!.split(':')[1]!])
  }
  for (let count = 0; count < 25; count++) write()
  await flushed(log)
  for (const dir of ['/b', '/a']) {
    note()
    expect(await logs.moveReplica(orders, dir)).toBe(0)
    for (let count = 0; log.dir !== dir; count++) {
      expect(count).toBeLessThan(5000)
      if (count % 9 === 0) write()
      if (count === 40) void log.setLogStartOffset(at(dir === '/b' ? 3 : 6))
      time.advance(1)
      await turn()
    }
    write()
    await flushed(log)
  }
  expect(await valuesOf(log)).toEqual(values.slice(log.logStartOffset))
  return { operations: disk.operations, moments, values }
}

/**
 * Opens the log from the given disk contents and checks it. If `isWhole` is set, also checks that moves do not leave
 * any files behind. Finishes with a restart.
 */
async function check(
  content: DiskContent,
  {
    expected,
    values,
    isWhole
  }: { readonly expected: Moment; readonly values: readonly string[]; readonly isWhole: boolean }
): Promise<string> {
  const disk = diskOf(content)
  const time = new ManualTime()
  let logs: LogManager = await openLogs(disk, { directories, time })
  let log: PartitionLog = await logs.open(orders, config)
  const found = await valuesOf(log)
  expect(log.logStartOffset).toBeGreaterThanOrEqual(expected.startOffset)
  expect(log.logEndOffset).toBeGreaterThanOrEqual(expected.acknowledged)
  expect(found).toEqual(values.slice(log.logStartOffset, log.logEndOffset))
  append(log, ['one more'])
  if (!isWhole) {
    await logs.close()
    return log.dir
  }
  // An interrupted move resumes and leaves no files behind.
  const hasFuture = async (): Promise<boolean> =>
    (await Promise.all(directories.map((dir) => disk.list(dir)))).flat().some((name) => !/^orders-0$|^[^o]/.test(name))
  for (let count = 0; await hasFuture(); count++) {
    expect(count).toBeLessThan(2000)
    time.advance(1)
    await turn()
  }
  const { dir } = log
  await logs.close()
  logs = await openLogs(disk, { directories, time })
  expect(logs.cleanShutdown).toBe(true)
  log = await logs.open(orders, config)
  expect(log.dir).toBe(dir)
  expect(await valuesOf(log)).toEqual([...found, `${log.logEndOffset - 1}:one more`])
  await logs.close()
  return dir
}

test.each([
  ['with group commits', {}],
  ['with the journal', { 'log.journal.partitions.min': 1 }]
])(
  'nothing is lost if the power is cut at any point while logs move between dirs (%s)',
  async (_, options) => {
    const { operations, moments, values } = await recordMoves(options)
    const model = new DiskModel()
    const dirs = new Set<string>()
    const seen = new Set<string>()
    for (const [index, operation] of operations.entries()) {
      model.apply(operation)
      const moment = moments.findLast(({ after }) => after <= index + 1)
      if (moment === undefined) continue
      const random = seededRandom(index)
      for (const fate of [...EXTREMES, { bytes: random, names: random }]) {
        const content = model.survivors(fate)
        const key = `${moment.after}:${fingerprint(content)}`
        if (seen.has(key)) continue
        seen.add(key)
        try {
          dirs.add(await check(content, { expected: moment, values, isWhole: seen.size % 5 === 0 }))
        } catch (cause) {
          const fields = JSON.stringify({ index, operation, fate, moment })
          throw new Error(`after operation ${fields}: ${String(cause)}`, { cause })
        }
      }
    }
    expect(seen.size).toBeGreaterThan(200)
    expect([...dirs].sort()).toEqual(directories)
  },
  120_000
)
