import { expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { append, at, flushed, openLogs, orders, smallLog } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const config = { ...smallLog, 'segment.bytes': 10_000 }
const options = { recoveryMarkBytes: 6000 }
const RECORDS = 40

const timestampOf = (offset: number): TimestampMs => TimestampMs(1_700_000_000_000 + offset * 1000)
const epochOf = (offset: number): number => Math.floor(offset / 7)

/** Saves a recovery point, appends several segments at once, and kills the process at the given file operation. */
async function killedInBurst(recoveryPoint: number, operation: number): Promise<MemoryFileSystem | undefined> {
  const [disk, time] = [memoryFileSystem(), new ManualTime()]
  const log = await (await openLogs(disk, { time, ...options })).open(orders, config)
  const write = (offset: number) =>
    append(log, ['x'.repeat(1000)], { timestamp: timestampOf(offset), inEpoch: epochOf(offset) })
  for (let offset = 0; offset < recoveryPoint; offset++) {
    write(offset)
    await flushed(log)
  }
  time.advance(60_000)
  await new Promise(setImmediate)
  expect(String(await disk.readFile('/data/recovery-point-offset-checkpoint'))).toContain(`orders 0 ${recoveryPoint}`)

  let killed: MemoryFileSystem | undefined
  let left = operation
  disk.intercept(() => {
    if (left-- === 0) killed = disk.kill()
    return killed === undefined ? undefined : new Promise(() => {})
  })
  for (let offset = recoveryPoint; offset < RECORDS; offset++) write(offset)
  const isOver = (): boolean => killed !== undefined || log.flushedOffset === RECORDS
  while (!isOver()) await new Promise(setImmediate)
  return killed
}

// A segment holds nine records.
test.each([8, 9, 10])(
  'timestamps and epochs survive if the process is killed while it flushes several closed segments (recovery point: %i)',
  async (recoveryPoint) => {
    let kills = 0
    for (let disk; (disk = await killedInBurst(recoveryPoint, kills)) !== undefined; kills++) {
      const log = await (await openLogs(disk, options)).open(orders, config)
      log.setHighWatermark(log.logEndOffset)
      for (let offset = 0; offset < log.logEndOffset; offset++) {
        const found = await log.offsetForTimestamp(timestampOf(offset), log.logEndOffset)
        expect([kills, found?.offset, log.epochForOffset(at(offset))]).toEqual([kills, offset, epochOf(offset)])
      }
    }
    expect(kills).toBeGreaterThan(30)
  }
)
