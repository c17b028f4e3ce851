import { fieldIndexIn, logicalOf, PRECISION_MAX, type Schema } from '@gregor/data'
import { parseType, scalar, type SqlType, typeText } from '../engine/types.ts'
import { schemaOfColumn } from './column-schema.ts'
import { columnsOf } from './columns.ts'
import { rowTypeOf } from './decode/row-resolver.ts'
import { forMessage, type TableDefinition } from './table.ts'

/** A column or a member of a struct that a record's schema lacks, or for which it has another type. */
export interface FieldChange {
  readonly path: readonly string[]
  readonly columnType: string
  /** The type that the schema would give the column. Undefined if it has no such field. */
  readonly writtenType: string | undefined
}

export function changesIn(writer: Schema, whole: TableDefinition): FieldChange[] {
  const table = forMessage(whole, writer.name)
  const changes: FieldChange[] = []

  function compare(written: Schema | undefined, type: SqlType, reader: Schema, path: readonly string[]): void {
    const columnType = typeText(type)
    if (written === undefined) return void changes.push({ path, columnType, writtenType: undefined })
    if (type.kind === 'list' && written.type === 'array' && reader.type === 'array')
      return compare(written.items, type.element, reader.items, path)
    if (type.kind === 'map' && written.type === 'map' && reader.type === 'map')
      return compare(written.values, type.value, reader.values, path)
    if (type.kind === 'struct' && reader.type === 'struct' && hasFields(written)) {
      for (const [index, field] of reader.fields.entries()) {
        const member = type.members[index]!
        const found = written.fields[fieldIndexIn(written.fields, field, reader)]
        compare(found?.schema, member.type, field.schema, [...path, member.name])
      }
      return
    }
    const field: Schema = { type: 'struct', optional: true, fields: [{ name: 'field', schema: written }] }
    const writtenType = columnsOf([field], table.schemas).columns[0]!.type
    if (columnType !== 'JSON' && writtenType !== columnType) changes.push({ path, columnType, writtenType })
  }

  const row = (table.envelope ?? []).reduce<Schema | undefined>(
    (schema, name) =>
      schema && hasFields(schema) ? schema.fields.find((one) => one.name === name)?.schema : undefined,
    writer
  )
  const { type, path } = rowTypeOf(table)
  // A record without the envelope is a bad record.
  if (row !== undefined) compare(row, type, schemaOfColumn(type, table, path), path)
  return changes
}

const hasFields = (schema: Schema): schema is Schema & { type: 'struct' } =>
  schema.type === 'struct' && schema.isUnion !== true && logicalOf(schema) === undefined

const integerDigits: Readonly<Record<string, number>> = { INTEGER: 10, BIGINT: 19, UBIGINT: 20 }

function digitsOf(type: string): { whole: number; scale: number } | undefined {
  const [precision, scale] = /^DECIMAL\((\d+),(\d+)\)$/.exec(type)?.slice(1).map(Number) ?? [integerDigits[type], 0]
  return precision === undefined ? undefined : { whole: precision - scale!, scale: scale! }
}

/** Returns a type for the values of both types, if they differ only in their size. */
export function widerType(a: string, b: string): string | undefined {
  const are = (...types: string[]): boolean => types.includes(a) && types.includes(b)
  if (are('INTEGER', 'BIGINT')) return 'BIGINT'
  if (are('FLOAT', 'DOUBLE') || are('INTEGER', 'DOUBLE')) return 'DOUBLE'
  if (are('TIMESTAMP', 'TIMESTAMP_NS')) return 'TIMESTAMP_NS'
  if (are('TIME', 'TIME_NS')) return 'TIME_NS'
  const [left, right] = [digitsOf(a), digitsOf(b)]
  if (left === undefined || right === undefined) return undefined
  const scale = Math.max(left.scale, right.scale)
  // A decimal without a precision has all 38 digits, but its values hardly need them. One that does is a bad record.
  return `DECIMAL(${Math.min(PRECISION_MAX, Math.max(left.whole, right.whole) + scale)},${scale})`
}

/** Returns the table with another type for the field at `path`, or for its elements. */
export function withFieldType(table: TableDefinition, path: readonly string[], type: string): TableDefinition {
  function changed(old: SqlType, [name, ...rest]: readonly string[]): SqlType {
    const same = name === undefined ? [] : [name, ...rest]
    if (old.kind === 'list') return { ...old, element: changed(old.element, same) }
    if (old.kind === 'map') return { ...old, value: changed(old.value, same) }
    if (old.kind === 'scalar') return scalar(type)
    const members = old.members.map((one) => (one.name === name ? { name, type: changed(one.type, rest) } : one))
    return { ...old, members }
  }
  const columns = table.columns.map((column) =>
    column.name === path[0] ? { ...column, type: typeText(changed(parseType(column.type), path.slice(1))) } : column
  )
  return { ...table, columns }
}
