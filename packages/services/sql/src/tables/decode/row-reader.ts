import { mayBeEnvelope, type Schema, type TypedValue, type Value } from '@gregor/data'
import type { VectorData } from '../../engine/chunk.ts'
import { absent } from '../column-schema.ts'
import type { Findings } from '../inferred/findings.ts'
import type { Reads, TableDefinition } from '../table.ts'
import type { ColumnReader } from './column-reader.ts'
import { CLOSE_OBJECT, invalidJson, JsonCursor, OPEN_OBJECT } from './json-cursor.ts'
import { readerFor } from './nested-readers.ts'
import { setPrintable } from './printable.ts'
import { RowResolver, rowTypeOf } from './row-resolver.ts'
import { StringVector } from './vector.ts'

/** Converts the value of a record to the columns of its table. */
export class RowReader {
  /** Whether the last value was an envelope whose row was null. */
  isDeletion = false
  readonly #table: TableDefinition
  readonly #root: ColumnReader | StringVector
  readonly #keepsText: boolean
  readonly #cursor = new JsonCursor()
  readonly #resolver: RowResolver

  constructor(table: TableDefinition, isKept: (column: string) => boolean, findings?: Findings, reads?: Reads) {
    const { type, path } = rowTypeOf(table)
    this.#table = table
    this.#keepsText = table.columns.some(({ name }) => isKept(name))
    this.#root =
      table.wholeValue === 'text' && path.length > 0
        ? new StringVector()
        : readerFor(type, path, { table, isKept, findings })
    this.#resolver = new RowResolver(table, reads)
  }

  /** Whether the last value may need wider columns than the inferred ones. */
  get isMisfit(): boolean {
    return this.#cursor.isMisfit
  }

  /** The type of the value that `read` got last, if it carried one. */
  get carried(): Schema | undefined {
    return this.#resolver.carried
  }

  /** Like `read`, for a value that was decoded with its own schema. */
  readTyped(row: number, typed: TypedValue): string | undefined {
    if (this.#table.wholeValue !== undefined && this.#table.columns.length === 0) return undefined
    return this.#write(row, this.#resolver.resolve(typed))
  }

  /** Returns what is wrong with the value, if anything. */
  read(row: number, bytes: Buffer, start: number, end: number): string | undefined {
    const root = this.#root
    const cursor = this.#cursor
    this.isDeletion = false
    if (root instanceof StringVector) {
      // Any bytes are valid as text, so there is nothing to check if the query does not use the column.
      if (this.#keepsText) setPrintable(root, row, bytes, start, end)
      return undefined
    }
    if (this.#table.wholeValue !== undefined && this.#table.columns.length === 0) return undefined
    this.#resolver.carried = undefined
    const { schemas, isDeclared } = this.#table
    const mayHaveSchema = schemas === 'connect' || (isDeclared === true && mayBeEnvelope(bytes.subarray(start, end)))
    const resolved = mayHaveSchema ? this.#resolver.resolveJson(bytes.subarray(start, end)) : undefined
    if (resolved !== undefined) return this.#write(row, resolved)
    cursor.reset(bytes, start, end)
    try {
      if (this.#table.envelope === undefined) root.read(cursor, row)
      else this.#unwrap(root, row, 0)
      if (cursor.peek() === -1) return cursor.problem
    } catch (error) {
      if (error !== invalidJson) throw error
    }
    root.setNull(row)
    this.isDeletion = false
    return 'the value is not valid JSON'
  }

  /** Returns one vector for each column of the table. */
  take(count: number): readonly VectorData[] {
    const vector = this.#root.take(count)
    return this.#table.wholeValue === undefined ? vector.members! : [vector]
  }

  #write(row: number, value: Value): string | undefined {
    const { problem } = this.#resolver
    this.isDeletion = value === null && problem === undefined && this.#table.envelope !== undefined
    if (value !== absent) (this.#root as ColumnReader).write(value, row)
    return problem
  }

  #unwrap(root: ColumnReader, row: number, depth: number): void {
    const cursor = this.#cursor
    const envelope = this.#table.envelope!
    if (cursor.acceptNull()) return void (this.isDeletion = true)
    if (depth === envelope.length) return root.read(cursor, row)
    let isFound = false
    if (cursor.peek() !== OPEN_OBJECT) cursor.skipValue()
    else
      for (let hasField = cursor.enter(CLOSE_OBJECT); hasField; hasField = cursor.hasNext(CLOSE_OBJECT)) {
        const isRow = cursor.text() === envelope[depth]
        cursor.colon()
        if (isRow) this.#unwrap(root, row, depth + 1)
        else cursor.skipValue()
        isFound ||= isRow
      }
    if (!isFound) cursor.problem ??= `the value has no field ${envelope.join('.')}`
  }
}
