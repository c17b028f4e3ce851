import type { VectorData } from '../../engine/chunk.ts'
import type { Encoding } from '../table.ts'
import type { JsonCursor } from './json-cursor.ts'
import type { Vector } from './vector.ts'

const EXCERPT_BYTES_MAX = 40

export interface ColumnPlace {
  /** For error messages, such as `address.zip`. */
  readonly name: string
  readonly type: string
  /** If false, the values are only checked, and do not need to be stored. */
  readonly isKept: boolean
  /** Values in this form are accepted in addition to the usual form. */
  readonly encoding?: Encoding | undefined
}

/** Converts JSON values to the type of one column, or of one part of a nested column. */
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
    if (this.convert(cursor, cursor.peek(), row)) return
    cursor.at = start
    cursor.skipValue()
    const end = Math.min(cursor.at, start + EXCERPT_BYTES_MAX)
    const { name, type } = this.place
    cursor.problem ??= `${name} must be ${type}, but is ${cursor.bytes.toString('utf8', start, end)}${end < cursor.at ? '…' : ''}`
  }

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
