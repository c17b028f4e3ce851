import { isControl, type KafkaRecord } from '@gregor/protocol'
import { BatchCursor, DamagedBatchError, type Log } from './batch-cursor.ts'
import { type KeyShare, UnmatchedKeys } from './unmatched-keys.ts'

export interface LogPair {
  readonly source: Log
  readonly mirror: Log
  readonly from: number
  readonly end: number
  readonly isCompacted: boolean
  /** If true, the mirror has its own retention, and may have deleted records that the source still has. */
  readonly keepsRecords: boolean
  /** The number of keys that may be held in memory. */
  readonly keysMax: number
}

export interface RecordDifference {
  readonly offset: number
  readonly what: string
}

/** Returns the first difference between the records of the two logs. Rejects with a KafkaError if one is unreadable. */
export async function compareLogs(pair: LogPair): Promise<RecordDifference | undefined> {
  let first: RecordDifference | undefined
  try {
    for (const shares: KeyShare[] = [{ modulus: 1, remainder: 0 }]; shares.length > 0;) {
      const keys = new UnmatchedKeys(shares.pop()!, pair.keysMax)
      const found = await new Pass(pair, keys).run()
      if (found !== undefined && found.offset < (first?.offset ?? Infinity)) first = found
      shares.push(...keys.postponed)
    }
  } catch (error) {
    if (!(error instanceof DamagedBatchError)) throw error
    return { offset: error.offset, what: `the ${error.side}'s batch is damaged` }
  }
  return first
}

/** Walks through both logs in the order of offsets. Batches are decoded only where their bytes differ. */
class Pass {
  readonly #pair: LogPair
  readonly #keys: UnmatchedKeys
  readonly #source: BatchCursor
  readonly #mirror: BatchCursor
  /** Retention has deleted the records below this offset. */
  #floor: number

  constructor(pair: LogPair, keys: UnmatchedKeys) {
    this.#pair = pair
    this.#keys = keys
    this.#source = new BatchCursor(pair.source, pair.from, pair.end)
    this.#mirror = new BatchCursor(pair.mirror, pair.from, pair.end)
    this.#floor = pair.from
  }

  async run(): Promise<RecordDifference | undefined> {
    const [source, mirror] = [this.#source, this.#mirror]
    for (;;) {
      if (source.needsFetch || mirror.needsFetch)
        await Promise.all([source.fetch(this.#floor), mirror.fetch(this.#floor)])
      const offset = Math.min(source.offset, mirror.offset)
      if (offset === Infinity) break
      if (source.hasSameBatchAs(mirror)) {
        const isDecoded = !this.#keys.isEmpty && source.isVisible
        this.#passSameBatch(isDecoded)
        if (isDecoded) await this.#pair.source.rest()
        continue
      }
      const current = [source, mirror].filter((cursor) => cursor.offset === offset)
      const closed = current.filter(({ record }) => record === undefined)
      if (closed.length > 0) await this.#pair.source.rest()
      const what = closed.length > 0 || offset < this.#floor ? undefined : this.#compareRecord(current)
      if (what !== undefined && offset >= (await this.#readFloor())) return { offset, what }
      for (const cursor of closed.length > 0 ? closed : current) cursor.nextRecord()
    }
    const logs = [this.#pair.source, this.#pair.mirror]
    const offset = await this.#keys.firstDifference(logs, () => this.#readFloor(), this.#pair.end)
    return offset === undefined ? undefined : { offset, what: "the latest value of this record's key differs" }
  }

  #passSameBatch(isDecoded: boolean): void {
    const source = this.#source
    this.#mirror.nextBatch()
    if (!isDecoded) return source.nextBatch()
    for (source.nextRecord(); source.record !== undefined; source.nextRecord()) this.#keys.replace(source.record)
  }

  /** Takes the cursors that have a record at the current offset. */
  #compareRecord([one, other]: readonly BatchCursor[]): string | undefined {
    const record = one!.record!
    if (other !== undefined) {
      if (!isSameOrigin(one!, other) || !isSameRecord(record, other.record!)) return 'the record differs'
      if (other.isVisible) this.#keys.replace(record)
      return undefined
    }
    const side = one === this.#source ? 'source' : 'mirror'
    if (!this.#pair.isCompacted) return `only the ${side} has the record`
    // Compaction removes markers and aborted records without a replacement.
    if (one!.isVisible) this.#keys.add(record, side)
    return undefined
  }

  async #readFloor(): Promise<number> {
    const { source, mirror, keepsRecords } = this.#pair
    this.#floor = Math.max(this.#floor, await source.startOffset(), keepsRecords ? await mirror.startOffset() : 0)
    return this.#floor
  }
}

const isSameOrigin = (one: BatchCursor, other: BatchCursor): boolean =>
  one.isVisible === other.isVisible &&
  one.batch!.producerId === other.batch!.producerId &&
  isControl(one.batch!.attributes) === isControl(other.batch!.attributes)

const isSame = (one: Uint8Array | null, other: Uint8Array | null): boolean =>
  one === null || other === null ? one === other : Buffer.compare(one, other) === 0

const isSameRecord = (one: KafkaRecord, other: KafkaRecord): boolean =>
  one.timestamp === other.timestamp &&
  isSame(one.key, other.key) &&
  isSame(one.value, other.value) &&
  one.headers.length === other.headers.length &&
  one.headers.every(({ key, value }, at) => key === other.headers[at]!.key && isSame(value, other.headers[at]!.value))
