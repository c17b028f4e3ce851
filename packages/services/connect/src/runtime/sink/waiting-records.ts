import { recordSize } from '@gregor/client'
import type { KafkaOffset, OrderError, SinkRecord } from '../../kit/index.ts'
import { Origin } from './decoder.ts'

/** The limits for the waiting records of all partitions of a task. */
const RECORDS_MAX = 100_000
const BYTES_MAX = 128 << 20

/** The records that a batch has for one partition. */
export interface Part {
  readonly records: readonly SinkRecord[]
  readonly end: KafkaOffset
}

const bytesOf = (records: readonly SinkRecord[]): number =>
  records.reduce((sum, { origin }) => sum + (origin instanceof Origin ? recordSize(origin.record) : 0), 0)

/** A record that came too early, and the records that have followed it in its partition. */
export class WaitingRecords implements Part {
  records: readonly SinkRecord[] = []
  end: KafkaOffset
  error: OrderError
  advancedAtMs: number
  #bytes = 0
  #arrivals: { readonly end: number; readonly atMs: number }[] = []

  constructor(part: Part, error: OrderError, nowMs: number) {
    this.end = part.end
    this.error = error
    this.advancedAtMs = nowMs
    this.append(part, nowMs)
  }

  /** When the first record was read. */
  get arrivedAtMs(): number {
    return this.#arrivals[0]!.atMs
  }

  /** Returns whether this partition has used up its share of the limits. */
  isFull(partitions: number): boolean {
    return this.records.length * partitions >= RECORDS_MAX || this.#bytes * partitions >= BYTES_MAX
  }

  append({ records, end }: Part, nowMs: number): void {
    this.end = end
    if (records.length === 0) return
    this.records = this.records.concat(records)
    this.#bytes += bytesOf(records)
    this.#arrivals.push({ end: end.offset, atMs: nowMs })
  }

  /** Removes the first records, which are done. */
  drop(count: number, nowMs: number): void {
    if (count === 0) return
    this.#bytes -= bytesOf(this.records.slice(0, count))
    this.records = this.records.slice(count)
    this.#arrivals = this.#arrivals.filter(({ end }) => end > (this.records[0]?.origin.offset ?? Infinity))
    this.advancedAtMs = nowMs
  }
}
