import { RecordError, type Value } from '@gregor/data'
import { placeholderTest } from '@gregor/data/debezium'
import { postgresTypeOf } from '../../../values/postgres-type.ts'
import type { Settings } from '../config/settings.ts'
import { type Column, type Row, type Table, tableText } from '../database.ts'
import { encoderOf } from './cells.ts'
import type { Change } from './changes.ts'
import type { Shape } from './shapes.ts'
import { foldName } from './table-names.ts'

/** Returns the position of the column with this name, or else of the only case-insensitive match, or else -1. */
export function columnIndex(columns: readonly Pick<Column, 'name'>[], name: string): number {
  const exact = columns.findIndex((column) => column.name === name)
  if (exact >= 0) return exact
  const isSimilar = (column: Pick<Column, 'name'>): boolean => column.name.toLowerCase() === name.toLowerCase()
  return columns.filter(isSimilar).length === 1 ? columns.findIndex(isSimilar) : -1
}

export interface MappedRow {
  readonly row: Row
  /** True if a column is omitted because the record has Debezium's placeholder for an unchanged value. */
  readonly isPartial: boolean
}

export interface MappingOptions {
  /** Columns without a field that every written row sets to NULL. */
  readonly cleared?: readonly string[]
  /** Text columns whose values are written as for a column of another type. */
  readonly encodings?: ReadonlyMap<string, Column>
}

/** Maps the fields of one shape to the columns of one table. */
export class Mapping {
  readonly table: Table
  /** The positions of the key's columns. */
  readonly key: readonly number[]
  /** The positions of the shape's fields that have no matching column. */
  readonly missing: readonly number[]
  /** Equal for mappings that write the same columns. */
  readonly signature: string
  readonly #shape: Shape
  readonly #targets: readonly number[]
  readonly #encoders: readonly (((value: Value) => string) | undefined)[]
  readonly #isPlaceholder: (value: Value) => boolean
  readonly #isUpsert: boolean
  readonly #empty: Row

  constructor(settings: Settings, table: Table, shape: Shape, { cleared = [], encodings }: MappingOptions = {}) {
    const { columns } = table
    const targets = shape.fields.map(({ name }) => columnIndex(columns, foldName(name, settings)))
    const repeated = targets.findIndex((target, index) => target >= 0 && targets.indexOf(target) < index)
    if (repeated >= 0) {
      const names = shape.fields.filter((_, index) => targets[index] === targets[repeated]).map(({ name }) => name)
      throw new RecordError(
        `The fields ${names.join(' and ')} would be written to the same column. Rename one of them.`
      )
    }
    this.table = table
    this.key = targets.slice(0, shape.keyCount)
    this.missing = [...targets.keys()].filter((index) => targets[index]! < 0)
    this.#shape = shape
    this.#targets = targets
    this.#encoders = shape.fields.map(({ schema }, index) => {
      const column = columns[targets[index]!]
      if (column === undefined || (column.isGenerated && index >= shape.keyCount)) return undefined
      const other = encodings?.get(column.name)
      const encode = encoderOf({
        engine: settings.url.engine,
        schema,
        column: other ?? column,
        isEnvelope: shape.isEnvelope
      })
      const isPadded = /^(?:bp)?char$/.test(column.type) && postgresTypeOf(schema) !== 'bpchar'
      if (isPadded && index < shape.keyCount) return (value) => withoutPadding(encode(value))
      return other?.kind === 'bytes' && !other.isArray ? (value) => `\\x${encode(value)}` : encode
    })
    this.#isPlaceholder = placeholderTest(settings.placeholder)
    this.#isUpsert = settings.insertMode === 'upsert'
    this.#empty = columns.map(({ name }) => (cleared.includes(name) ? null : undefined))
    this.signature = String(targets)
  }

  /** The caller has already checked that any field with no matching column is null. */
  map({ action, values, unavailable, literal }: Change): MappedRow {
    const row = this.#empty.slice()
    let isPartial = false
    let index = 0
    try {
      for (; index < values.length; index++) {
        const value = values[index]!
        const isKey = index < this.key.length
        if (value === null && isKey) throw new RecordError('A field of the primary key must not be null.')
        const encode = this.#encoders[index]
        if (encode === undefined) continue
        if (!isKey && unavailable?.includes(this.#shape.fields[index]!.name)) isPartial = true
        else if (value === null) row[this.#targets[index]!] = null
        else if (isKey || !this.#isPlaceholder(value) || literal?.includes(this.#shape.fields[index]!.name))
          row[this.#targets[index]!] = encode(value)
        else if (action === 'create' && this.#isUpsert) throw new RecordError(VALUE_OF_OTHER_KEY)
        else isPartial = true
      }
    } catch (error) {
      if (!(error instanceof RecordError)) throw error
      const { name } = this.#shape.fields[index]!
      throw new RecordError(`The field ${name} cannot be written to ${tableText(this.table.name)}. ${error.message}`)
    }
    return { row, isPartial }
  }
}

/** A CHAR column would store `a` and `a ` as the same key, and only a CHAR in the source cannot have both. */
function withoutPadding(key: string): string {
  if (!key.endsWith(' ')) return key
  throw new RecordError('The key ends with a space, which a CHAR column does not keep. Change the column to VARCHAR.')
}

/**
 * After a key change, a missing large value cannot be copied from the row with the old key, because that row's delete
 * may be in another partition and may already have been applied.
 */
const VALUE_OF_OTHER_KEY =
  "The row's key has changed, and the source did not send this large value. Set REPLICA IDENTITY FULL on the source table, and update the row there so that all its values are sent again. Then skip this record."
