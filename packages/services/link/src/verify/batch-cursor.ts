import { KafkaError } from '@gregor/client'
import {
  BATCH,
  batchesOf,
  type BatchHeader,
  hasValidCrc,
  type KafkaRecord,
  openBatch,
  ProtocolError
} from '@gregor/protocol'

export type Side = 'source' | 'mirror'

export interface Chunk {
  readonly bytes: Buffer
  /** The batches that a consumer gets, which excludes markers and aborted transactions. */
  readonly batches: readonly BatchHeader[]
  /** Beyond the requested offset, even if there are no bytes because the records were deleted. */
  readonly nextOffset: number
}

/** A partition in one of the two clusters. All methods reject with a KafkaError if it cannot be read. */
export interface Log {
  readonly side: Side
  readonly unpackedBytesMax: number
  read(offset: number): Promise<Chunk>
  startOffset(): Promise<number>
  stableOffset(): Promise<number>
  /** Lets the broker do other work, if this reader has kept it busy for a while. */
  rest(): Promise<void> | undefined
}

export class DamagedBatchError extends KafkaError {
  readonly side: Side
  readonly offset: number

  constructor(side: Side, offset: number) {
    super(`the ${side} has a damaged batch at offset ${offset}`, { retriable: false })
    this.side = side
    this.offset = offset
  }
}

/** Each header takes about a hundred bytes as an object. */
const HEADERS_MAX = 100_000

/** Steps through a range of a log by batches, or by records once the current batch has been opened. */
export class BatchCursor {
  /** Undefined at the end of the range. */
  batch: BatchHeader | undefined
  /** Undefined until the batch is opened. */
  record: KafkaRecord | undefined
  readonly #log: Log
  readonly #end: number
  #fetchOffset: number
  #bytes: Buffer = Buffer.alloc(0)
  #visible = new Set<number>()
  #batches: Iterator<BatchHeader, undefined> | undefined
  #records: Iterator<KafkaRecord, undefined> | undefined

  constructor(log: Log, from: number, end: number) {
    this.#log = log
    this.#fetchOffset = from
    this.#end = end
  }

  get offset(): number {
    return this.record?.offset ?? this.batch?.baseOffset ?? Infinity
  }

  get isVisible(): boolean {
    return this.#visible.has(this.batch!.position)
  }

  get needsFetch(): boolean {
    return this.batch === undefined && this.#fetchOffset < this.#end
  }

  /** Records below `floor` are no longer of interest. */
  async fetch(floor = 0): Promise<void> {
    this.#fetchOffset = Math.max(this.#fetchOffset, floor)
    while (this.needsFetch) {
      const { bytes, batches, nextOffset } = await this.#log.read(this.#fetchOffset)
      this.#bytes = bytes
      this.#visible = new Set(batches.map(({ position }) => position))
      this.#batches = batchesOf(bytes)
      this.#fetchOffset = nextOffset
      this.nextBatch()
    }
  }

  /** Leaves out the leader epoch, which no consumer gets as part of a record. */
  hasSameBatchAs(other: BatchCursor): boolean {
    const [own, others] = [this.batch, other.batch]
    if (own === undefined || others === undefined || this.record !== undefined || other.record !== undefined)
      return false
    if (own.baseOffset !== others.baseOffset || this.isVisible !== other.isVisible) return false
    const rangeOf = ({ position, sizeBytes }: BatchHeader) => [position + BATCH.MAGIC, position + sizeBytes] as const
    return this.#bytes.compare(other.#bytes, ...rangeOf(others), ...rangeOf(own)) === 0
  }

  nextBatch(): void {
    const { value } = this.#batches!.next()
    this.batch = value !== undefined && value.baseOffset < this.#end ? value : undefined
    this.record = this.#records = undefined
  }

  /** Opens the batch if necessary. After the batch's last record, moves to the next batch without opening it. */
  nextRecord(): void {
    const batch = this.batch!
    const { side, unpackedBytesMax } = this.#log
    try {
      const bytesMax = Math.max(unpackedBytesMax, batch.sizeBytes)
      this.#records ??= openBatch(this.#bytes, batch, { bytesMax, headersMax: HEADERS_MAX }).records
      this.record = this.#records.next().value
    } catch (cause) {
      if (!(cause instanceof ProtocolError)) throw cause
      if (!hasValidCrc(this.#bytes, batch.position)) throw new DamagedBatchError(side, batch.baseOffset)
      throw new KafkaError(`the batch at offset ${batch.baseOffset} cannot be decoded: ${cause.message}`, { cause })
    }
    if (this.record === undefined || this.record.offset >= this.#end) this.nextBatch()
  }
}

/** Visits the records that a consumer gets from a range, until `visit` returns false. */
export async function scan(log: Log, from: number, end: number, visit: (record: KafkaRecord) => boolean) {
  for (const cursor = new BatchCursor(log, from, end); ;) {
    if (cursor.needsFetch) await cursor.fetch()
    if (cursor.batch === undefined) return
    if (cursor.record === undefined) await log.rest()
    else if (cursor.record.offset >= from && !visit(cursor.record)) return
    if (cursor.isVisible) cursor.nextRecord()
    else cursor.nextBatch()
  }
}
