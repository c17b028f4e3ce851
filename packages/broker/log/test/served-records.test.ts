// Compares the result of every read against the segment files, to verify that no cache returns records that have been
// removed.
import { expect, test } from '@jest/globals'
import { type Offset, TopicId } from '@gregor/base'
import { batchesOf, recordsOf } from '@gregor/protocol'
import { type LogConfig, type LogManager, memoryFileSystem, type PartitionLog } from '../src/index.ts'
import { CHECK_MS, compacted, entriesOf, maintain, put } from './support/compacted-log.ts'
import { at, flushed, openLogs, orders } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../test/support/seeded-random.ts'

const directories = ['/a', '/b']
const policies = [['compact'], ['delete'], ['compact', 'delete']] as const

function entriesIn(records: Buffer, from: number): string[] {
  return [...batchesOf(records)]
    .flatMap(({ position }) => [...recordsOf(records, { at: position, decompressedBytesMax: 1 << 20 })])
    .filter(({ offset }) => offset >= from)
    .map(({ offset, key, value }) => `${offset}:${String(key)}=${value?.toString() ?? ''}`)
}

/** A broker with two log dirs and one log. It uses the default cache and journal settings. */
class Replica {
  readonly time = new ManualTime()
  disk = memoryFileSystem()
  logs!: LogManager
  log!: PartitionLog

  async start(identity: typeof orders, config: LogConfig): Promise<this> {
    for (const directory of directories) {
      await this.disk.makeDirectory(directory)
      await this.disk.replaceFile(`${directory}/meta.properties`, 'version=1')
    }
    const settings = { 'log.cleaner.backoff.ms': CHECK_MS, 'log.journal.partitions.min': 1 }
    this.logs = await openLogs(this.disk, { directories, time: this.time, ...settings })
    this.log = await this.logs.open(identity, config)
    return this
  }

  /** Lets the cleaner, retention and moves finish their work. */
  async rest(): Promise<void> {
    await flushed(this.log)
    this.log.setHighWatermark(this.log.logEndOffset)
    await maintain(this.disk, this.time)
    await this.log.applyRetention()
  }

  async crash(): Promise<void> {
    const { identity, config } = this.log
    this.disk = this.disk.crash()
    await this.start(identity, config)
  }

  async entriesInFiles(): Promise<string[]> {
    const directory = `${this.log.dir}/orders-0`
    const names = (await this.disk.list(directory)).filter((name) => name.endsWith('.log'))
    const files = await Promise.all(names.map((name) => this.disk.readFile(`${directory}/${name}`)))
    return entriesIn(Buffer.concat(files), this.log.logStartOffset)
  }

  /** Reads the log starting at every possible offset, as consumers and followers do. */
  async expectServesItsFiles(): Promise<void> {
    const { log } = this
    await log.maxTimestampOffset(log.logEndOffset)
    const stored = await this.entriesInFiles()
    const options = { maxBytes: 300, upTo: log.logEndOffset, minOneBatch: true }
    const wrong: string[] = []
    for (let from = log.logStartOffset; from < log.logEndOffset; from++) {
      for (const read of [log.readCached(from, options), await log.read(from, options)]) {
        if (read === undefined) continue
        const expected = stored.filter((entry) => parseInt(entry) >= from && parseInt(entry) < read.nextOffset)
        const served = entriesIn(read.records, from)
        if (read.nextOffset <= from || served.join() !== expected.join())
          wrong.push(
            `${from} to ${read.nextOffset} of ${log.logEndOffset}: ${served.join()} instead of ${expected.join()}`
          )
      }
    }
    expect(wrong).toEqual([])
    if (log.logStartOffset > 0) expect(log.readCached(at(log.logStartOffset - 1), options)).toBeUndefined()
  }
}

/** Copies records to the follower in the same way that a leader's replication stream does. */
async function catchUp({ log: leader }: Replica, follower: Replica): Promise<void> {
  const { log } = follower
  if (log.logEndOffset < leader.logStartOffset) await log.resetTo(leader.logStartOffset)
  for (let refusals = 0; log.logEndOffset < leader.logEndOffset;) {
    const from = log.logEndOffset
    const read = await leader.read(from, {
      maxBytes: 500,
      upTo: leader.logEndOffset,
      minOneBatch: true,
      checkCrc: true
    })
    expect(read.nextOffset).toBeGreaterThan(from)
    const appended = log.appendAsFollower(Buffer.from(read.records), leader.mayHaveGaps ? from : undefined)
    if (appended.ok) continue
    if (++refusals > 1) throw new Error(appended.error.message)
    await follower.rest()
  }
  await log.setLogStartOffset(leader.logStartOffset)
}

// The last three seeds cover a gap at the end of a truncated segment, and gaps between the slabs of the tail cache.
test.each([1, 2, 3, 4, 5, 104, 125, 148])(
  'leader and follower serve exactly the records in their files, and the follower always catches up (seed %i)',
  async (seed) => {
    const random = seededRandom(seed)
    let config: LogConfig = { ...compacted, 'min.cleanable.dirty.ratio': 0.01, 'delete.retention.ms': 2 * CHECK_MS }
    let identity = orders
    let leader = await new Replica().start(identity, config)
    let follower = await new Replica().start(identity, config)
    const either = (): Replica => (random.int(2) === 0 ? leader : follower)
    const someOffset = ({ logStartOffset, logEndOffset }: PartitionLog): Offset =>
      at(logStartOffset + random.int(logEndOffset - logStartOffset + 1))
    let written = 0
    const write = (): void => {
      const entry = (): string => `k${random.int(5)}=${random.int(5) === 0 ? '' : `v${written++}`}`
      for (let batch = 0; batch < 8; batch++) put(leader.log, Array.from({ length: 1 + random.int(2) }, entry))
    }
    const steps: Record<string, () => Promise<unknown> | void> = {
      write,
      writeMore: write,
      copy: () => catchUp(leader, follower),
      configure() {
        const retentionBytes = random.int(3) === 0 ? 900 : -1
        config = { ...config, 'cleanup.policy': [...policies[random.int(3)]!], 'retention.bytes': retentionBytes }
        for (const { log } of [leader, follower]) log.setConfig(config)
      },
      deleteRecords: () => leader.log.setLogStartOffset(someOffset(leader.log)),
      truncateFollower: () => follower.log.truncateTo(someOffset(follower.log)),
      async replaceLastBatch() {
        await catchUp(leader, follower)
        const end = leader.log.logEndOffset
        put(leader.log, ['k0=uncommitted'])
        await leader.log.truncateTo(end)
        put(leader.log, ['k0=committed'])
      },
      async replaceFollower() {
        follower = await new Replica().start(identity, config)
        await catchUp(leader, follower)
      },
      async elect() {
        await catchUp(leader, follower)
        ;[leader, follower] = [follower, leader]
      },
      move() {
        const { logs, log } = either()
        return logs.moveReplica(identity, log.dir === '/a' ? '/b' : '/a')
      },
      crash: () => either().crash(),
      async recreate() {
        if (random.int(3) > 0) return
        for (const { logs } of [leader, follower]) await logs.delete(identity.topicId, identity.partition)
        identity = { ...identity, topicId: TopicId(`${String(random.int(1e9)).padEnd(21, 'x')}g`) }
        for (const replica of [leader, follower]) replica.log = await replica.logs.open(identity, config)
        put(leader.log, ['k0=first'])
        expect(await entriesOf(leader.log)).toEqual(['0:k0=first'])
      }
    }
    const names = Object.keys(steps)
    for (let step = 0; step < 40; step++) {
      await steps[step < 3 ? 'write' : names[random.int(names.length)]!]!()
      for (const replica of [leader, follower]) {
        await replica.rest()
        await replica.expectServesItsFiles()
      }
    }
    await catchUp(leader, follower)
    expect(follower.log.logEndOffset).toBe(leader.log.logEndOffset)
  }
)
