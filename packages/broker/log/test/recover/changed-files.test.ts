import { describe, expect, test } from '@jest/globals'
import { TimestampMs } from '@gregor/base'
import { batchesOf, buildEndTransactionBatch, ControlRecordType } from '@gregor/protocol'
import { type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { append, at, epoch, flushed, openLogs, orders, smallLog } from '../support/logs.ts'

const directory = '/data/orders-0'
const config = { ...smallLog, 'segment.bytes': 3000 }
const complete = { mustBeComplete: true }
const START_MS = 1_600_000_000_000
const END = 100

/** Appends transactions of two records each, and aborts every other one. Each batch depends only on its offset. */
async function writeUpTo(log: PartitionLog, end: number, value = 'value'): Promise<void> {
  while (log.logEndOffset < end) {
    const offset = log.logEndOffset
    const [producerId, baseSequence, inEpoch] = [Math.floor(offset / 3), offset % 3, Math.floor(offset / 11)]
    const batch = { producerId, producerEpoch: 0, timestamp: START_MS + offset }
    const type = producerId % 2 === 0 ? ControlRecordType.ABORT : ControlRecordType.COMMIT
    if (baseSequence < 2) append(log, [value], { ...batch, baseSequence, inEpoch, transactional: true })
    else {
      const marker = buildEndTransactionBatch({ ...batch, type, coordinatorEpoch: 0 })
      expect(log.appendAsLeader(marker, { leaderEpoch: epoch(inEpoch), origin: 'coordinator' }).ok).toBe(true)
    }
  }
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
}

/** Returns everything that a client or a follower can learn about the log. */
async function observe(log: PartitionLog): Promise<unknown> {
  const upTo = log.logEndOffset
  log.setHighWatermark(upTo)
  const offsets = []
  for (let offset = 0; offset < upTo; offset++) {
    const { records, aborted } = await log.read(at(offset), { maxBytes: 1, upTo, minOneBatch: true, withAborted: true })
    const byTime = await log.offsetForTimestamp(TimestampMs(START_MS + offset), upTo)
    offsets.push(JSON.stringify([records.toString('hex'), aborted, byTime, log.epochForOffset(at(offset))]))
  }
  return { offsets, lastStableOffset: log.lastStableOffset, producers: log.activeProducers() }
}

/** Opens the log, runs `work`, and stops cleanly. */
async function withLog<Value>(
  disk: MemoryFileSystem,
  work: (log: PartitionLog) => Promise<Value>,
  options = {}
): Promise<Value> {
  const logs = await openLogs(disk)
  try {
    return await work(await logs.open(orders, config, options))
  } finally {
    await logs.close()
  }
}

/** Returns a disk with three segments. The last one has two snapshots after its start. */
async function stoppedLog(stop: string): Promise<MemoryFileSystem> {
  const disk = memoryFileSystem()
  for (const end of [END - 10, END]) await withLog(disk, (log) => writeUpTo(log, end))
  if (stop === 'a crash') await (await openLogs(disk)).open(orders, config)
  return disk.crash()
}

async function pathsOf(disk: MemoryFileSystem, suffix: string): Promise<string[]> {
  const paths = []
  for (const parent of ['/data', directory]) paths.push(...(await disk.list(parent)).map((name) => `${parent}/${name}`))
  return paths.filter((path) => path.endsWith(suffix))
}

const rewrite = (change: (content: Buffer) => Buffer) => async (disk: MemoryFileSystem, path: string) =>
  disk.replaceFile(path, change(await disk.readFile(path)))

const changes = {
  removed: (disk: MemoryFileSystem, path: string) => disk.remove(path),
  emptied: rewrite(() => Buffer.alloc(0)),
  'shortened by one byte': rewrite((content) => content.subarray(0, -1)),
  'shortened to 24 bytes': rewrite((content) => content.subarray(0, 24)),
  'filled with zeros': rewrite((content) => Buffer.alloc(content.length)),
  'padded with zeros': rewrite((content) => Buffer.concat([content, Buffer.alloc(408)]))
}

/** These changes leave files that look valid. They are listed in docs/internals/disks.md. */
const UNDETECTED = new Set(['.txnindex removed', '.timeindex shortened to 24 bytes'])

describe.each(['a clean shutdown', 'a crash'])('after %s,', (stop) => {
  describe.each(['.snapshot', '.index', '.timeindex', '.txnindex', '-checkpoint'])('if a *%s file', (suffix) => {
    const detected = Object.entries(changes).filter(([name]) => !UNDETECTED.has(`${suffix} ${name}`))

    test.each(detected)('was %s, the log behaves as before', async (_, change) => {
      const stopped = await stoppedLog(stop)
      const paths = await pathsOf(stopped, suffix)
      const run = async (disk: MemoryFileSystem): Promise<unknown[]> => [
        await withLog(disk, (log) => writeUpTo(log, END + 10).then(() => observe(log)), complete),
        await withLog(disk, observe, complete)
      ]
      const expected = await run(stopped.crash())
      expect(paths.length).toBeGreaterThan(1)
      for (const path of paths) {
        const disk = stopped.crash()
        await change(disk, path)
        expect({ path, observed: await run(disk) }).toEqual({ path, observed: expected })
      }
    })
  })
})

test('a log that lost its last batches continues like a log that never had them', async () => {
  const stopped = await stoppedLog('a clean shutdown')
  const path = (await pathsOf(stopped, '.log')).at(-1)!
  const content = await stopped.readFile(path)
  for (const { position, baseOffset } of batchesOf(content)) {
    const [disk, intact] = [stopped.crash(), memoryFileSystem()]
    await disk.replaceFile(path, content.subarray(0, position))
    await withLog(intact, (log) => writeUpTo(log, baseOffset))
    for (const one of [disk, intact]) await withLog(one, (log) => writeUpTo(log, END, 'another value'))
    expect(await withLog(disk, observe, complete)).toEqual(await withLog(intact, observe))
  }
})

test('rebuilt indexes are correct with any subset of the snapshots', async () => {
  const stopped = await stoppedLog('a clean shutdown')
  const snapshots = await pathsOf(stopped, '.snapshot')
  const expected = await withLog(stopped.crash(), observe)
  for (let subset = 0; subset < 2 ** snapshots.length; subset++) {
    for (const suffix of ['.timeindex', '00.timeindex', '40.timeindex']) {
      const disk = stopped.crash()
      const removed = [...snapshots.filter((_, index) => (subset >> index) & 1), ...(await pathsOf(disk, suffix))]
      for (const path of removed) await disk.remove(path)
      expect({ removed, observed: await withLog(disk, observe, complete) }).toEqual({ removed, observed: expected })
    }
  }
})
