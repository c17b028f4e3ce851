import type { Clock } from '@gregor/base'
import type { KafkaOffset, SinkRecord } from '../../kit/index.ts'
import { type FileSetParts, GrowingSet, PlannedSet, rowOf } from './file-set.ts'
import { untilScheduled } from './local-time.ts'
import type { OpenFile } from './open-file.ts'
import type { ClosedSet } from './publish.ts'

export interface PartitionIdentity extends Pick<ClosedSet, 'key' | 'owner'>, Omit<KafkaOffset, 'offset'> {}

/** Divides the records of one partition into file sets. */
export class PartitionFiles {
  readonly identity: PartitionIdentity
  /** The sets that are waiting to be written, in offset order. */
  readonly closed: ClosedSet[] = []
  open: GrowingSet | PlannedSet | undefined
  readonly #parts: FileSetParts
  readonly #clock: Clock
  #next = 0

  constructor(identity: PartitionIdentity, parts: FileSetParts, clock: Clock) {
    this.identity = identity
    this.#parts = parts
    this.#clock = clock
  }

  /** The offset below which every record has been written. */
  get durable(): number {
    return (this.closed[0]?.set ?? this.open)?.first ?? this.#next
  }

  /** Returns the file that took the record. After a RecordError, the record is in no file. */
  add(record: SinkRecord, nowMs: number): OpenFile | undefined {
    const { offset, topic, partition } = record.origin
    if (offset < this.#next)
      throw new Error(`The offsets of ${topic}-${partition} went back from ${this.#next} to ${offset}.`)
    this.advance(offset)
    if (this.open instanceof PlannedSet) return this.open.add(record)
    const { layout, format } = this.#parts
    const timeMs = layout.timeOf(record, nowMs)
    const prepared = {
      record,
      timeMs,
      directory: layout.directoryOf(record, timeMs),
      row: format.prepare(rowOf(record))
    }
    if (this.open?.endsBefore(timeMs)) this.close()
    const set = this.open ?? new GrowingSet(this.#parts, offset, this.#deadline(nowMs))
    this.open = set
    const file = set.add(prepared)
    this.#next = offset + 1
    if (set.isFull) this.close()
    return file
  }

  /** Notes that no record before `offset` will follow. The last offsets of a plan may have no records. */
  advance(offset: number): void {
    this.#next = Math.max(this.#next, offset)
    if (this.open instanceof PlannedSet && this.#next >= this.open.plan.end) this.#closeAt(this.open.plan.end)
  }

  /** Closes the open files, unless they are part of a plan, whose end is fixed. */
  close(): void {
    if (this.open instanceof GrowingSet) this.#closeAt(this.#next)
  }

  #closeAt(end: number): void {
    this.closed.push({ ...this.identity, set: this.open!, end })
    this.open = undefined
  }

  #deadline(nowMs: number): number {
    const { ageMs, scheduleMs } = this.#parts.settings.limits
    const scheduled =
      scheduleMs === Infinity ? Infinity : untilScheduled(this.#parts.layout.localTime(nowMs), scheduleMs)
    return this.#clock.monotonicMs() + Math.min(ageMs, scheduled)
  }
}
