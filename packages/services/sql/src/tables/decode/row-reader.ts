import type { VectorData } from '../../engine/chunk.ts'
import { parseType } from '../../engine/types.ts'
import type { TableDefinition } from '../table.ts'
import type { ColumnReader } from './column-reader.ts'
import { CLOSE_OBJECT, invalidJson, JsonCursor, OPEN_OBJECT } from './json-cursor.ts'
import { readerFor, StructReader } from './nested-readers.ts'
import { setPrintable } from './printable.ts'
import { StringVector } from './vector.ts'

/** Converts the value of a record to the columns of its table. */
export class RowReader {
  /** Whether the last value was an envelope whose row was null. */
  isDeletion = false
  readonly #table: TableDefinition
  readonly #root: ColumnReader | StringVector
  readonly #keepsText: boolean
  readonly #cursor = new JsonCursor()

  constructor(table: TableDefinition, isKept: (column: string) => boolean) {
    const members = table.columns.map(({ name, type }) => ({ name, type: parseType(type) }))
    const options = { mappings: table.fields ?? [], isKept }
    this.#table = table
    this.#keepsText = members.some(({ name }) => isKept(name))
    if (table.wholeValue === undefined || members.length === 0) this.#root = new StructReader(members, [], options)
    else if (table.wholeValue === 'text') this.#root = new StringVector()
    else this.#root = readerFor(members[0]!.type, [members[0]!.name], options)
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
