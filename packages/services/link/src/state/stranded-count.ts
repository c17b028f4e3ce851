import { type Cluster, fetchAt, type FetchedRecords, type TopicPartition } from '@gregor/client'
import type { StrandedRange } from '@gregor/metadata'
import { batchesOf, isAbortMarker, isControl } from '@gregor/protocol'

const FETCH_BYTES = 256 << 10
/** Once this much of a partition has been read, the remaining offsets are assumed to be records. */
const READ_BYTES_MAX = 8 << 20

type Counts = Pick<StrandedRange, 'records' | 'commits' | 'isExact'>

/** Counts the records that a partition of the old source has from one offset on. It reads each finished batch once. */
export class StrandedCount {
  readonly offset: number
  readonly #place: TopicPartition
  #next: number
  #records = 0
  #commits = 0
  #bytes = 0
  /** The producers whose current transaction has records that were counted. */
  readonly #counted = new Set<number>()

  constructor(place: TopicPartition, offset: number) {
    this.#place = place
    this.offset = this.#next = offset
  }

  async upTo(cluster: Cluster, end: number): Promise<Counts> {
    const read = (offset: number, readCommitted: boolean) =>
      fetchAt(cluster, { ...this.#place, offset }, { bytesMax: FETCH_BYTES, skipDeleted: true, readCommitted })
    while (this.#next < end && (this.#bytes < READ_BYTES_MAX || this.#records === 0)) {
      const { records, nextOffset } = await read(this.#next, true)
      if (nextOffset === this.#next) break
      this.#bytes += records.bytes.length
      this.#add(records, end)
      this.#next = Math.min(nextOffset, end)
    }
    let [records, reached] = [this.#records, this.#next]
    // An open transaction hides what follows it. That part is counted anew each time, because it may still be aborted.
    if (reached < end && this.#bytes < READ_BYTES_MAX) {
      const tail = await read(reached, false)
      for (const { baseOffset, count } of tail.records.batches) if (baseOffset < end) records += count
      reached = Math.min(tail.nextOffset, end)
    }
    return { records: records + Math.max(0, end - reached), commits: this.#commits, isExact: reached >= end }
  }

  #add({ bytes, batches }: FetchedRecords, end: number): void {
    const delivered = new Set(batches.map(({ position }) => position))
    for (const { position, baseOffset, lastOffset, count, attributes, producerId } of batchesOf(bytes)) {
      if (lastOffset < this.#next || baseOffset >= end) continue
      if (delivered.has(position)) {
        this.#records += Math.min(count, lastOffset + 1 - this.#next)
        this.#counted.add(producerId)
      } else if (isControl(attributes) && !this.#counted.delete(producerId)) {
        // All records of this transaction were copied, but its marker was not, so the failover aborted it.
        if (count > 0 && !isAbortMarker(bytes, position)) this.#commits++
      }
    }
  }
}
