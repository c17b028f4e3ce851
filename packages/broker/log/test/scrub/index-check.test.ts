import { silentLogger, TimestampMs } from '@gregor/base'
import { ControlRecordType, createAbortedFilter, batchesOf, isControl } from '@gregor/protocol'
import { expect, test } from '@jest/globals'
import { ManualTime } from '../../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../../test/support/seeded-random.ts'
import { type LogConfig, type MemoryFileSystem, memoryFileSystem, type PartitionLog } from '../../src/index.ts'
import { formatManifest, type ListedSegment, parseManifest } from '../../src/manifest/manifest.ts'
import { CHECK_MS, compacted, end, maintain, put } from '../support/compacted-log.ts'
import { at, flushed, openLogs, orders } from '../support/logs.ts'
import { pass } from '../support/pass-time.ts'

const DIRECTORY = '/data/orders-0'
const START_MS = 1_700_000_000_000
const plain: LogConfig = { ...compacted, 'cleanup.policy': ['delete'], 'segment.bytes': 1000 }

async function open(disk: MemoryFileSystem, config = plain) {
  const [time, warnings] = [new ManualTime(), new Array<string>()]
  const logger = { ...silentLogger, child: () => logger, warn: (_: object, line: string) => void warnings.push(line) }
  const options = { time, logger, scrubDelayMs: 10 * CHECK_MS, 'log.cleaner.backoff.ms': CHECK_MS }
  const manager = await openLogs(disk, options)
  const scrub = async (): Promise<void> => {
    time.advance(10 * CHECK_MS)
    await pass(time, 2000)
  }
  return { time, warnings, manager, scrub, log: await manager.open(orders, config) }
}

/** Writes the overlapping transactions of three producers. Returns the offsets of the committed records. */
async function fill(log: PartitionLog, seed: number): Promise<number[]> {
  const random = seededRandom(seed)
  const committed: number[] = []
  const pending = [0, 1, 2].map(() => new Array<number>())
  const finish = (producerId: number): void => {
    const [offsets, commits] = [pending[producerId]!.splice(0), random.int(2) === 0]
    end(log, producerId, commits ? ControlRecordType.COMMIT : ControlRecordType.ABORT)
    if (commits) committed.push(...offsets)
  }
  for (let step = 0; step < 45; step++) {
    const producerId = random.int(3)
    if (random.int(3) === 0) finish(producerId)
    else {
      pending[producerId]!.push(log.logEndOffset)
      const batch = { producerId, producerEpoch: 0, baseSequence: step, transactional: true }
      put(log, [`k${random.int(6)}=value`], batch, START_MS + 2 * step + 2)
    }
  }
  for (const producerId of pending.keys()) finish(producerId)
  await flushed(log)
  log.setHighWatermark(log.logEndOffset)
  return committed.sort((left, right) => left - right)
}

async function stopped(): Promise<{ disk: MemoryFileSystem; committed: number[] }> {
  const disk = memoryFileSystem()
  const { log, manager } = await open(disk)
  const committed = await fill(log, 1)
  await manager.close()
  return { disk, committed }
}

/** Reads one batch at a time, so that each read has to find its aborted transactions. */
async function committedOf(log: PartitionLog): Promise<number[]> {
  const offsets: number[] = []
  for (let from = 0; from < log.logEndOffset; from++) {
    const read = await log.read(at(from), { maxBytes: 1, upTo: log.logEndOffset, minOneBatch: true, withAborted: true })
    const isAborted = createAbortedFilter(read.records, read.aborted!)
    for (const header of batchesOf(read.records))
      if (!isAborted(header) && !isControl(header.attributes)) offsets.push(header.baseOffset)
  }
  return offsets
}

const pathsOf = async (disk: MemoryFileSystem, suffix: string): Promise<string[]> =>
  (await disk.list(DIRECTORY)).filter((name) => name.endsWith(suffix)).map((name) => `${DIRECTORY}/${name}`)

async function flip(disk: MemoryFileSystem, path: string, position: number, bit: number): Promise<void> {
  const bytes = Buffer.from(await disk.readFile(path))
  bytes[position]! ^= bit
  await disk.replaceFile(path, bytes)
}

async function editManifest(
  disk: MemoryFileSystem,
  change: (one: ListedSegment) => Partial<ListedSegment>
): Promise<void> {
  const manifest = parseManifest((await disk.readFile(`${DIRECTORY}/manifest.tmp`)).toString())!
  const segments = manifest.segments.map((one) => ({ ...one, ...change(one) }))
  await disk.replaceFile(`${DIRECTORY}/manifest.tmp`, formatManifest({ ...manifest, segments }))
}

/** Leaves the manifest as the first start after an upgrade writes it. */
const forgetChecksums = (disk: MemoryFileSystem): Promise<void> =>
  editManifest(disk, ({ times, transactions }) => ({
    maxTimestampMs: undefined,
    times: { ...times, checksum: undefined },
    transactions: { ...transactions, checksum: undefined }
  }))

test.each(['stop', 'crash', 'upgrade'])(
  'a flipped bit in a transaction index never changes what is committed (%s)',
  async (how) => {
    const { disk: intact, committed } = await stopped()
    if (how === 'upgrade') {
      await forgetChecksums(intact)
      const { scrub, manager } = await open(intact)
      await scrub()
      await manager.close()
    }
    if (how === 'crash') await intact.remove('/data/.kafka_cleanshutdown')
    const paths = await pathsOf(intact, '.txnindex')
    for (const path of [paths[1]!, paths.at(-1)!]) {
      for (const position of [9, 17, 25, 33]) {
        const disk = intact.kill()
        const original = Buffer.from(await disk.readFile(path))
        await flip(disk, path, position, 1)
        const { log, scrub } = await open(disk)
        expect(await committedOf(log)).toEqual(committed)
        if (position !== 9) continue
        await scrub()
        expect(await disk.readFile(path)).toEqual(original)
      }
    }
  },
  60_000
)

test.each([
  ['many segments', 1000, 40],
  ['one segment', 1 << 20, 200],
  ['no manifest', 1 << 20, 4]
])('a flipped bit in a time index of a log with %s changes no lookup', async (_, segmentBytes, count) => {
  const config = { ...plain, 'segment.bytes': segmentBytes, 'index.interval.bytes': 4096 }
  const intact = memoryFileSystem()
  const { log, manager } = await open(intact, config)
  // The largest timestamp is not the last one, so that recovery cannot learn it from the newest batches.
  for (let index = 0; index < count; index++) put(log, ['k=value'], {}, START_MS + (index === 2 ? 3 : 0))
  await manager.close()
  const [path] = await pathsOf(intact, '.timeindex')
  for (const crashed of [false, true]) {
    const disk = intact.kill()
    if (crashed) await disk.remove('/data/.kafka_cleanshutdown')
    await flip(disk, path!, 7, 1)
    const { log } = await open(disk, config)
    expect((await log.offsetForTimestamp(TimestampMs(START_MS + 3), log.logEndOffset))?.offset).toBe(2)
  }
})

test('a round repairs a flipped bit in a transaction index that has no checksum yet', async () => {
  const { disk: intact, committed } = await stopped()
  const paths = await pathsOf(intact, '.txnindex')
  await forgetChecksums(intact)
  let wrongBefore = 0
  for (const path of [paths[1]!, paths.at(-1)!]) {
    // The low bytes of the producer id, the first offset, the marker's offset and the last stable offset.
    for (const position of [9, 17, 25, 33]) {
      for (const bit of [1, 8]) {
        const disk = intact.kill()
        await flip(disk, path, position, bit)
        const { log, scrub } = await open(disk)
        if ((await committedOf(log)).join() !== committed.join()) wrongBefore++
        await scrub()
        expect(await committedOf(log)).toEqual(committed)
        expect(await committedOf((await open(disk.crash())).log)).toEqual(committed)
      }
    }
  }
  expect(wrongBefore).toBeGreaterThan(2)
}, 60_000)

test('a transaction index that was removed before the log had a manifest is rebuilt', async () => {
  const { disk, committed } = await stopped()
  const [path] = await pathsOf(disk, '.txnindex')
  const original = await disk.readFile(path!)
  await disk.remove(path!)
  await editManifest(disk, () => ({ transactions: { count: 0, checksum: 0 } }))
  const { log, scrub } = await open(disk)
  expect(await committedOf(log)).not.toEqual(committed)
  await scrub()
  expect(await committedOf(log)).toEqual(committed)
  expect(await disk.readFile(path!)).toEqual(original)
})

test('a time index that understates the largest timestamp of its segment is rebuilt', async () => {
  const { disk } = await stopped()
  await forgetChecksums(disk)
  const [path] = await pathsOf(disk, '.timeindex')
  const bytes = Buffer.from(await disk.readFile(path!))
  const largestMs = bytes.readBigInt64BE(bytes.length - 12)
  const find = async (log: PartitionLog): Promise<number | undefined> =>
    (await log.offsetForTimestamp(TimestampMs(Number(largestMs)), log.logEndOffset))?.timestampMs
  bytes.writeBigInt64BE(largestMs - 1n, bytes.length - 12)
  await disk.replaceFile(path!, bytes)
  const { log, scrub } = await open(disk)
  expect(await find(log)).toBeGreaterThan(largestMs)
  await scrub()
  expect([await find(log), await find((await open(disk.crash())).log)]).toEqual([largestMs, largestMs].map(Number))
})

test.each([1, 2, 3, 4, 5, 6])('intact indexes are left alone after compaction or a trim (seed %i)', async (seed) => {
  const disk = memoryFileSystem()
  const config = { ...compacted, 'delete.retention.ms': 1, 'min.cleanable.dirty.ratio': 0 }
  const { log, time, scrub, warnings } = await open(disk, seed % 3 === 0 ? plain : config)
  for (let round = 0; round < 3; round++) {
    await fill(log, 10 * seed + round)
    await maintain(disk, time)
  }
  if (seed % 3 === 0) await log.setLogStartOffset(at(50))
  await log.applyRetention()
  await scrub()
  expect([warnings, log.failure]).toEqual([[], undefined])
})
