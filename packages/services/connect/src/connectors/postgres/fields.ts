import type { Value } from '@gregor/data'
import type { Config } from '../../kit/index.ts'
import { withoutPostgresType, withPostgresType } from '../../values/postgres-type.ts'
import type { ColumnMask } from './column-masks.ts'
import { hasDebeziumSchemas } from './settings.ts'
import type { Column } from './table-shape.ts'
import type { ColumnType } from './types/column-type.ts'
import { columnTypeOf } from './types/lookup.ts'
import { defaultOf, isComputed, placeholderOf, showsPlaceholder } from './types/substitutes.ts'

/** How one column appears in a key or a row. */
export interface Field extends Pick<ColumnType, 'schema' | 'parse'> {
  readonly name: string
  /** The column's position in a tuple. */
  readonly index: number
  /** The value that is written in place of NULL. */
  readonly absent: Value
  /** The value that is written in place of a large value that is not available. */
  readonly placeholder: Value | undefined
  /** The field for a value that `schema` cannot hold. */
  readonly asText?: Field
}

/** Returns undefined if the column is skipped because its type is unknown. */
export function rowFieldOf(config: Config, column: Column, index: number, isKey: boolean): Field | undefined {
  if (hasDebeziumSchemas(config)) return fieldOf(config, column, index)
  // A delete has only the key, so the other fields must allow null. The schema has no default, because converters and
  // transforms would put it in place of a null.
  const isOptional = column.isOptional || !isKey
  const field = fieldOf(config, { ...column, isOptional, defaultExpression: null }, index)
  return field && (showsPlaceholder(field.schema) ? field : { ...field, placeholder: isOptional ? null : undefined })
}

/** A masked value is text, whatever the column's type. */
export function maskedFieldOf(config: Config, column: Column, index: number, mask: ColumnMask): Field {
  const { name } = column.type
  const keepsType = ['text', 'varchar', 'bpchar'].includes(name) || (name === 'bytea' && mask.keepsBytes)
  const asText = { ...column, type: { name: 'text', modifier: -1 }, defaultExpression: null }
  const field = rowFieldOf(config, keepsType ? column : asText, index, false)!
  const { constant } = mask
  return {
    ...field,
    schema: { ...field.schema, parameters: { ...field.schema.parameters, ...mask.parameters } },
    parse: (text) => field.parse(mask.apply(text)),
    ...(constant !== undefined && { placeholder: constant }),
    ...(constant !== undefined && hasDebeziumSchemas(config) && { absent: constant })
  }
}

/** A key's bytes can include its schema, and they decide its partition. The schema must therefore stay as it is. */
export function keyFieldOf(config: Config, column: Column, index: number): Field | undefined {
  const field = fieldOf(config, column, index)
  return field && { ...field, schema: withoutPostgresType(field.schema) }
}

function fieldOf(config: Config, column: Column, index: number): Field | undefined {
  const { name, type, isOptional, defaultExpression } = column
  const columnType = columnTypeOf(config, type)
  if (!columnType) return undefined
  const isDebezium = hasDebeziumSchemas(config)
  const hasDefault = defaultExpression !== null && (isDebezium || !isComputed(defaultExpression))
  const fallback = hasDefault ? defaultOf(type, columnType, defaultExpression) : undefined
  const optional = isOptional || columnType.schema.optional
  const schema = { ...columnType.schema, optional, ...(fallback !== undefined && { default: fallback }) }
  const marker = config.string('unavailable.value.placeholder')
  const absent = optional ? null : (fallback ?? columnType.zero)
  const field = { name, index, schema, parse: columnType.parse, absent, placeholder: placeholderOf(schema, marker) }
  if (isDebezium) return field
  const textSchema = withPostgresType({ type: 'string', optional }, type.element ? `${type.element.name}[]` : type.name)
  return { ...field, asText: { ...field, schema: textSchema, parse: (text) => text, placeholder: marker } }
}
