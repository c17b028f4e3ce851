import { describe, expect, test } from '@jest/globals'
import { type FileSystem, Offset, PartitionIndex } from '@gregor/base'
import { defaultTopicConfig } from '@gregor/config'
import { setBaseOffset, setLeaderEpoch } from '@gregor/protocol'
import { wrapFileSystem } from '../../src/files/wrap-files.ts'
import { WriteLoad } from '../../src/flush/write-load.ts'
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
  /** Writes 40 MB per second to a partition of its own. */
  const runLoad = async (seconds: number, role: Role): Promise<void> => {
    for (let count = 0; count < 40 * seconds; count++) {
      await write(busyLog, role)
      time.advance(25)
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
  test('bypasses the page cache from the sixth second of a high load until the load ends', async () => {
    const { time, openLog, write, runLoad } = await openBroker()
    const log = await openLog()
    await runLoad(4.5, 'leader')
    expect(await write(log, 'leader')).toBe('cached')
    await runLoad(0.5, 'leader')
    expect(await write(log, 'leader')).toBe('uncached')
    time.advance(1000)
    expect(await write(log, 'leader')).toBe('cached')
  })

  test('returns to the page cache as soon as its own files are read', async () => {
    const { openLog, write, runLoad } = await openBroker()
    const [log, other] = [await openLog(), await openLog()]
    await runLoad(5, 'leader')
    for (let count = 0; count < 2; count++) expect(await write(log, 'leader')).toBe('uncached')
    await readStart(log)
    expect([await write(log, 'leader'), await write(other, 'leader')]).toEqual(['cached', 'uncached'])
  })

  test("ignores the load of the broker's followers", async () => {
    const { openLog, write, runLoad } = await openBroker()
    await runLoad(6, 'follower')
    expect(await write(await openLog(), 'leader')).toBe('cached')
  })

  test.each<Partial<LogConfig>>([
    { 'cleanup.policy': ['compact'] },
    { 'remote.storage.enable': true },
    { 'flush.before.ack': false }
  ])('keeps using the page cache under a high load with %j', async (changes) => {
    const { openLog, write, runLoad } = await openBroker()
    await runLoad(5, 'leader')
    expect(await write(await openLog(), 'leader')).toBe('uncached')
    expect(await write(await openLog(changes), 'leader')).toBe('cached')
  })
})

test.each([
  [[16, 16, 16, 16, 16], true],
  [[28, 32, 27, 36, 31, 30], true],
  [[0, 1, 90, 90, 90, 90, 90, 90], true],
  [[15, 15, 15, 15, 15, 15, 15], false],
  [[900, 900, 900, 900], false],
  [[90, 90, 90, 0, 90, 90, 90], false],
  [[90, 90, 90, 90, 90, 90, 15], false],
  [[90, 90, 90, 90, 90, 90, 0], false]
])('a load of %j MiB in consecutive seconds is sustained: %s', (mebibytes, expected) => {
  const load = new WriteLoad()
  for (const [second, count] of mebibytes.entries()) if (count > 0) load.add(count * MEBIBYTE, second * 1000)
  expect(load.isSustained(mebibytes.length * 1000)).toBe(expected)
})
