// Runs random operations on a compacted log and compares the result with a model. For each record, the model decides
// whether compaction may remove that record. The model knows nothing about segments.
import { expect, test } from '@jest/globals'
import { batchesOf, ControlRecordType, isControl, recordsOf } from '@gregor/protocol'
import { type LogConfig, memoryFileSystem, type MemoryFileSystem, type PartitionLog } from '../src/index.ts'
import { compacted, end, maintain, openCompacted, put } from './support/compacted-log.ts'
import { at, flushed, readAll } from './support/logs.ts'
import { ManualTime } from '../../../../test/support/manual-time.ts'
import { seededRandom } from '../../../../test/support/seeded-random.ts'

const SEEDS = Number(process.env['COMPACTION_SEEDS'] ?? 25)
const FIRST_SEED = Number(process.env['COMPACTION_FIRST_SEED'] ?? 1)
const HOUR_MS = 3_600_000
const PRODUCERS = [7, 8]

/** A wall clock that can jump. */
class JumpingTime extends ManualTime {
  skewMs = 0

  override wallMs(): number {
    return this.nowMs + this.skewMs
  }
}

interface Written {
  readonly key: string
  readonly value: string
  readonly timestamp: number
  readonly producer: number | undefined
  fate: 'open' | 'committed' | 'aborted'
}

class Life {
  readonly #random: ReturnType<typeof seededRandom>
  readonly #time = new JumpingTime()
  readonly #config: LogConfig
  readonly #written = new Map<number, Written>()
  /** For each tombstone, when the value that it deletes was last seen in the log. */
  readonly #deletedSeenMs = new Map<number, number>()
  readonly #sequences = new Map<number, number>()
  readonly #markers: { readonly producer: number; readonly offset: number }[] = []
  #latestMs = 0
  #disk: MemoryFileSystem = memoryFileSystem()
  #log!: PartitionLog

  constructor(seed: number) {
    this.#random = seededRandom(seed)
    const pick = (values: readonly number[]): number => values[this.#random.int(values.length)]!
    this.#config = {
      ...compacted,
      'min.compaction.lag.ms': pick([0, HOUR_MS, 5 * HOUR_MS]),
      'max.compaction.lag.ms': pick([Infinity, 6 * HOUR_MS]),
      'min.cleanable.dirty.ratio': pick([0, 0.3, 0.5]),
      'delete.retention.ms': pick([0, HOUR_MS, 10 * HOUR_MS])
    }
  }

  async run(steps: number): Promise<void> {
    await this.#open()
    for (let step = 0; step < steps; step++) {
      for (let batches = this.#random.int(8); batches > 0; batches--) this.#append()
      if (this.#random.int(3) === 0) this.#endTransaction()
      await flushed(this.#log)
      this.#log.setHighWatermark(this.#between(this.#log.highWatermark, this.#log.logEndOffset))
      this.#time.nowMs += this.#random.int(2 * HOUR_MS)
      if (this.#random.int(6) === 0) this.#time.skewMs += this.#random.int(6 * HOUR_MS) - 2 * HOUR_MS
      await this.#compact()
      if (this.#random.int(5) === 0) await this.#restart()
    }
    await this.#rewind()
  }

  /** Truncates the log in steps, so that each old snapshot is used again, before and after a restart. */
  async #rewind(): Promise<void> {
    while (this.#log.logEndOffset > 0) {
      await this.#log.truncateTo(at(Math.max(this.#log.logEndOffset - 1 - this.#random.int(20), 0)))
      await this.#checkOpenTransactions()
      await this.#restart()
    }
  }

  async #checkOpenTransactions(): Promise<void> {
    const firstUnmarked = new Map<number, number>()
    for (const { producerId, attributes, baseOffset } of batchesOf(await readAll(this.#log))) {
      if (isControl(attributes)) firstUnmarked.delete(producerId)
      else if (!firstUnmarked.has(producerId)) firstUnmarked.set(producerId, baseOffset)
    }
    const open = this.#log.activeProducers().filter((one) => one.currentTransactionStartOffset >= 0)
    for (const producerId of PRODUCERS) {
      const start = open.find((one) => one.producerId === producerId)?.currentTransactionStartOffset ?? Infinity
      const marker = this.#markers.findLast((one) => one.producer === producerId && one.offset < this.#log.logEndOffset)
      expect(start).toBeGreaterThan(marker?.offset ?? -1)
      expect(start).toBeLessThanOrEqual(firstUnmarked.get(producerId) ?? Infinity)
    }
  }

  async #open(): Promise<void> {
    // In many runs, only some of the keys fit in memory, so a pass stops before the end of the log.
    const compactionKeyBytesMax = 128 + this.#random.int(12 * 16)
    this.#log = await openCompacted(this.#disk, this.#time, {
      config: this.#config,
      'log.cleaner.dedupe.buffer.size': compactionKeyBytesMax
    })
  }

  async #restart(): Promise<void> {
    const producers = this.#log.activeProducers()
    this.#disk = this.#random.int(2) === 0 ? this.#disk.crash() : this.#disk.kill()
    await this.#open()
    expect(this.#log.activeProducers().sort(byProducer)).toEqual(producers.sort(byProducer))
  }

  #append(): void {
    const producer = [undefined, undefined, ...PRODUCERS][this.#random.int(4)]
    const entries = Array.from({ length: 1 + this.#random.int(3) }, () => {
      const value = this.#random.int(4) === 0 ? '' : 'x'.repeat(1 + this.#random.int(150))
      return { key: `k${this.#random.int(12)}`, value }
    })
    const timestamp = this.#time.wallMs()
    for (const [index, entry] of entries.entries()) {
      const fate = producer === undefined ? 'committed' : 'open'
      this.#written.set(this.#log.logEndOffset + index, { ...entry, timestamp, producer, fate })
    }
    const baseSequence = producer === undefined ? -1 : (this.#sequences.get(producer) ?? 0)
    if (producer !== undefined) this.#sequences.set(producer, baseSequence + entries.length)
    const batch =
      producer === undefined ? {} : { producerId: producer, producerEpoch: 0, baseSequence, transactional: true }
    const texts = entries.map(({ key, value }) => `${key}=${value}`)
    put(this.#log, texts, batch, timestamp)
  }

  #endTransaction(): void {
    const producer = PRODUCERS[this.#random.int(PRODUCERS.length)]!
    const aborts = this.#random.int(2) === 0
    this.#markers.push({ producer, offset: this.#log.logEndOffset })
    end(this.#log, producer, aborts ? ControlRecordType.ABORT : ControlRecordType.COMMIT)
    for (const record of this.#written.values()) {
      if (record.producer === producer && record.fate === 'open') record.fate = aborts ? 'aborted' : 'committed'
    }
  }

  async #compact(): Promise<void> {
    const before = await this.#offsets()
    const stableOffset = this.#log.lastStableOffset
    const minLagMs = this.#config['min.compaction.lag.ms']
    const deleteRetentionMs = this.#config['delete.retention.ms']
    this.#noteDeleted(before)
    await maintain(this.#disk, this.#time)
    this.#latestMs = Math.max(this.#latestMs, this.#time.wallMs())
    const after = new Set(await this.#offsets())
    for (const offset of before) {
      if (after.has(offset)) continue
      const { key, value, timestamp, fate } = this.#written.get(offset)!
      expect(offset).toBeLessThan(stableOffset)
      expect(timestamp).toBeLessThanOrEqual(this.#latestMs - minLagMs)
      if (fate === 'aborted' || this.#hasNewer(key, offset, stableOffset)) continue
      expect({ offset, key, value }).toEqual({ offset, key, value: '' })
      expect(this.#time.wallMs()).toBeGreaterThanOrEqual((this.#deletedSeenMs.get(offset) ?? 0) + deleteRetentionMs)
    }
  }

  #hasNewer(key: string, offset: number, before: number): boolean {
    for (const [other, { key: otherKey, fate }] of this.#written)
      if (other > offset && other < before && otherKey === key && fate === 'committed') return true
    return false
  }

  #noteDeleted(offsets: readonly number[]): void {
    const keys = new Set<string>()
    for (const offset of offsets) {
      const { key, value, fate } = this.#written.get(offset)!
      if (fate !== 'committed') continue
      if (value !== '') keys.add(key)
      else if (keys.has(key)) this.#deletedSeenMs.set(offset, this.#time.wallMs())
    }
  }

  /** Returns the offsets that a reader sees from the start of the log, and checks that each record is unchanged. */
  async #offsets(): Promise<number[]> {
    const offsets: number[] = []
    const bytes = await readAll(this.#log)
    for (const { position, attributes } of batchesOf(bytes)) {
      if (isControl(attributes)) continue
      for (const record of recordsOf(bytes, { at: position, decompressedBytesMax: 1 << 20 })) {
        const { offset, key, value, timestamp } = record
        const written = this.#written.get(offset)
        const text = `${String(key)}=${value?.toString() ?? ''} at ${timestamp}`
        if (text !== `${written?.key}=${written?.value} at ${written?.timestamp}` || offset <= (offsets.at(-1) ?? -1))
          throw new Error(`offset ${offset} has ${text}`)
        offsets.push(offset)
      }
    }
    return offsets
  }

  #between<Offset extends number>(least: Offset, most: Offset): Offset {
    return (least + this.#random.int(most - least + 1)) as Offset
  }
}

const byProducer = (left: { readonly producerId: number }, right: { readonly producerId: number }): number =>
  left.producerId - right.producerId

test('compaction never removes a record that is needed by a consumer reading from the start, and a later truncation reopens no completed transaction', async () => {
  for (let seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
    try {
      await new Life(seed).run(25)
    } catch (error) {
      throw new Error(`seed ${seed}: ${error instanceof Error ? error.stack : String(error)}`, { cause: error })
    }
  }
}, 240_000)
