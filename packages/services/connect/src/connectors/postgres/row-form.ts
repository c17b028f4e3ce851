import { entryOf, LruMap } from '@gregor/base'
import { RecordError, type Schema, type StructSchema, type Value } from '@gregor/data'
import type { Field } from './fields.ts'
import type { Tuple } from './pgoutput.ts'
import { UnfitValue } from './types/column-type.ts'

const CACHED_VARIANTS = 64

interface Variant {
  readonly fields: readonly Field[]
  readonly schema: Schema
}

/**
 * Converts tuples to the struct of a key or a row. PostgreSQL's types allow values that their schemas cannot hold, such
 * as a matrix in an `int[]` column. A record with such a value gets a variant of the schema in which that field is text.
 */
export class RowForm {
  readonly #table: string
  readonly #schemaOf: (fields: StructSchema['fields']) => Schema
  readonly #usual: Variant
  readonly #variants = new LruMap<Variant>(CACHED_VARIANTS)

  constructor(table: string, fields: readonly Field[], schemaOf: (fields: StructSchema['fields']) => Schema) {
    this.#table = table
    this.#schemaOf = schemaOf
    this.#usual = this.#variantOf(fields)
  }

  /** Returns the schema that the two tuples share, and their values. */
  convert(first: Tuple | null, second: Tuple | null = null): [Schema, Value, Value] {
    for (let variant = this.#usual; ;) {
      const { fields, schema } = variant
      const old = first && this.#values(fields, first)
      const current = second && this.#values(fields, second)
      const unfit = typeof old === 'number' ? old : current
      if (typeof unfit !== 'number') return [schema, old, current]
      const changed = fields.with(unfit, fields[unfit]!.asText!)
      const id = String(changed.map(({ asText }) => Number(asText === undefined)))
      variant = entryOf(this.#variants, id, () => this.#variantOf(changed))
    }
  }

  #variantOf(fields: readonly Field[]): Variant {
    return { fields, schema: this.#schemaOf(fields.map(({ name, schema }) => ({ name, schema }))) }
  }

  /** Returns the values, or the position of a field that must become text. */
  #values(fields: readonly Field[], row: Tuple): Value[] | number {
    const values: Value[] = []
    try {
      for (const field of fields) {
        const text = row[field.index]
        values.push(text === undefined ? placeholderIn(field) : text === null ? field.absent : field.parse(text))
      }
      return values
    } catch (error) {
      const { name, asText } = fields[values.length]!
      if (error instanceof UnfitValue && asText) return values.length
      throw error instanceof RecordError ? new RecordError(`Column ${this.#table}.${name}: ${error.message}`) : error
    }
  }
}

function placeholderIn({ placeholder }: Field): Value {
  if (placeholder !== undefined) return placeholder
  throw new RecordError(
    'PostgreSQL omitted an unchanged large value, and its type has no placeholder. Set REPLICA IDENTITY FULL on the table.'
  )
}
