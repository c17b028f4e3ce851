import type { Value } from '@gregor/data'
import type { VectorData } from '../../engine/chunk.ts'
import type { GuessCheck } from './guess-checks.ts'
import type { JsonCursor } from './json-cursor.ts'
import type { Vector } from './vector.ts'

const EXCERPT_BYTES_MAX = 40

export interface ColumnPlace {
  /** For error messages, such as `address.zip`. */
  readonly name: string
  readonly type: string
  /** If false, the values are only checked, and do not need to be stored. */
  readonly isKept: boolean
  readonly check?: GuessCheck | undefined
}

export function wrongType(name: string, type: string, json: Buffer): string {
  const excerpt = `${json.toString('utf8', 0, EXCERPT_BYTES_MAX)}${json.length > EXCERPT_BYTES_MAX ? '…' : ''}`
  return `${name} must be ${type}, but is ${excerpt}`
}

/** Fills one column, or one part of a nested column, from JSON or from resolved values. */
export abstract class ColumnReader<Own extends Vector = Vector> {
  protected readonly place: ColumnPlace
  protected readonly vector: Own

  constructor(place: ColumnPlace, vector: Own) {
    this.place = place
    this.vector = vector
  }

  /** Steps over the next value. If it has the wrong type, the row stays NULL and the cursor's `problem` is set. */
  read(cursor: JsonCursor, row: number): void {
    if (cursor.acceptNull()) return
    const start = cursor.at
    const isRead = this.convert(cursor, cursor.peek(), row)
    if (!isRead) {
      cursor.at = start
      cursor.skipValue()
    }
    const { check } = this.place
    if (check === undefined ? isRead : check(cursor, start, isRead)) return
    this.setNull(row)
    if (this.place.isKept) cursor.isMisfit = true
    cursor.problem ??= wrongType(this.place.name, this.place.type, cursor.bytes.subarray(start, cursor.at))
  }

  /** Stores a value that has been resolved against `schemaOfColumn`. */
  write(value: Value, row: number): void {
    if (value !== null && this.place.isKept) this.store(value, row)
  }

  protected abstract store(value: Value, row: number): void

  /** `first` is the value's first byte. Returns false if the value does not fit the type. */
  protected abstract convert(cursor: JsonCursor, first: number, row: number): boolean

  reserve(row: number): void {
    this.vector.reserve(row)
  }

  setNull(row: number): void {
    this.vector.setNull(row)
  }

  take(count: number): VectorData {
    return this.vector.take(count)
  }
}
