import type { Clock } from '@gregor/base'
import type { KafkaOffset, SinkRecord } from '../../kit/index.ts'
import { type FileSetParts, GrowingSet, PlannedSet, type PreparedRecord } from './file-set.ts'
import { untilScheduled } from './local-time.ts'
import type { OpenFile } from './open-file.ts'
import type { ClosedSet } from './publish.ts'
import { rowOf } from './rows.ts'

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

  isDone(offset: number): boolean {
    return this.open instanceof PlannedSet && this.open.isDone(offset)
  }

  /** Validates and converts a record without side effects. Throws a RecordError if the record cannot be written. */
  prepare(record: SinkRecord, nowMs: number): PreparedRecord {
    if (this.open instanceof PlannedSet && record.origin.offset < this.open.plan.end) {
      // The plan has already chosen the file.
      return {
        record,
        row: this.open.format.prepare(rowOf(record, this.open.formatSettings)),
        timeMs: NaN,
        directory: ''
      }
    }
    const { layout, format, settings } = this.#parts
    const timeMs = layout.timeOf(record, nowMs)
    const row = format.prepare(rowOf(record, settings.format))
    return { record, row, timeMs, directory: layout.directoryOf(record, timeMs) }
  }

  /** Returns the file to which the record was added. */
  add(prepared: PreparedRecord, nowMs: number): OpenFile {
    const { offset } = prepared.record.origin
    this.advance(offset)
    if (this.open instanceof PlannedSet) return this.open.add(prepared)
    if (this.open?.endsBefore(prepared.timeMs)) this.close()
    const set = this.open ?? new GrowingSet(this.#parts, offset, this.#deadline(nowMs))
    this.open = set
    const file = set.add(prepared)
    this.#next = offset + 1
    if (set.isFull) this.close()
    return file
  }

  /**
   * Called when all records before `offset` have been added. This can complete a plan whose last offsets have no
   * records.
   */
  advance(offset: number): void {
    this.#next = Math.max(this.#next, offset)
    if (this.open instanceof PlannedSet && this.#next >= this.open.plan.end) this.#closeAt(this.open.plan.end)
  }

  /** Closes the open files, unless they belong to a plan. A plan has a fixed end offset. */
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
