import { type BatchHeader, type KafkaRecord, openBatch, ProtocolError } from '@gregor/protocol'
import { KafkaError } from '../errors.ts'
import type { FetchedPartition } from '../fetch.ts'
import { type FetchPosition, partitionText, type TopicPartition } from '../partitions.ts'
import type { UnpackLimits } from '../share/acquired.ts'

interface Buffered extends Pick<FetchedPartition, 'records' | 'nextOffset' | 'highWatermark'> {
  /** The monotonic time at which the fetch started. */
  readonly startedAtMs: number
  /** Whether the response may have been too full to hold all of this partition's records. */
  readonly isCutShort: boolean
}

/** The result of one fetch for a partition. It may extend past the offset at which the consumer stops. */
export interface Fetched extends Buffered {
  readonly place: TopicPartition
}

export class UndecodableBatchError extends KafkaError {
  /** The offset after the batch. */
  readonly nextOffset: number

  constructor(place: TopicPartition, { baseOffset, lastOffset }: BatchHeader, cause: Error) {
    const message = `The batch at offset ${baseOffset} of ${partitionText(place)} cannot be decoded: ${cause.message}`
    super(message, { retriable: false, cause })
    this.nextOffset = lastOffset + 1
  }
}

/** Holds the position and the fetched records of one partition. Batches are decompressed one at a time. */
export class Cursor implements FetchPosition {
  readonly topic: string
  readonly partition: number
  readonly end: number
  offset: number
  isPaused = false
  /** Monotonic time at which the buffered records arrived. */
  filledAtMs = 0
  /** The monotonic time at which the current series of failures at this offset began. */
  failingSinceMs: number | undefined
  #fetched: Buffered | undefined
  #nextBatch = 0
  #open: (ReturnType<typeof openBatch> & { readonly header: BatchHeader }) | undefined

  constructor({ topic, partition, offset }: FetchPosition, end = Infinity) {
    this.end = end
    this.topic = topic
    this.partition = partition
    this.offset = offset
  }

  get position(): FetchPosition {
    return { topic: this.topic, partition: this.partition, offset: this.offset }
  }

  get isFilled(): boolean {
    return this.#fetched !== undefined
  }

  get heldBytes(): number {
    return (this.#fetched?.records.bytes.length ?? 0) + (this.#open?.bytes ?? 0)
  }

  store(fetched: Buffered, nowMs: number): void {
    this.#fetched = fetched
    this.filledAtMs = nowMs
  }

  clear(): void {
    this.#fetched = this.#open = undefined
    this.#nextBatch = 0
  }

  takeAll(): Fetched {
    const fetched = this.#fetched!
    this.#stopAt(fetched.nextOffset)
    return { ...fetched, place: { topic: this.topic, partition: this.partition } }
  }

  /** Decodes at most one record. Returns undefined if the record is before the cursor or the batch has ended. */
  step(limits: UnpackLimits): KafkaRecord | undefined {
    const { records, nextOffset } = this.#fetched!
    const header = this.#open?.header ?? records.batches[this.#nextBatch++]
    // Markers and aborted transactions may follow the last record.
    if (header === undefined) return this.#stopAt(nextOffset)
    const record = this.#nextOf(records.bytes, header, limits)
    if (record === undefined || record.offset < this.offset) return undefined
    if (record.offset >= this.end) return this.#stopAt(record.offset)
    this.offset = record.offset + 1
    return record
  }

  #stopAt(offset: number): undefined {
    this.offset = offset
    this.clear()
  }

  #nextOf(bytes: Buffer, header: BatchHeader, limits: UnpackLimits): KafkaRecord | undefined {
    const bytesMax = Math.max(limits.bytesMax, header.sizeBytes)
    try {
      this.#open ??= { header, ...openBatch(bytes, header, { ...limits, bytesMax }) }
      const next = this.#open.records.next()
      if (next.done !== true) return next.value
      return (this.#open = undefined)
    } catch (error) {
      this.clear()
      if (!(error instanceof ProtocolError)) throw error
      throw new UndecodableBatchError(this, header, error)
    }
  }
}
