import { isUtf8 } from 'node:buffer'
import { groupBy } from '@gregor/base'
import {
  anySchema,
  EnvelopeReader,
  integerOf,
  isJsonArray,
  isJsonObject,
  type Json,
  JsonNumber,
  type JsonObject,
  parseJson,
  RecordError,
  type Schema
} from '@gregor/data'
import { scalar } from '../engine/types.ts'
import { schemaOfColumn, withSchemaMember } from './column-schema.ts'
import { columnsOf, DEPTH_MAX, textColumns, type ValueColumns } from './columns.ts'
import { nonFiniteNames } from './decode/scalar-readers.ts'
import { isTimestamp } from './decode/times.ts'

const COLUMNS_MAX = 1000
/** A nested object that has more than this many distinct keys is treated as a map. */
const MEMBERS_MAX = 200
/** If at least this fraction of a field's values have the same type, the other values are considered invalid. */
const MAJORITY = 2 / 3
/** If at least this share of the records are JSON objects, the other records are considered bad. */
const OBJECTS_MIN = 1 / 3

/** Derives the columns from the values of some records. */
export function inferColumns(values: readonly Buffer[], nanoFields?: ReadonlySet<string>): ValueColumns {
  const parsed = values.flatMap((bytes) => {
    const json = isUtf8(bytes) ? parseJson(bytes.toString()) : undefined
    return json?.ok ? [json.value] : []
  })
  const objects = parsed.filter((json) => isJsonObject(json))
  if (objects.length > 0 && objects.length >= values.length * OBJECTS_MIN) {
    const carried = connectSchemasOf(objects)
    return carried ? columnsOf(carried, 'connect') : columnsOf([objectType(objects, 0)], undefined, nanoFields)
  }
  return parsed.length > 0 && parsed.length === values.length ? columnsOf([typeOf(parsed, 1)]) : textColumns
}

/**
 * Returns undefined unless each object carries a Kafka Connect schema beside its payload. The payload alone would show a
 * date as an integer, and a decimal as a string.
 */
function connectSchemasOf(objects: readonly JsonObject[]): Schema[] | undefined {
  const schemas = objects.map((object) => (object.size === 2 && object.has('payload') ? object.get('schema') : null))
  if (!schemas.every((schema) => isJsonObject(schema) && schema.has('optional'))) return undefined
  const envelopes = new EnvelopeReader({ onMismatch() {} })
  try {
    return [...new Set(schemas.map((schema) => withSchemaMember(envelopes.compile(schema!).schema)))]
  } catch (error) {
    if (!(error instanceof RecordError)) throw error
    return undefined
  }
}

const column = (type: string): Schema => schemaOfColumn(scalar(type))

function kindOf(json: Json): string {
  if (json instanceof JsonNumber || nonFiniteNames.includes(json as string)) return 'number'
  return isJsonArray(json) ? 'array' : typeof json
}

function typeOf(all: readonly Json[], depth: number): Schema {
  const present = all.filter((json) => json !== null)
  if (present.length === 0 || depth > DEPTH_MAX) return anySchema
  const strings = present.filter((json) => typeof json === 'string')
  const groups = strings.length === present.length ? [['string', strings] as const] : [...groupBy(present, kindOf)]
  const [kind, values = []] = groups.find(([, own]) => own.length >= present.length * MAJORITY) ?? []
  switch (kind) {
    case 'boolean':
      return column('BOOLEAN')
    case 'string':
      return column(strings.every(isTimestamp) ? 'TIMESTAMP' : 'VARCHAR')
    case 'number':
      return numberType(values)
    case 'array':
      return { type: 'array', optional: true, items: typeOf((values as Json[][]).flat(), depth + 1) }
    case 'object':
      return objectType(values as JsonObject[], depth)
    default:
      return anySchema
  }
}

function numberType(values: readonly Json[]): Schema {
  const integers = values.map((json) =>
    json instanceof JsonNumber && !/[.e]/i.test(json.text) ? integerOf(json) : undefined
  )
  const fits = (bits: number): boolean =>
    integers.every((value) => value !== undefined && BigInt.asIntN(bits, value) === value)
  return column(fits(64) ? 'BIGINT' : fits(128) ? 'HUGEINT' : 'DOUBLE')
}

function objectType(objects: readonly JsonObject[], depth: number): Schema {
  const entries = objects.flatMap((object) => [...object])
  const byName = [...groupBy(entries, ([name]) => name)]
  const valuesOf = (own: typeof entries): Json[] => own.map(([, value]) => value)
  if (depth > 0 && byName.length > MEMBERS_MAX)
    return { type: 'map', optional: true, keys: column('VARCHAR'), values: typeOf(valuesOf(entries), depth + 1) }
  const frequent = new Set(byName.toSorted(([, a], [, b]) => b.length - a.length).slice(0, COLUMNS_MAX))
  const fields = byName.filter((field) => frequent.has(field))
  return {
    type: 'struct',
    optional: true,
    fields: fields.map(([name, own]) => ({ name, schema: typeOf(valuesOf(own), depth + 1) }))
  }
}
