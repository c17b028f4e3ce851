import {
  anySchema,
  debeziumTypes,
  isConnectTime,
  isDebeziumTime,
  isJsonObject,
  type Json,
  JsonNumber,
  logicalOf,
  logicalTypes,
  PRECISION,
  type Schema,
  timeTypes
} from '@gregor/data'
import { isConnect, type ReaderDialect } from '../language.ts'
import { AVRO_NAMESPACE, AVRO_PRECISION } from '../names.ts'
import { bigDecimal, decimalOf } from './decimal.ts'
import type { AvroType, UnionType } from './model.ts'

export type Branch = Exclude<AvroType, UnionType>

const physicalTypes = {
  boolean: 'boolean',
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  string: 'string',
  enum: 'string',
  bytes: 'bytes',
  fixed: 'bytes'
} as const

const textOf = (json: Json | undefined): string | undefined =>
  typeof json === 'string' ? json : json instanceof JsonNumber ? json.text : undefined

type Annotations = Pick<Schema, 'name' | 'version' | 'doc' | 'parameters' | 'logical'>

/** Returns what a type's name, its logical type and the properties of Kafka Connect's converter say about it. */
export function annotationsOf(type: Branch, dialect: ReaderDialect): Annotations {
  if (dialect === 'standard') return {}
  const { properties } = type
  const decimal = decimalPartsOf(type, dialect)
  const time = timeTypeOf(type, dialect)
  const [logicalName, zone] = [decimal.name ?? time?.name, time?.parameters ?? {}]
  if (dialect === 'bare')
    return { ...(logicalName !== undefined && { name: logicalName }), parameters: zone, ...decimal }
  const [connectName, version, doc] = ['name', 'version', 'doc'].map((key) => textOf(properties.get(`connect.${key}`)))
  const ownName = 'name' in type && !type.name.startsWith(`${AVRO_NAMESPACE}.ConnectDefault`) ? type.name : undefined
  const isDebezium = dialect !== 'confluent' && isDebeziumTime(connectName)
  const name = decimal.name ?? (isDebezium ? connectName : logicalName) ?? connectName ?? ownName
  const given = properties.get('connect.parameters')
  const entries = isJsonObject(given) ? Array.from(given, ([key, value]) => [key, textOf(value) ?? ''] as const) : []
  const parameters = { ...decimal.parameters, ...zone, ...Object.fromEntries(entries) }
  return {
    ...decimal,
    ...(name !== undefined && { name }),
    ...(version !== undefined && { version: Number(version) }),
    ...(doc !== undefined && { doc }),
    ...(Object.keys(parameters).length > 0 && { parameters })
  }
}

function timeTypeOf({ kind, properties }: Branch, dialect: ReaderDialect): (typeof timeTypes)[string] {
  const name = textOf(properties.get('logicalType'))
  // The specification has no time of day in nanoseconds.
  const time = name === undefined || name === 'time-nanos' ? undefined : timeTypes[name]
  const fits = time?.type === (kind === 'int' ? 'int32' : kind === 'long' ? 'int64' : kind)
  return fits && (dialect !== 'confluent' || isConnectTime(time.name)) ? time : undefined
}

function decimalPartsOf(type: Branch, dialect: ReaderDialect): Annotations {
  const decimal = decimalOf(type)
  if (decimal !== undefined && decimal.scale === undefined) return { logical: bigDecimal }
  // Connectors also accept a decimal that the specification calls invalid, such as one without a precision.
  const isLenient = isConnect(dialect) && (type.kind === 'bytes' || type.kind === 'fixed')
  if (isLenient ? type.properties.get('logicalType') !== 'decimal' : decimal === undefined) return {}
  const [scale = '0', precision] = ['scale', 'precision'].map((key) => textOf(type.properties.get(key)))
  const isStated = precision !== undefined && !(isConnect(dialect) && precision === `${AVRO_PRECISION}`)
  return { name: logicalTypes.decimal, version: 1, parameters: { scale, ...(isStated && { [PRECISION]: precision }) } }
}

/** Describes a type without looking inside it. A type that contains others can be anything. */
export function scalarSchemaOf(type: AvroType, dialect: ReaderDialect): Schema {
  if (type.kind === 'union' || !(type.kind in physicalTypes)) return anySchema
  const narrow = type.kind === 'int' ? type.properties.get('connect.type') : undefined
  return {
    type: narrow === 'int8' || narrow === 'int16' ? narrow : physicalTypes[type.kind as keyof typeof physicalTypes],
    optional: false,
    ...annotationsOf(type, dialect),
    ...(type.kind === 'enum' && !isConnect(dialect) && { symbols: { known: type.symbols, fallback: type.default } })
  }
}

const logicalSchemas = new WeakMap<Branch, Schema | undefined>()

/** Returns the schema of a decimal, date or time, and undefined for other types. */
export function logicalSchemaOf(type: Branch): Schema | undefined {
  if (!logicalSchemas.has(type)) {
    let schema = scalarSchemaOf(type, 'full')
    if (type.kind === 'record' && annotationsOf(type, 'full').name === debeziumTypes.variableScaleDecimal) {
      const fields = type.fields.map((field) => ({ name: field.name, schema: scalarSchemaOf(field.type, 'full') }))
      schema = { type: 'struct', optional: false, name: debeziumTypes.variableScaleDecimal, fields }
    }
    logicalSchemas.set(type, schema !== anySchema && logicalOf(schema) !== undefined ? schema : undefined)
  }
  return logicalSchemas.get(type)
}
