import { describe, expect, test } from '@jest/globals'
import { type FileSystem, Offset, PartitionIndex } from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import { setBaseOffset, setLeaderEpoch } from '@gregor/protocol'
import { wrapFileSystem } from '../../src/files/wrap-files.ts'
import { BURST_SECONDS_MAX, BUSY_BYTES_PER_SECOND, WriteLoad } from '../../src/flush/write-load.ts'
import { type LogConfig, memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { batchOf, epoch, flushed, openLogs, orders, smallLog } from '../support/logs.ts'
import { ManualTime } from '../../../../../test/support/manual-time.ts'

const MEBIBYTE = 1024 * 1024
const config = { ...smallLog, ...defaultTopicConfig, 'retention.ms': -1 }
const batch = batchOf(['x'.repeat(1_000_000)], { key: Buffer.from('key') })

type Role = 'leader' | 'follower'

async function openBroker() {
  const memory = memoryFileSystem()
  let lastHint: string | undefined
  const open: FileSystem['open'] = async (path, mode) => {
    const file = await memory.open(path, mode)
    const write: typeof file.write = async (chunks, position, hint) => {
      if (path.endsWith('.log')) lastHint = hint
      // The load's records are never read, so they are discarded to save memory.
      if (!/orders-0\/\d+\.log$/.test(path)) await file.write(chunks, position)
    }
    return { ...file, write }
  }
  const time = new ManualTime()
  const disk = { ...wrapFileSystem(memory, (_, work) => work()), open }
  const manager = await openLogs(disk, { time, 'log.scrub.bytes.per.second': 0 })
  let partitions = 0
  const openLog = (changes: Partial<LogConfig> = {}): Promise<PartitionLog> =>
    manager.open({ ...orders, partition: PartitionIndex(partitions++) }, { ...config, ...changes })
  const busyLog = await openLog()
  const write = async (log: PartitionLog, role: Role): Promise<string> => {
    lastHint = 'not written'
    setBaseOffset(batch, 0, role === 'leader' ? 0 : log.logEndOffset)
    setLeaderEpoch(batch, 0, 0)
    const options = { leaderEpoch: epoch(0), origin: 'coordinator' } as const
    expect((role === 'leader' ? log.appendAsLeader(batch, options) : log.appendAsFollower(batch)).ok).toBe(true)
    await flushed(log)
    log.setHighWatermark(log.logEndOffset)
    return lastHint ?? 'cached'
  }
  /** Writes at twice the busy rate to a partition of its own, in steps of half a second. */
  const runLoad = async (seconds: number, role: Role): Promise<void> => {
    for (let step = 0; step < 2 * seconds; step++) {
      for (let bytes = 0; bytes < BUSY_BYTES_PER_SECOND; bytes += batch.length) await write(busyLog, role)
      time.advance(500)
    }
  }
  return { time, openLog, write, runLoad }
}

const readStart = (log: PartitionLog): Promise<unknown> =>
  log.read(Offset(0), { maxBytes: MEBIBYTE, upTo: log.logEndOffset, minOneBatch: true })

describe('a follower', () => {
  test('bypasses the page cache unless its files were read in the last minute or it has become the leader', async () => {
    const { time, openLog, write } = await openBroker()
    const log = await openLog()
    for (let count = 0; count < 2; count++) expect(await write(log, 'follower')).toBe('uncached')
    await readStart(log)
    expect(await write(log, 'follower')).toBe('cached')
    time.advance(61_000)
    expect(await write(log, 'follower')).toBe('uncached')
    expect(await write(log, 'leader')).toBe('cached')
  })
})

describe('a leader', () => {
  test('bypasses the page cache once a high load has outlasted a burst, and until the load ends', async () => {
    const { time, openLog, write, runLoad } = await openBroker()
    const log = await openLog()
    await runLoad(BURST_SECONDS_MAX - 0.5, 'leader')
    expect(await write(log, 'leader')).toBe('cached')
    await runLoad(0.5, 'leader')
    expect(await write(log, 'leader')).toBe('uncached')
    time.advance(1000)
    expect(await write(log, 'leader')).toBe('cached')
  })

  test('returns to the page cache as soon as its own files are read', async () => {
    const { openLog, write, runLoad } = await openBroker()
    const [log, other] = [await openLog(), await openLog()]
    await runLoad(BURST_SECONDS_MAX, 'leader')
    for (let count = 0; count < 2; count++) expect(await write(log, 'leader')).toBe('uncached')
    await readStart(log)
    expect([await write(log, 'leader'), await write(other, 'leader')]).toEqual(['cached', 'uncached'])
  })

  test("ignores the load of the broker's followers", async () => {
    const { openLog, write, runLoad } = await openBroker()
    await runLoad(BURST_SECONDS_MAX + 1, 'follower')
    expect(await write(await openLog(), 'leader')).toBe('cached')
  })

  test.each<Partial<LogConfig>>([
    { 'cleanup.policy': ['compact'] },
    { 'remote.storage.enable': true },
    { 'flush.before.ack': false }
  ])('keeps using the page cache under a high load with %j', async (changes) => {
    const { openLog, write, runLoad } = await openBroker()
    await runLoad(BURST_SECONDS_MAX, 'leader')
    expect(await write(await openLog(), 'leader')).toBe('uncached')
    expect(await write(await openLog(changes), 'leader')).toBe('cached')
  })
})

const busy = BUSY_BYTES_PER_SECOND
const steady = (bytes: number, seconds = BURST_SECONDS_MAX): number[] => Array.from({ length: seconds }, () => bytes)
const burst = steady(50 * busy, BURST_SECONDS_MAX - 1)

test.each([
  ['is just high and long enough', true, steady(busy)],
  ['varies at a high level', true, [...steady(2 * busy), 3 * busy, busy]],
  ['starts slowly', true, [0, 1, ...steady(5 * busy)]],
  ['is slightly too low', false, steady(busy - 1, 2 * BURST_SECONDS_MAX)],
  ['is a single burst', false, burst],
  ['pauses between two bursts', false, [...burst, 0, ...burst]],
  ['has dropped', false, [...steady(5 * busy), busy - 1]],
  ['has stopped', false, [...steady(5 * busy), 0]]
])('a load that %s is sustained: %s', (_, expected, bytesBySecond) => {
  const load = new WriteLoad()
  for (const [second, bytes] of bytesBySecond.entries()) if (bytes > 0) load.add(bytes, second * 1000)
  expect(load.isSustained(bytesBySecond.length * 1000)).toBe(expected)
})
