import { groupBy } from '@gregor/base'
import { isJsonArray, isJsonObject, type Json, type JsonObject, printJson } from '@gregor/data'
import type { ValueType } from '@gregor/schemas/engine'
import { DECIMAL_DIGITS_MAX, DEPTH_MAX, type EncodedType } from './columns.ts'

const SOURCE_COLUMN = '__debezium.source.column.'

const plainKinds = new Map<unknown, 'boolean' | 'int32' | 'int64' | 'float' | 'double' | 'string' | 'bytes'>([
  ['boolean', 'boolean'],
  ['int8', 'int32'],
  ['int16', 'int32'],
  ['int32', 'int32'],
  ['int64', 'int64'],
  ['float', 'float'],
  ['double', 'double'],
  ['string', 'string'],
  ['bytes', 'bytes']
])

const logicalTypes = new Map<unknown, EncodedType>([
  ['org.apache.kafka.connect.data.Date', { kind: 'date', encoding: 'days' }],
  ['org.apache.kafka.connect.data.Time', { kind: 'time', encoding: 'millis' }],
  ['org.apache.kafka.connect.data.Timestamp', { kind: 'timestamp', encoding: 'millis' }],
  ['io.debezium.time.Date', { kind: 'date', encoding: 'days' }],
  ['io.debezium.time.Time', { kind: 'time', encoding: 'millis' }],
  ['io.debezium.time.MicroTime', { kind: 'time', encoding: 'micros' }],
  ['io.debezium.time.Timestamp', { kind: 'timestamp', encoding: 'millis' }],
  ['io.debezium.time.MicroTimestamp', { kind: 'timestamp', encoding: 'micros' }],
  ['io.debezium.time.ZonedTimestamp', { kind: 'timestamp' }]
])

/**
 * Returns the type of records that carry a Kafka Connect schema beside their payload, or undefined for other records.
 * The payload alone would show a date as an integer, and a decimal as a string.
 */
export function typeWithConnectSchema(objects: readonly JsonObject[]): ValueType | undefined {
  const schemas = objects.map((object) =>
    object.size === 2 && object.has('payload') ? object.get('schema') : undefined
  )
  if (!schemas.every((schema) => isJsonObject(schema) && schema.has('optional'))) return undefined
  const distinct = new Map(schemas.map((schema) => [printJson(schema!), schema]))
  const payload = Array.from(distinct.values(), (schema) => typeOf(schema, 0)).reduce((a, b) => merged(a, b))
  return {
    kind: 'record',
    fields: [
      { name: 'schema', type: { kind: 'any' } },
      { name: 'payload', type: payload }
    ]
  }
}

/**
 * If a field's time unit or binary decimal scale has changed, the field becomes JSON, because either unit or scale would
 * decode some of its values incorrectly.
 */
function merged(a: EncodedType, b: EncodedType): EncodedType {
  if (JSON.stringify(a) === JSON.stringify(b)) return a
  if (a.kind === 'record' && b.kind === 'record') {
    const fields = Array.from(
      groupBy([...a.fields, ...b.fields], ({ name }) => name),
      ([name, own]) => ({
        name,
        type: merged(own[0]!.type, own.at(-1)!.type)
      })
    )
    return { kind: 'record', fields }
  }
  if (a.kind === 'decimal' && b.kind === 'decimal' && a.encoding === b.encoding) {
    const scale = Math.max(a.scale, b.scale)
    const precision = Math.max(a.precision - a.scale, b.precision - b.scale) + scale
    if (a.scale === b.scale || a.encoding === 'text') return { ...a, precision, scale }
  }
  return { kind: [a, b].every(({ kind }) => kind === 'int32' || kind === 'int64') ? 'int64' : 'any' }
}

function typeOf(schema: Json | undefined, depth: number): EncodedType {
  if (!isJsonObject(schema) || depth > DEPTH_MAX) return { kind: 'any' }
  const known = decimalOf(schema) ?? logicalTypes.get(schema.get('name'))
  if (known !== undefined) return known
  const [type, fields] = [schema.get('type'), schema.get('fields')]
  if (type === 'array') return { kind: 'list', element: typeOf(schema.get('items'), depth + 1) }
  // Kafka Connect writes a map with non-string keys as an array of pairs.
  if (type === 'map' && typeOf(schema.get('keys'), depth + 1).kind === 'string')
    return { kind: 'map', element: typeOf(schema.get('values'), depth + 1) }
  if (type !== 'struct' || fields === undefined || !isJsonArray(fields)) return { kind: plainKinds.get(type) ?? 'any' }
  return {
    kind: 'record',
    fields: fields.flatMap((field) => {
      const name = isJsonObject(field) ? field.get('field') : undefined
      return typeof name === 'string' ? [{ name, type: typeOf(field, depth + 1) }] : []
    })
  }
}

function decimalOf(schema: JsonObject): EncodedType | undefined {
  const parameters = schema.get('parameters')
  if (!isJsonObject(parameters)) return undefined
  const decimal = (precision: number, scale: number, encoding: 'text' | 'unscaled'): EncodedType | undefined =>
    Number.isInteger(precision) && Number.isInteger(scale) && precision > 0 && scale >= 0
      ? { kind: 'decimal', precision: Math.max(precision, scale), scale, encoding }
      : undefined
  const number = (name: string): number => Number(parameters.get(name))
  if (schema.get('name') === 'org.apache.kafka.connect.data.Decimal')
    return decimal(number('connect.decimal.precision') || DECIMAL_DIGITS_MAX, number('scale'), 'unscaled')
  if (schema.get('type') !== 'string' || parameters.get(`${SOURCE_COLUMN}type`) !== 'NUMERIC') return undefined
  const fixed = decimal(number(`${SOURCE_COLUMN}length`), number(`${SOURCE_COLUMN}scale`), 'text')
  return fixed ?? { kind: 'double', encoding: 'text' }
}
