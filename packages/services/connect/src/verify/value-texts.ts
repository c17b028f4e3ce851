import { isSameJson, parseJson } from '@gregor/data'
import type { Engine } from '../connectors/database/config/jdbc-url.ts'
import type { Column, ColumnKind } from '../connectors/database/database.ts'
import type { ComparedColumn } from './compare.ts'

/** Returns the SQL for a value's text. The argument is the quoted name of the column. */
type Text = (column: string) => string

export interface Texts extends Pick<ComparedColumn, 'isSame'> {
  readonly source: Text
  readonly target: Text
}

/** A cast to text would drop the padding of `char(n)`, and IS NULL also holds for a composite of NULLs. */
const printed: Text = (value) => `CASE num_nulls(${value}) WHEN 0 THEN concat(${value}) END`
const mysqlPrinted: Text = (value) => `CAST(${value} AS CHAR)`
const formatted =
  (format: string): Text =>
  (value) =>
    `coalesce(to_char(${value}, '${format}'), ${value}::text)`

const INTERVAL_PARTS = { year: 'Y', month: 'M', day: 'DT', hour: 'H', minute: 'M', second: 'S' }

/** How PostgreSQL and MySQL can print a value alike, although its columns have different types. */
const forms = {
  number: {
    postgres: (value, { type, kind }) =>
      `trim_scale(${value}${kind === 'boolean' ? '::int' : type === 'money' ? '' : '::text'}::numeric)::text`,
    mysql: (value) => `IF(LOCATE('.', ${value}), TRIM(TRAILING '.' FROM TRIM(TRAILING '0' FROM ${value})), ${value})`
  },
  // MySQL prints only six digits of a FLOAT, unless it is widened.
  float: { postgres: (value) => `${value}::text::float8::text`, mysql: (value) => mysqlPrinted(`${value} + 0e0`) },
  bytes: { postgres: (value) => `encode(${value}, 'hex')`, mysql: (value) => `LOWER(HEX(${value}))` },
  bits: { postgres: (value) => `ltrim(${value}::text, '0')`, mysql: (value) => `TRIM(LEADING '0' FROM BIN(${value}))` },
  date: { postgres: printed, mysql: mysqlPrinted },
  time: { postgres: formatted('HH24:MI:SS.US'), mysql: (value) => `TIME_FORMAT(${value}, '%H:%i:%s.%f')` },
  timestamp: {
    postgres: formatted('YYYY-MM-DD HH24:MI:SS.US'),
    mysql: (value) => `DATE_FORMAT(${value}, '%Y-%m-%d %H:%i:%s.%f')`
  },
  duration: {
    postgres: (value) =>
      Object.entries(INTERVAL_PARTS)
        .map(([part, mark]) => `trim_scale(extract(${part} FROM ${value})::numeric) || '${mark}'`)
        .reduce((text, part) => `${text} || ${part}`, "'P'"),
    mysql: mysqlPrinted
  },
  json: { postgres: (value) => `to_jsonb(${value})::text`, mysql: mysqlPrinted },
  text: { postgres: printed, mysql: mysqlPrinted }
} satisfies Record<string, Record<Engine, (value: string, column: Column) => string>>

type Form = keyof typeof forms

const kindForms: Partial<Record<ColumnKind, Form>> = {
  integer: 'number',
  decimal: 'number',
  boolean: 'number',
  float: 'float',
  bytes: 'bytes',
  bits: 'bits',
  date: 'date',
  time: 'time',
  timestamp: 'timestamp',
  timestamptz: 'timestamp',
  json: 'json',
  hstore: 'json',
  text: 'text'
}

/** In JSON, other values are written in a form that depends on the connectors' configs. */
const jsonElements: ReadonlySet<ColumnKind> = new Set(['integer', 'float', 'boolean', 'text'])

/** Returns how to compare a source column with its copy, or undefined if their types have no common text. */
export function textsOf(source: Column, target: Column, engine: Engine): Texts | undefined {
  const isSameType = source.type === target.type && source.scale === target.scale
  if (engine === 'postgres' && (isSameType || (source.isArray && target.isArray)))
    return { source: printed, target: printed }
  const form = commonForm(source, target, engine)
  if (form === undefined) return undefined
  const isWidened = engine === 'mysql' && source.type === 'real' && target.type === 'float'
  return {
    source: (value) => forms[form].postgres(isWidened ? `${value}::float8` : value, source),
    target: (value) => forms[form][engine](value, target),
    isSame: engine === 'mysql' ? { json: isSameDocument, float: isSameFloat }[form as string] : undefined
  }
}

function commonForm(source: Column, target: Column, engine: Engine): Form | undefined {
  if (!source.isArray && !target.isArray) {
    if (source.type === 'oid' && target.kind === 'integer') return 'number'
    if (source.kind === 'interval' && target.kind === 'text' && engine === 'mysql') return 'duration'
    if (/varying|varbit/.test(source.type) && target.kind === 'text') return 'text'
  }
  const own = source.isArray ? (jsonElements.has(source.kind) ? 'json' : undefined) : kindForms[source.kind]
  const copied = target.isArray ? undefined : kindForms[target.kind]
  // MariaDB stores JSON as text.
  if (own === copied || (own === 'json' && copied === 'text' && engine === 'mysql')) return own
  if ([own, copied].every((form) => form === 'number' || form === 'float')) return 'number'
  return copied === 'text' && !source.isArray && (own === 'number' || own === 'date' || own === 'json')
    ? 'text'
    : undefined
}

const isSameFloat = (source: string, target: string): boolean => Number(source) === Number(target)

function isSameDocument(source: string, target: string): boolean {
  const [own, copied] = [parseJson(source), parseJson(target)]
  return own.ok && copied.ok && isSameJson(own.value, copied.value)
}
