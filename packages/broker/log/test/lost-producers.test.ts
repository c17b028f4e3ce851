import { describe, expect, test } from '@jest/globals'
import { ErrorCode } from '@gregor/protocol'
import { type LogManager, type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { append, at, batchOf, epoch, flushed, openLogs, orders, smallLog } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'

const producer = { producerId: 7, producerEpoch: 0 }
const config = { ...smallLog, 'producer.id.expiration.ms': 5_000 }

interface Kept {
  readonly disk: MemoryFileSystem
  readonly time: ManualTime
  readonly logs: LogManager
  readonly log: PartitionLog
}

const reopened = async (disk: MemoryFileSystem): Promise<PartitionLog> => (await openLogs(disk)).open(orders, config)

/**
 * The ways in which a log can lose a producer's state. In each case, the producer has already written three records,
 * and it keeps producing after the loss.
 */
const losses: readonly [string, (kept: Kept) => Promise<PartitionLog>][] = [
  ['its topic was deleted and recreated', () => reopened(memoryFileSystem())],
  [
    'all its records were deleted before a restart',
    async ({ disk, logs, log }) => {
      await log.setLogStartOffset(log.logEndOffset)
      await logs.close()
      return reopened(disk)
    }
  ],
  [
    'all its records were deleted before a power cut',
    async ({ disk, log }) => {
      await log.setLogStartOffset(log.logEndOffset)
      return reopened(disk.crash())
    }
  ],
  [
    'a follower restarts at the log start of its leader',
    async ({ log }) => {
      await log.resetTo(at(50))
      return log
    }
  ],
  [
    'an unclean leader has none of its records',
    async ({ log }) => {
      await log.truncateTo(at(0))
      return log
    }
  ],
  [
    'producer.id.expiration.ms has passed',
    async ({ time, log }) => {
      for (let turn = 0; turn < 10 && log.activeProducers().length > 0; turn++) {
        time.advance(10_000)
        await new Promise(setImmediate)
      }
      expect(log.activeProducers()).toEqual([])
      return log
    }
  ]
]

describe('an idempotent producer can continue with its next sequence when', () => {
  test.each(losses)('%s', async (_, lose) => {
    const disk = memoryFileSystem()
    const time = new ManualTime()
    const logs = await openLogs(disk, { time, 'log.retention.check.interval.ms': 1_000 })
    const log = await logs.open(orders, config)
    for (let baseSequence = 0; baseSequence < 3; baseSequence++) append(log, ['x'], { ...producer, baseSequence })
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
    const left = await lose({ disk, time, logs, log })
    const next = append(left, ['x'], { ...producer, baseSequence: 3 })
    // From here on, sequences are checked as usual.
    expect(append(left, ['x'], { ...producer, baseSequence: 3 })).toBe(next)
    const gap = left.appendAsLeader(batchOf(['x'], { ...producer, baseSequence: 5 }), {
      leaderEpoch: epoch(0),
      origin: 'client'
    })
    expect(gap).toMatchObject({ ok: false, error: { code: ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER } })
    expect(append(left, ['x'], { ...producer, baseSequence: 4 })).toBe(next + 1)
  })
})
