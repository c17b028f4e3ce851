import { fetchAt, type FetchPosition, partitionText, retry, unlessCode } from '@gregor/client'
import { type BatchHeader, ErrorCode, isTransactional, type KafkaRecord } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { findPartitions } from './queue.ts'
import { readRecords, RecordTooLargeError } from './read-records.ts'

/** Read ahead, because dead-lettered records are often adjacent in the log. */
const READ_BYTES = 64 << 10
/** The size of the records that are kept from one read. A small batch can decompress to many times that. */
const KEPT_BYTES_MAX = 1 << 20
/** Limits the cache, which holds the last read of each partition. */
const cacheMax = { partitions: 64, bytes: 8 << 20 }

interface FetchedRange {
  readonly fromOffset: number
  readonly nextOffset: number
  readonly records: ReadonlyMap<number, KafkaRecord>
  readonly transactional: readonly BatchHeader[]
  readonly bytes: number
  /** The records from this offset on are too large to read. */
  readonly tooLargeFrom?: number
}

export class SourceRecords {
  readonly #session: Session
  readonly #counts = new Map<string, number>()
  readonly #ranges = new Map<string, FetchedRange>()

  constructor(session: Session) {
    this.#session = session
  }

  /** Returns 0 if the topic does not exist. */
  async partitionsOf(topic: string): Promise<number> {
    const partitions = this.#counts.get(topic) ?? (await findPartitions(this.#session.cluster, topic))?.length ?? 0
    this.#counts.set(topic, partitions)
    return partitions
  }

  /** Returns undefined if the record has been deleted. Throws if it may still exist but cannot be read. */
  async at(position: FetchPosition): Promise<KafkaRecord | undefined> {
    const { topic, partition, offset } = position
    if (partition >= (await this.partitionsOf(topic))) return undefined
    const name = partitionText(position)
    let range = this.#ranges.get(name)
    if (range === undefined || offset < range.fromOffset || offset >= range.nextOffset) {
      range = await retry(this.#session, () => this.#read(position))
      const bytes = [...this.#ranges.values()].reduce((sum, kept) => sum + kept.bytes, 0)
      if (this.#ranges.size >= cacheMax.partitions || bytes >= cacheMax.bytes) this.#ranges.clear()
      this.#ranges.set(name, range)
    }
    if (offset >= (range.tooLargeFrom ?? Infinity)) throw new RecordTooLargeError(position)
    return range.records.get(offset)
  }

  /**
   * Returns whether the transaction that wrote a record is 'aborted' or 'open'. Returns undefined if the transaction
   * has committed, or if the record is not transactional or has been deleted.
   */
  async uncommittedState(position: FetchPosition): Promise<'aborted' | 'open' | undefined> {
    const hasRecord = ({ baseOffset, lastOffset }: BatchHeader): boolean =>
      baseOffset <= position.offset && position.offset <= lastOffset
    if ((await this.at(position)) === undefined) return undefined
    if (!this.#ranges.get(partitionText(position))!.transactional.some(hasRecord)) return undefined
    const { records, nextOffset } = await retry(this.#session, () =>
      fetchAt(this.#session.cluster, position, { bytesMax: 1, readCommitted: true })
    )
    if (nextOffset <= position.offset) return 'open'
    return records.batches.some(hasRecord) ? undefined : 'aborted'
  }

  async #read(position: FetchPosition): Promise<FetchedRange> {
    const fromOffset = position.offset
    const fetching = fetchAt(this.#session.cluster, position, { bytesMax: READ_BYTES, skipDeleted: true })
    // If the topic was recreated, the offset may be past the end of the log.
    const { records, nextOffset = fromOffset } = (await unlessCode(ErrorCode.OFFSET_OUT_OF_RANGE, fetching)) ?? {}
    const transactional = records?.batches.filter(({ attributes }) => isTransactional(attributes)) ?? []
    const range = { fromOffset, nextOffset, records: new Map<number, KafkaRecord>(), transactional, bytes: 0 }
    for (const { offset, lastOffset, record, bytes } of records ? readRecords(this.#session, records) : []) {
      if (record === undefined) return { ...range, nextOffset: lastOffset + 1, tooLargeFrom: offset }
      range.records.set(offset, record)
      range.bytes += bytes
      if (range.bytes >= KEPT_BYTES_MAX) return { ...range, nextOffset: offset + 1 }
    }
    return range
  }
}
