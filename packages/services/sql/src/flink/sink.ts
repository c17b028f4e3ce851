import type { Column } from '../engine/database.ts'
import { createTable, familyOf, flinkName, flinkType, type Options, precisionOf, untranslatable } from './dialect.ts'

/** Flink's default of one hour exceeds the brokers' default for transaction.max.timeout.ms. */
const TRANSACTION_TIMEOUT_MS = 900_000

export interface Sink {
  readonly topic: string
  readonly columns: readonly Column[]
  /** The key columns of a view. A stream has none. */
  readonly key: readonly string[] | undefined
}

/** Flink's JSON format appends `Z` (UTC) only to timestamps of type TIMESTAMP_LTZ. */
export const sinkType = (type: string): string =>
  familyOf(type) === 'timestamp' ? `TIMESTAMP_LTZ(${precisionOf(type)})` : flinkType(type)

/** The table consists of `columns` followed by `__key`. A stream's table also has `__timestamp`. */
export function sinkStatement(name: string, { topic, columns, key }: Sink, connection: Options): string {
  const lines = [
    ...columns.map((column) => `${flinkName(column.name)} ${sinkType(column.type)}`),
    '`__key` STRING',
    key ? 'PRIMARY KEY (`__key`) NOT ENFORCED' : "`__timestamp` TIMESTAMP_LTZ(3) METADATA FROM 'timestamp'"
  ]
  // Flink writes an update as a tombstone and a value. The buffer keeps only the last record of a key per checkpoint.
  const buffer = { 'sink.buffer-flush.max-rows': '1000000', 'sink.buffer-flush.interval': '1 h' }
  return createTable(name, lines, {
    connector: key ? 'upsert-kafka' : 'kafka',
    topic,
    ...connection,
    'properties.transaction.timeout.ms': String(TRANSACTION_TIMEOUT_MS),
    'sink.delivery-guarantee': 'exactly-once',
    'sink.transactional-id-prefix': `flink-${topic}`,
    ...(key ? buffer : { 'key.fields': '__key' }),
    'key.format': 'raw',
    'value.format': 'json',
    'value.fields-include': 'EXCEPT_KEY',
    'value.json.timestamp-format.standard': 'ISO-8601',
    'value.json.encode.decimal-as-plain-number': 'true'
  })
}

export interface KeyPart {
  readonly sql: string
  readonly type: string
}

/** Returns the record key of a view's row. It must equal the key that Gregor writes, byte for byte. */
export function viewKey(parts: readonly KeyPart[]): string {
  const [first] = parts
  if (first === undefined) return "'[]'"
  if (parts.length > 1)
    return `'[' || ${parts.map((part) => `COALESCE(${jsonOf(part)}, 'null')`).join(" || ',' || ")} || ']'`
  const text = textOf(first)
  const escaped = `CASE WHEN TRIM(LEADING '\\' FROM ${text}) = '[null]' THEN '\\' || ${text} ELSE ${text} END`
  return `COALESCE(${familyOf(first.type) === 'text' ? escaped : text}, '[null]')`
}

function jsonOf(part: KeyPart): string {
  const family = familyOf(part.type)
  if (family === 'text') return `CASE WHEN ${part.sql} IS NOT NULL THEN JSON_STRING(${part.sql}) END`
  return family === 'timestamp' || family === 'date' ? `'"' || ${textOf(part)} || '"'` : textOf(part)
}

function textOf({ sql, type }: KeyPart): string {
  const family = familyOf(type)
  if (family === 'text') return sql
  if (family === 'integer' || family === 'date') return `CAST(${sql} AS STRING)`
  if (family === 'boolean') return `LOWER(CAST(${sql} AS STRING))`
  // The engines print fractions differently, so the same row would get two keys.
  if (family !== 'timestamp') throw untranslatable(`a key column of the type ${type}`)
  return `REGEXP_REPLACE(REPLACE(CAST(CAST(${sql} AS ${flinkType(type)}) AS STRING), ' ', 'T'), '\\.?0*$', '') || 'Z'`
}
