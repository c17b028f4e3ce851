import {
  debeziumTypes,
  decimalBytes,
  isDebeziumTime,
  isTextDecimal,
  logicalTypes,
  RecordError,
  scaleOf,
  type Schema,
  type Value
} from '@gregor/data'
import { uuidOf } from '@gregor/data/debezium'
import type { ColumnType } from './column-type.ts'
import type { PostgresType } from './lookup.ts'

/**
 * The types whose default value Debezium includes in the schema. Each type maps to the text that is substituted for a
 * computed default.
 */
const computedDefaults = new Map([
  ...['int2', 'int4', 'int8', 'float4', 'float8', 'varbit', 'bit'].map((name) => [name, '0'] as const),
  ...['text', 'varchar', 'bpchar', 'xml'].map((name) => [name, ''] as const),
  ['numeric', '0.0'],
  ['bool', 'false'],
  ['json', '{}'],
  ['jsonb', '{}'],
  ['uuid', '00000000-0000-0000-0000-000000000000'],
  ['date', '1970-01-01'],
  ['time', '00:00:00'],
  ['timestamp', '1970-01-01 00:00:00'],
  ['timestamptz', '1970-01-01 00:00:00+00'],
  ['interval', '00:00:00']
])

export const isComputed = (expression: string): boolean =>
  /^\(?[\w.]+\(.*\)|^(?:current_(?:date|time|timestamp)|localtime|localtimestamp)$/is.test(expression)

function defaultText(type: PostgresType, expression: string): string | undefined {
  if (isComputed(expression)) return computedDefaults.get(type.name)
  if (/^(?:[\d.]+|true|false)$/.test(expression)) return expression
  return /^'((?:[^']|'')*)'::[^']+$/.exec(expression)?.[1]!.replaceAll("''", "'")
}

/** Derives the default value for a column's schema from the default expression in the catalog. */
export function defaultOf(type: PostgresType, column: ColumnType, expression: string): Value | undefined {
  const { schema } = column
  if (schema.type === 'struct' || !(type.labels || computedDefaults.has(type.name))) return undefined
  const text = defaultText(type, expression)
  // An integer column can have a default such as 1.5, which PostgreSQL rounds only when it inserts a row.
  if (text === undefined || (/^int\d/.test(type.name) && text.includes('.'))) return undefined
  if (schema.name === logicalTypes.decimal) return decimalBytes(text, scaleOf(schema))
  if (type.name === 'numeric' && schema.type === 'string' && type.modifier >= 0 && /\d$/.test(text)) {
    const [whole, fraction = ''] = text.split('.')
    const zeros = (column.zero as string).slice(2)
    return zeros === '' ? whole : `${whole}.${fraction.padEnd(zeros.length, '0')}`
  }
  try {
    return column.parse(text)
  } catch (error) {
    if (error instanceof RecordError) return undefined
    throw error
  }
}

/** Returns Debezium's placeholder for an unchanged TOAST value, or undefined if the schema cannot represent one. */
export function placeholderOf(schema: Schema, text: string): Value | undefined {
  if (schema.type === 'string') return text
  if (schema.type === 'bytes' && schema.name !== logicalTypes.decimal) return Buffer.from(text)
  if (schema.type === 'map') return new Map([[text, text]])
  if (schema.type !== 'array') return undefined
  if (/^(?:int|float)/.test(schema.items.type)) return [...Buffer.from(text)]
  const item = schema.items.name === debeziumTypes.uuid ? uuidOf(Buffer.from(text)) : placeholderOf(schema.items, text)
  return item === undefined ? undefined : [item]
}

/** Whether a reader can tell the placeholder from data. In an array of numbers, for example, it is just numbers. */
export function showsPlaceholder(schema: Schema): boolean {
  if (schema.type === 'array') return showsPlaceholder(schema.items)
  if (schema.type === 'bytes' || schema.type === 'map') return schema.name === undefined
  const isTyped = isTextDecimal(schema) || isDebeziumTime(schema.name) || schema.name === debeziumTypes.uuid
  return schema.type === 'string' && !isTyped
}
