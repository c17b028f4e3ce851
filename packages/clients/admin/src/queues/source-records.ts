import { fetchAt, type FetchPosition, KafkaError, partitionText, retry } from '@gregor/client'
import { ErrorCode, type KafkaRecord } from '@gregor/protocol'
import type { Session } from '../session.ts'
import { findPartitions } from './queue.ts'

/** Read ahead, because dead-lettered records are often adjacent in the log. */
const READ_BYTES = 64 << 10
/** The maximum number of partitions whose last fetch is cached. */
const KEPT_MAX = 64

interface Stretch {
  readonly fromOffset: number
  readonly nextOffset: number
  readonly records: ReadonlyMap<number, KafkaRecord>
}

export class SourceRecords {
  readonly #session: Session
  readonly #counts = new Map<string, number>()
  readonly #stretches = new Map<string, Stretch>()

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
    let stretch = this.#stretches.get(name)
    if (stretch === undefined || offset < stretch.fromOffset || offset >= stretch.nextOffset) {
      stretch = await retry(this.#session, () => this.#read(position))
      if (this.#stretches.size >= KEPT_MAX) this.#stretches.clear()
      this.#stretches.set(name, stretch)
    }
    return stretch.records.get(offset)
  }

  async #read(position: FetchPosition): Promise<Stretch> {
    const fromOffset = position.offset
    try {
      const { records, nextOffset } = await fetchAt(this.#session.cluster, position, {
        bytesMax: READ_BYTES,
        skipDeleted: true
      })
      return { fromOffset, nextOffset, records: new Map(Array.from(records, (record) => [record.offset, record])) }
    } catch (error) {
      // The offset is beyond the end if the topic was recreated.
      if (!(error instanceof KafkaError) || error.code !== ErrorCode.OFFSET_OUT_OF_RANGE) throw error
      return { fromOffset, nextOffset: fromOffset, records: new Map() }
    }
  }
}
