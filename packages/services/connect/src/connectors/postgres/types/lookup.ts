import { debeziumTypes, type Schema } from '@gregor/data'
import type { Config } from '../../../kit/index.ts'
import { withPostgresType } from '../../../values/postgres-type.ts'
import { hasDebeziumSchemas } from '../settings.ts'
import { type ColumnType, enumSchema, type Fidelity, named, plain } from './column-type.ts'
import { bitsType, moneyType, numericType, parseInt64 } from './numbers.ts'
import { arrayType, binaryType, geometryType, hstoreType, pointType } from './structures.ts'
import {
  dateType,
  numericIntervalType,
  textIntervalType,
  timestampType,
  timeType,
  zonedTimestampType,
  zonedTimeType
} from './times.ts'

/** A type from the catalog. A domain is described by its base type. */
export interface PostgresType {
  readonly name: string
  /** The length, precision or scale, or -1. */
  readonly modifier: number
  readonly labels?: readonly string[] | undefined
  readonly element?: PostgresType | undefined
}

const textType = (schema: Schema): ColumnType => ({ schema, parse: (text) => text, zero: '' })
const namedText = (name: string) => textType(named('string', name))
const int64: ColumnType = { schema: plain('int64'), parse: parseInt64, zero: 0 }
const specialTexts = 'bpchar inet cidr macaddr macaddr8 int4range int8range numrange tsrange tstzrange daterange'
const plainTexts = `text varchar char name citext isbn ${specialTexts}`
/** The types that share their schema with another type. */
const ambiguousTypes = new Set(`json money bit varbit hstore ${specialTexts}`.split(' '))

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

const fidelityOf = (config: Config): Fidelity =>
  hasDebeziumSchemas(config) ? (config.given.has('schema.style') ? 'lossy' : 'checked') : 'exact'

function knownType(config: Config, type: PostgresType): ColumnType | undefined {
  const { name, labels, element } = type
  if (labels) return textType(enumSchema(labels))
  if (element) {
    // PostGIS separates the elements of its arrays with colons.
    const items = element.name.startsWith('geo') ? undefined : knownType(config, element)
    return items && arrayType(items, fidelityOf(config))
  }
  const scalar = scalarType(config, type)
  if (!scalar || hasDebeziumSchemas(config) || !ambiguousTypes.has(name)) return scalar
  return { ...scalar, schema: withPostgresType(scalar.schema, hasVaryingBits(type) ? 'varbit' : name) }
}

const hasVaryingBits = ({ name, modifier }: PostgresType): boolean =>
  name === 'varbit' || (name === 'bit' && modifier < 0)

function scalarType(config: Config, type: PostgresType): ColumnType | undefined {
  const { name, modifier } = type
  const timeMode = config.string('time.precision.mode')
  switch (name) {
    case 'numeric':
      return numericType(config, modifier)
    case 'money':
      return moneyType(config, modifier)
    case 'bit':
    case 'varbit':
      return bitsType(modifier, hasVaryingBits(type), fidelityOf(config))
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
    case 'timetz':
      return zonedTimeType(fidelityOf(config))
    case 'interval':
      return config.string('interval.handling.mode') === 'string'
        ? textIntervalType
        : numericIntervalType(config.given.has('interval.handling.mode'))
    case 'hstore':
      return hstoreType(config.string('hstore.handling.mode'))
    default:
      return fixedTypes.get(name)
  }
}
