import {
  countedTime,
  type DecimalLogical,
  decimalOfText,
  type Json,
  type JsonNumber,
  type JsonObject,
  parseJson,
  parseTemporal,
  printJson,
  RecordError,
  rescaled,
  type Schema,
  type Temporal,
  type Value
} from '@gregor/data'
import { avroTypeOf, type AvroWriter } from '@gregor/schemas'
import type { Column } from '../../engine/database.ts'
import { parseType, type SqlType } from '../../engine/types.ts'

/** How a column is stored. `valueOf` converts the JSON that `jsonObjectOf` prints for a value other than NULL. */
interface Stored {
  readonly schema: Schema
  readonly valueOf: (json: Json) => Value
}

const optional = true
const DAY_NANOS = 86_400_000_000_000n

const orNull = ({ valueOf }: Stored, json: Json): Value => (json === null ? null : valueOf(json))

/** The message does not quote the value, because it becomes part of the query's status. */
function unfit(type: string): never {
  throw new RecordError(`a value of the type ${type} is out of the range of its Avro type`)
}

function decimal(type: string, precision: number, scale: number): Stored {
  const logical: DecimalLogical = {
    kind: 'decimal',
    precision,
    scale,
    read: (value) => ({ unscaled: value as bigint, scale }),
    write: ({ unscaled }) => unscaled
  }
  return {
    schema: { type: 'int64', optional, logical },
    valueOf: (json) => rescaled(decimalOfText((json as JsonNumber).text)!, scale, precision)?.unscaled ?? unfit(type)
  }
}

const time = (type: string, temporal: Temporal): Stored => ({
  schema: { type: 'int64', optional, logical: countedTime(temporal, true) },
  valueOf: (json) => parseTemporal(temporal, json as string) ?? unfit(type)
})

function scalarOf(type: string): Stored {
  const [precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(type)?.slice(1).map(Number) ?? []
  if (scale !== undefined) return decimal(type, precision!, scale)
  // Most readers support at most 38 digits.
  if (/^(?:U?HUGEINT|UBIGINT)$/.test(type)) return decimal(type, type === 'UBIGINT' ? 20 : 38, 0)
  if (type === 'DATE') return time(type, { kind: 'date', nanos: DAY_NANOS })
  if (type === 'TIME') return time(type, { kind: 'time', nanos: 1000n })
  if (type.startsWith('TIMESTAMP')) return time(type, { kind: 'timestamp', nanos: type.endsWith('_NS') ? 1n : 1000n })
  if (type === 'BOOLEAN') return { schema: { type: 'boolean', optional }, valueOf: (json) => json }
  if (type === 'BLOB')
    return { schema: { type: 'bytes', optional }, valueOf: (json) => Buffer.from(json as string, 'base64') }
  if (/^(?:UINTEGER|BIGINT)$/.test(type))
    return { schema: { type: 'int64', optional }, valueOf: (json) => BigInt((json as JsonNumber).text) }
  const number = /^(?:U?(?:TINY|SMALL)INT|INTEGER)$/.test(type)
    ? 'int32'
    : ({ FLOAT: 'float32', DOUBLE: 'float64' } as const)[type]
  // NaN and the infinities are strings.
  if (number)
    return {
      schema: { type: number, optional },
      valueOf: (json) => Number(typeof json === 'string' ? json : (json as JsonNumber).text)
    }
  const isJson = /^(?:JSON$|VARIANT$|UNION\()/.test(type)
  return {
    schema: { type: 'string', optional },
    valueOf: (json) => (typeof json === 'string' && !isJson ? json : printJson(json))
  }
}

/** A record is named after its place, so that its name stays the same if other columns are added. */
function storedOf(type: SqlType, place: string): Stored {
  if (type.kind === 'scalar') return scalarOf(type.name)
  if (type.kind === 'list') {
    const item = storedOf(type.element, place)
    return {
      schema: { type: 'array', optional, items: item.schema },
      valueOf: (json) => (json as Json[]).map((one) => orNull(item, one))
    }
  }
  if (type.kind === 'map') {
    const item = storedOf(type.value, place)
    return {
      schema: { type: 'map', optional, keys: { type: 'string', optional: false }, values: item.schema },
      valueOf: (json) => new Map(Array.from(json as JsonObject, ([key, one]) => [key, orNull(item, one)]))
    }
  }
  const names = type.members.map(({ name }, index) => name || `_${index + 1}`)
  const members = type.members.map((member, index) =>
    storedOf(member.type, `${place}_${names[index]!.replaceAll('.', '_')}`)
  )
  return {
    schema: {
      type: 'struct',
      optional,
      name: place,
      fields: members.map(({ schema }, index) => ({ name: names[index]!, schema }))
    },
    valueOf: (json) => Array.from((json as JsonObject).values(), (one, index) => orNull(members[index]!, one))
  }
}

export interface AvroRows {
  readonly schema: string
  /** The name of each column's field. Avro allows only letters, digits and underscores. */
  readonly fields: readonly string[]
  /** Appends a row. Throws a RecordError if a value does not fit. */
  readonly write: (output: AvroWriter, json: string) => void
}

/** `name` affects only the names of the records in the schema, and not the bytes of a row. */
export function avroRowsOf(columns: readonly Column[], name = 'row'): AvroRows {
  const root = storedOf(
    { kind: 'struct', members: columns.map((column) => ({ ...column, type: parseType(column.type) })) },
    name
  )
  const { json, write } = avroTypeOf({ ...root.schema, optional: false }, (stored) => ({
    stored,
    convert: (value) => value
  }))
  return {
    schema: JSON.stringify(json),
    fields: (json as { fields: { name: string }[] }).fields.map((field) => field.name),
    write(output, text) {
      const row = parseJson(text)
      write(output, root.valueOf(row.ok ? row.value : unfit('JSON')))
    }
  }
}
