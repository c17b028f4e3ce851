import { expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { setBaseOffset, setLeaderEpoch } from '@gregor/protocol'
import { type MemoryFileSystem, memoryFileSystem } from '../../src/index.ts'
import { append, at, batchOf, flushed, openLogs, orders, smallLog } from '../support/logs.ts'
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

test.each(['rolls', 'closes'])(
  'a follower keeps its epochs if it is killed before it can save them while its log %s',
  async (event) => {
    const [disk, time] = [memoryFileSystem(), new ManualTime()]
    const logs = await openLogs(disk, { time })
    const log = await logs.open(orders, config)
    const replicate = (offset: number, leaderEpoch: number): void => {
      const batch = batchOf(['x'.repeat(1000)])
      setBaseOffset(batch, 0, offset)
      setLeaderEpoch(batch, 0, leaderEpoch)
      expect(log.appendAsFollower(batch).ok).toBe(true)
    }
    // The first roll saves epoch 0. The later epochs start in the second segment.
    const epochs = [...Array.from({ length: 11 }, () => 0), 1, 1, 1, 2, 2, 2, 2]
    for (const [offset, leaderEpoch] of epochs.entries()) {
      replicate(offset, leaderEpoch)
      await flushed(log)
    }
    time.advance(60_000)
    await new Promise(setImmediate)

    await new Promise<void>((onBlocked) => {
      disk.intercept(({ path }) =>
        path.endsWith('leader-epoch-checkpoint') ? new Promise(() => onBlocked()) : undefined
      )
      if (event === 'rolls') replicate(epochs.length, 2)
      else void logs.close()
    })
    await new Promise(setImmediate)

    const recovered = await (await openLogs(disk.kill())).open(orders, config)
    expect(epochs.map((_, offset) => recovered.epochForOffset(at(offset)))).toEqual(epochs)
  }
)
