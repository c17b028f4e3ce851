import { tryParseJson } from '@gregor/base'
import { escapedName, parseJson } from '@gregor/data'
import { DEFAULT_PLACEHOLDER, LITERAL_HEADER, placeholderTest } from '@gregor/data/debezium'
import { headerOf, type SkimmedRecord } from '@gregor/protocol'
import type { VectorData } from '../../engine/chunk.ts'
import { canBeLeftOut, changeColumns } from '../change-events.ts'
import { mappingOf, type TableDefinition } from '../table.ts'
import { CLOSE_OBJECT, invalidJson, JsonCursor, OPEN_OBJECT, QUOTE, startsNumber } from './json-cursor.ts'
import { StringVector, Vector } from './vector.ts'

const ORDER_BYTES = 16
/** The shortest placeholder is its text in quotes, and the longest is an indented array of its bytes. */
const PLACEHOLDER_BYTES = { min: DEFAULT_PLACEHOLDER.length + 2, max: 1000 }
/** Every form of the placeholder starts like this. Other values are not parsed. */
const PLACEHOLDER_START = /^[\s"[{\\]*(?:__deb|X19kZ|5f5f6|b68a3|95[.,\s])/
const START_BYTES = 64
/** The same forms within a whole record. The last one is an array of its bytes in Avro. */
const PLACEHOLDER_PART = /__debezium_|X19kZWJl|5f5f6465|b68a3|95[.0]*,\s*95[.0]*,\s*100|\xbe.\xbe.\xc8/

/** A quick test of a change event in any format. It may be true for an event that leaves nothing out. */
export const mayHavePlaceholder = (event: Buffer): boolean => PLACEHOLDER_PART.test(event.toString('latin1'))

const isPlaceholder = placeholderTest(DEFAULT_PLACEHOLDER)

const literalHeader = Buffer.from(LITERAL_HEADER)

/** Returns the fields whose real values look like the placeholder, also by their names in Avro and Protobuf. */
function literalsOf(batch: Buffer, record: SkimmedRecord): string[] {
  const header = headerOf(batch, record, literalHeader)
  const names = header && tryParseJson(header.toString())
  return Array.isArray(names) ? names.map(String).flatMap((name) => [name, escapedName(name)]) : []
}

interface Placeholder {
  readonly field: string
  readonly column: string
  /** Whether the name of its field differs from the column's in case. */
  readonly isVariant: boolean
  readonly start: number
  readonly end: number
}

/** Fills `changeColumns` from the JSON form of Debezium's change events. */
export class ChangeReader {
  readonly #isTruncation = new Vector(1)
  readonly #order = new Vector(ORDER_BYTES)
  readonly #leftOut = new StringVector()
  readonly #cursor = new JsonCursor()
  /** The columns that can have a placeholder, by the names of their fields. */
  readonly #columns: ReadonlyMap<string, string>
  /** Empty unless the table is declared. */
  readonly #byLowerCase: ReadonlyMap<string, string>
  /** The last event that had a field with the exact name of a column. */
  readonly #namedIn = new Map<string, Event>()
  #event = newEvent()

  constructor(table: TableDefinition) {
    const namesOf = (column: string) => mappingOf(table, [column])?.names ?? [column]
    const large = table.columns.filter(canBeLeftOut)
    this.#columns = new Map(large.flatMap(({ name }) => namesOf(name).map((field) => [field, name] as const)))
    this.#byLowerCase = new Map(table.isDeclared ? large.map(({ name }) => [name.toLowerCase(), name]) : [])
  }

  /** Returns the event's `op`. `record` is the event's record in `batch`. */
  read(
    row: number,
    bytes: Buffer,
    start: number,
    end: number,
    batch: Buffer,
    record: SkimmedRecord
  ): string | undefined {
    this.#event = newEvent()
    this.#cursor.reset(bytes, start, end)
    try {
      this.#fields(this.#readEventField)
    } catch (error) {
      if (error !== invalidJson) throw error
      this.#event = newEvent()
    }
    const event = this.#event
    if (event.placeholders.length > 0) {
      const literals = literalsOf(batch, record)
      event.placeholders = event.placeholders.filter(
        ({ field, column, isVariant }) =>
          !literals.includes(field) && (!isVariant || this.#namedIn.get(column) !== event)
      )
    }
    const { op, timeMs, position, micros, placeholders } = event
    if (op === 't') {
      this.#isTruncation.data.setUint8(row, 1)
      this.#isTruncation.setValid(row)
    }
    if (timeMs !== undefined) {
      this.#order.setInt64(row * ORDER_BYTES, position ?? micros ?? 0)
      this.#order.setInt64(row * ORDER_BYTES + 8, timeMs)
      this.#order.setValid(row)
    }
    if (placeholders.length > 0)
      this.#leftOut.setText(row, `\t${placeholders.map(({ column }) => column).join('\t')}\t`)
    return op
  }

  /**
   * Returns a copy of the last event with null in the place of its placeholders, which may not have the type of their
   * columns. Returns undefined if it had none.
   */
  withoutPlaceholders(start: number, end: number): Buffer | undefined {
    const { placeholders, hasSchema } = this.#event
    // Beside a Kafka Connect schema, a placeholder has the type of its field, which may not allow null.
    if (placeholders.length === 0 || hasSchema) return undefined
    const copy = Buffer.from(this.#cursor.bytes.subarray(start, end))
    for (const found of placeholders)
      copy.fill(' ', found.start - start, found.end - start).write('null', found.start - start)
    return copy
  }

  take(count: number): ReadonlyMap<string, VectorData> {
    return new Map([
      [changeColumns.isTruncation.name, this.#isTruncation.take(count)],
      [changeColumns.order.name, this.#order.take(count)],
      [changeColumns.leftOut.name, this.#leftOut.take(count)]
    ])
  }

  /** `read` may leave the value of a field unread. */
  #fields(read: (name: string) => void): void {
    const cursor = this.#cursor
    if (cursor.peek() !== OPEN_OBJECT) return
    for (let hasField = cursor.enter(CLOSE_OBJECT); hasField; hasField = cursor.hasNext(CLOSE_OBJECT)) {
      const name = cursor.text()
      cursor.colon()
      cursor.peek()
      const start = cursor.at
      read(name)
      if (cursor.at === start) cursor.skipValue()
    }
  }

  readonly #readEventField = (name: string): void => {
    const event = this.#event
    if (name === 'payload') this.#fields(this.#readEventField)
    else if (name === 'after' && this.#columns.size > 0) this.#fields(this.#readRowField)
    else if (name === 'schema') event.hasSchema = this.#cursor.peek() === OPEN_OBJECT
    else if (name === 'source') this.#fields(this.#readSourceField)
    else if (name === 'op' && this.#cursor.peek() === QUOTE) event.op = this.#cursor.text()
    else if (name === 'ts_ms') event.timeMs = this.#count()
    else if (name === 'ts_us') event.micros = this.#count()
  }

  /** PostgreSQL has `lsn`, and MySQL has `pos`. */
  readonly #readSourceField = (name: string): void => {
    if (name === 'lsn' || name === 'pos') this.#event.position = this.#count()
  }

  readonly #readRowField = (name: string): void => {
    const exact = this.#columns.get(name)
    const column = exact ?? (this.#byLowerCase.size > 0 ? this.#byLowerCase.get(name.toLowerCase()) : undefined)
    if (column === undefined) return
    if (exact !== undefined) this.#namedIn.set(exact, this.#event)
    const { bytes, at: start } = this.#cursor
    this.#cursor.skipValue()
    const end = this.#cursor.at
    if (end - start < PLACEHOLDER_BYTES.min || end - start > PLACEHOLDER_BYTES.max) return
    if (!PLACEHOLDER_START.test(bytes.toString('latin1', start, Math.min(end, start + START_BYTES)))) return
    const json = parseJson(bytes.toString('utf8', start, end))
    if (json.ok && isPlaceholder(json.value))
      this.#event.placeholders.push({ field: name, column, isVariant: exact === undefined, start, end })
  }

  #count(): number | undefined {
    const count = startsNumber(this.#cursor.peek()) ? this.#cursor.number() : NaN
    return Number.isInteger(count) && count >= 0 && count < 2 ** 63 ? count : undefined
  }
}

interface Event {
  op?: string
  hasSchema?: boolean
  timeMs?: number | undefined
  micros?: number | undefined
  position?: number | undefined
  placeholders: Placeholder[]
}

const newEvent = (): Event => ({ placeholders: [] })
