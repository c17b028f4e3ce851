import { fetchAt, type FetchPosition, partitionText, retry, unlessCode } from '@gregor/client'
import { type BatchHeader, ErrorCode, isTransactional, type KafkaRecord } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { findPartitions } from './queue.ts'

/** Read ahead, because dead-lettered records are often adjacent in the log. */
const READ_BYTES = 64 << 10
/** The size of the records that are kept from one read. A small batch can decompress to many times that. */
const KEPT_BYTES_MAX = 1 << 20
/** The maximum number of partitions for which the last fetch response is cached. */
const KEPT_MAX = 64

interface FetchedRange {
  readonly fromOffset: number
  readonly nextOffset: number
  readonly records: ReadonlyMap<number, KafkaRecord>
  readonly transactional: readonly BatchHeader[]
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
      if (this.#ranges.size >= KEPT_MAX) this.#ranges.clear()
      this.#ranges.set(name, range)
    }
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
    const copies = new Map<number, KafkaRecord>()
    let bytes = 0
    for (const record of records ?? []) {
      if (bytes >= KEPT_BYTES_MAX) return { fromOffset, nextOffset: record.offset, records: copies, transactional }
      copies.set(record.offset, copyOf(record))
      bytes += sizeOf(record)
    }
    return { fromOffset, nextOffset, records: copies, transactional }
  }
}

/** A decoded record is a view that would keep its whole batch in memory. */
function copyOf(record: KafkaRecord): KafkaRecord {
  const { key, value, headers } = record
  return {
    ...record,
    key: key && Buffer.from(key),
    value: value && Buffer.from(value),
    headers: headers.map((header) => ({ ...header, value: header.value && Buffer.from(header.value) }))
  }
}

const sizeOf = ({ key, value, headers }: KafkaRecord): number =>
  headers.reduce(
    (sum, header) => sum + 100 + (header.value?.length ?? 0),
    100 + (key?.length ?? 0) + (value?.length ?? 0)
  )
