import { debeziumTypes, type Schema } from '@gregor/data'
import type { Config } from '../../../kit/index.ts'
import { hasDebeziumSchemas } from '../settings.ts'
import { type ColumnType, enumSchema, named, plain } from './column-type.ts'
import { bitsType, moneyType, numericType, parseInt64 } from './numbers.ts'
import { arrayType, binaryType, geometryType, hstoreType, pointType } from './structures.ts'
import { dateType, intervalType, timestampType, timeType, zonedTimestampType, zonedTimeType } from './times.ts'

/** A type from the catalog. A domain is described by its base type. */
export interface PostgresType {
  readonly name: string
  /** The length, precision or scale, or -1. */
  readonly modifier: number
  readonly labels?: readonly string[] | undefined
  readonly element?: PostgresType | undefined
}

export const NIL_UUID = '00000000-0000-0000-0000-000000000000'

const textType = (schema: Schema): ColumnType => ({ schema, parse: (text) => text, zero: '' })
const namedText = (name: string) => textType(named('string', name))
const int64: ColumnType = { schema: plain('int64'), parse: parseInt64, zero: 0 }
const plainTexts =
  'text varchar bpchar char name citext isbn inet cidr macaddr macaddr8 int4range int8range numrange tsrange tstzrange daterange'

const fixedTypes = new Map<string, ColumnType>([
  ...plainTexts.split(' ').map((name) => [name, textType(plain('string'))] as const),
  ['bool', { schema: plain('boolean'), parse: (text) => text.startsWith('t'), zero: false }],
  ['int2', { schema: plain('int16'), parse: Number, zero: 0 }],
  ['int4', { schema: plain('int32'), parse: Number, zero: 0 }],
  ['int8', int64],
  ['oid', int64],
  ['float4', { schema: plain('float32'), parse: (text) => Math.fround(Number(text)), zero: 0 }],
  ['float8', { schema: plain('float64'), parse: Number, zero: 0 }],
  ['json', namedText(debeziumTypes.json)],
  ['jsonb', namedText(debeziumTypes.json)],
  ['uuid', namedText(debeziumTypes.uuid)],
  ['xml', namedText(debeziumTypes.xml)],
  ['ltree', namedText(debeziumTypes.ltree)],
  ['tsvector', namedText(debeziumTypes.tsvector)],
  ['timetz', zonedTimeType],
  ['point', pointType],
  ['geometry', geometryType('Geometry')],
  ['geography', geometryType('Geography')]
])

/** Returns undefined if the column is skipped because its type is unknown. */
export function columnTypeOf(config: Config, type: PostgresType): ColumnType | undefined {
  const known = knownType(config, type)
  if (known || !config.boolean('include.unknown.datatypes')) return known
  if (!hasDebeziumSchemas(config)) return textType(plain('string'))
  return binaryType(config.string('binary.handling.mode'), (text) => Buffer.from(text))
}

function knownType(config: Config, { name, modifier, labels, element }: PostgresType): ColumnType | undefined {
  if (labels) return textType(enumSchema(labels))
  if (element) {
    // PostGIS separates the elements of its arrays with colons.
    const items = element.name.startsWith('geo') ? undefined : knownType(config, element)
    return items && arrayType(items)
  }
  const timeMode = config.string('time.precision.mode')
  switch (name) {
    case 'numeric':
      return numericType(config, modifier)
    case 'money':
      return moneyType(config, modifier)
    case 'bit':
    case 'varbit':
      return bitsType(modifier)
    case 'bytea':
      return binaryType(config.string('binary.handling.mode'), (text) => Buffer.from(text.slice(2), 'hex'))
    case 'date':
      return dateType(timeMode)
    case 'time':
      return timeType(timeMode, modifier)
    case 'timestamp':
      return timestampType(timeMode, modifier)
    case 'timestamptz':
      return zonedTimestampType(modifier)
    case 'interval':
      return intervalType(config.string('interval.handling.mode'), !hasDebeziumSchemas(config))
    case 'hstore':
      return hstoreType(config.string('hstore.handling.mode'))
    case 'json':
    case 'jsonb':
    case 'uuid':
      // Debezium's fallback is an empty string, which is not valid for these types, so a sink could not store it.
      return { ...fixedTypes.get(name)!, zero: hasDebeziumSchemas(config) ? '' : name === 'uuid' ? NIL_UUID : '{}' }
    default:
      return fixedTypes.get(name)
  }
}
