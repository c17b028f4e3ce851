import { type FetchedPartition, type FetchPosition, partitionText } from '@gregor/client'
import { type BatchHeader, type KafkaRecord, openBatch, ProtocolError } from '@gregor/protocol'
import { refusal, RestCode } from '../errors.ts'

/** Batches are decompressed on the broker's event loop, which this stops for a few hundredths of a second. */
export const DECOMPRESSED_BYTES_MAX = 16 << 20
/** A header takes two bytes in a batch, and a hundred as an object. */
export const HEADERS_MAX = 10_000

/** The position of a reader in one partition, with what was fetched from there on. Batches are opened one at a time. */
export class Cursor implements FetchPosition {
  readonly topic: string
  readonly partition: number
  readonly end: number
  /** Of the next record for the client. */
  offset: number
  /** When the records that it holds arrived, by the monotonic clock. */
  filledAtMs = 0
  /** When the storage errors at this offset began, by the monotonic clock. */
  unreadableSinceMs: number | undefined
  #fetched: Pick<FetchedPartition, 'records' | 'nextOffset'> | undefined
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

  fill(fetched: Pick<FetchedPartition, 'records' | 'nextOffset'>, nowMs: number): void {
    if (fetched.nextOffset > this.offset) this.#fetched = fetched
    this.filledAtMs = nowMs
  }

  forget(): void {
    this.#fetched = this.#open = undefined
    this.#nextBatch = 0
  }

  /** One bounded step through what was fetched. It gives no record where it passes an earlier one, or the end of a batch. */
  step(): KafkaRecord | undefined {
    const { records, nextOffset } = this.#fetched!
    const header = this.#open?.header ?? records.batches[this.#nextBatch++]
    // Markers and aborted transactions may follow the last record.
    if (header === undefined) return this.#stopAt(nextOffset)
    const record = this.#nextOf(records.bytes, header)
    if (record === undefined || record.offset < this.offset) return undefined
    if (record.offset >= this.end) return this.#stopAt(record.offset)
    this.offset = record.offset + 1
    return record
  }

  #stopAt(offset: number): undefined {
    this.offset = offset
    this.forget()
  }

  #nextOf(bytes: Buffer, header: BatchHeader): KafkaRecord | undefined {
    const bytesMax = Math.max(DECOMPRESSED_BYTES_MAX, header.sizeBytes)
    try {
      this.#open ??= { header, ...openBatch(bytes, header, { bytesMax, headersMax: HEADERS_MAX }) }
      const next = this.#open.records.next()
      if (next.done !== true) return next.value
      return (this.#open = undefined)
    } catch (error) {
      this.forget()
      if (!(error instanceof ProtocolError)) throw error
      throw refusal(
        RestCode.invalid,
        `The batch at offset ${header.baseOffset} of ${partitionText(this)} cannot be read over HTTP: ${error.message}. Use a Kafka client, or go on at offset ${header.lastOffset + 1}.`
      )
    }
  }
}
