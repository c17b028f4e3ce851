import { quoteText } from '../engine/quote.ts'
import { parseType, type SqlType, typeText } from '../engine/types.ts'
import { SqlError } from '../sql-error.ts'

/** Flink reserves many ordinary words, such as `dateTime`, so every name is quoted. */
export const flinkName = (name: string): string => `\`${name.replaceAll('`', '``')}\``

export const untranslatable = (what: string, position?: number): SqlError =>
  new SqlError('unsupported', `Gregor cannot translate ${what} to Flink SQL.`, position)

export type Family = 'integer' | 'decimal' | 'float' | 'text' | 'boolean' | 'timestamp' | 'date' | 'interval' | 'null'

/**
 * HUGEINT is included because it is the type of an integer sum in Gregor. Unsigned types map to the next larger signed
 * type.
 */
const scalars: Readonly<Record<string, readonly [Family, string]>> = {
  BOOLEAN: ['boolean', 'BOOLEAN'],
  TINYINT: ['integer', 'TINYINT'],
  SMALLINT: ['integer', 'SMALLINT'],
  INTEGER: ['integer', 'INT'],
  BIGINT: ['integer', 'BIGINT'],
  HUGEINT: ['integer', 'BIGINT'],
  UTINYINT: ['integer', 'SMALLINT'],
  USMALLINT: ['integer', 'INT'],
  UINTEGER: ['integer', 'BIGINT'],
  FLOAT: ['float', 'FLOAT'],
  DOUBLE: ['float', 'DOUBLE'],
  VARCHAR: ['text', 'STRING'],
  DATE: ['date', 'DATE'],
  TIMESTAMP: ['timestamp', 'TIMESTAMP(6)'],
  TIMESTAMP_NS: ['timestamp', 'TIMESTAMP(9)'],
  'TIMESTAMP WITH TIME ZONE': ['timestamp', 'TIMESTAMP(6)']
}

export const precisionOf = (type: string): number => (type === 'TIMESTAMP_NS' ? 9 : 6)

export function familyOf(type: string): Family | 'list' | 'other' {
  if (type.endsWith('[]')) return 'list'
  if (type.startsWith('DECIMAL')) return 'decimal'
  if (type === 'INTERVAL') return 'interval'
  return type === '"NULL"' ? 'null' : (scalars[type]?.[0] ?? 'other')
}

/** Returns the Flink type for a DuckDB type. */
export const flinkType = (type: string): string => typeOf(parseType(type))

function typeOf(type: SqlType): string {
  if (type.kind === 'list') return `ARRAY<${nestedTypeOf(type.element)}>`
  if (type.kind === 'map' && typeText(type.key) === 'VARCHAR') return `MAP<STRING, ${nestedTypeOf(type.value)}>`
  if (type.kind === 'struct' && type.members.every(({ name }) => name !== ''))
    return `ROW<${type.members.map((member) => `${flinkName(member.name)} ${nestedTypeOf(member.type)}`).join(', ')}>`
  const text = typeText(type)
  const found = familyOf(text) === 'decimal' ? text : scalars[text]?.[1]
  if (found === undefined) throw untranslatable(`the type ${text}`)
  return found
}

/** Flink's JSON format accepts only one timestamp format, and only whole columns can be converted from text. */
function nestedTypeOf(type: SqlType): string {
  if (familyOf(typeText(type)) === 'timestamp') throw untranslatable('a timestamp inside a list, struct or map')
  return typeOf(type)
}

export const timestampLiteral = (timeMs: number): string =>
  `TIMESTAMP '${new Date(timeMs).toISOString().replace('T', ' ').replace('Z', '')}'`

const DAY_MS = 86_400_000

/** Flink allows only two digits for a number of seconds, so longer intervals are written with all their fields. */
export function intervalLiteral(spanMs: number): string {
  if (spanMs >= 0 && spanMs < 100_000) return `INTERVAL '${spanMs / 1000}' SECOND`
  const sizeMs = Math.abs(spanMs)
  const time = new Date(sizeMs).toISOString().slice(11, 23)
  return `INTERVAL '${spanMs < 0 ? '-' : ''}${Math.floor(sizeMs / DAY_MS)} ${time}' DAY(3) TO SECOND(3)`
}

export type Options = Readonly<Record<string, string>>

const optionLines = (options: Options): string =>
  Object.entries(options)
    .map(([name, value]) => `  ${quoteText(name)} = ${quoteText(value)}`)
    .join(',\n')

export const createTable = (name: string, lines: readonly string[], options: Options): string =>
  `CREATE TEMPORARY TABLE ${flinkName(name)} (\n  ${lines.join(',\n  ')}\n) WITH (\n${optionLines(options)}\n)`
