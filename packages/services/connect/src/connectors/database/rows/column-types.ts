import {
  debeziumTypes,
  isInstant,
  isTextDecimal,
  JsonNumber,
  logicalTypes,
  scaleOf,
  type Schema,
  temporalOf,
  textDecimalOf,
  type Value
} from '@gregor/data'
import { postgresTypeOf } from '../../../values/postgres-type.ts'
import type { Engine } from '../config/jdbc-url.ts'

/** The type in Postgres and in MySQL. */
type Types = readonly [postgres: string, mysql: string]

const json: Types = ['jsonb', 'json']
const anyNumber: Types = ['numeric', 'decimal(65,30)']
const instant: Types = ['timestamptz', 'datetime(6)']
const temporal = {
  date: ['date', 'date'],
  time: ['time', 'time(6)'],
  timestamp: ['timestamp', 'datetime(6)']
} satisfies Record<string, Types>

const physical = {
  int8: ['smallint', 'tinyint'],
  int16: ['smallint', 'smallint'],
  int32: ['integer', 'int'],
  int64: ['bigint', 'bigint'],
  float32: ['real', 'float'],
  float64: ['double precision', 'double'],
  boolean: ['boolean', 'boolean'],
  string: ['text', 'longtext'],
  bytes: ['bytea', 'longblob'],
  array: json,
  map: json,
  struct: json
} satisfies Record<Schema['type'], Types>

const logical = new Map<string | undefined, Types>([
  [debeziumTypes.variableScaleDecimal, anyNumber],
  [debeziumTypes.json, json],
  [debeziumTypes.uuid, ['uuid', 'char(36)']],
  [debeziumTypes.xml, ['xml', 'longtext']],
  [debeziumTypes.point, ['point', 'json']],
  [debeziumTypes.interval, ['interval', 'varchar(64)']],
  [debeziumTypes.isoDate, temporal.date],
  [debeziumTypes.isoTime, temporal.time],
  [debeziumTypes.isoTimestamp, temporal.timestamp],
  [debeziumTypes.microDuration, ['interval', 'bigint']],
  [debeziumTypes.nanoDuration, ['interval', 'bigint']],
  [debeziumTypes.zonedTime, ['timetz', 'varchar(32)']],
  [debeziumTypes.zonedTimestamp, instant]
])

const sameNames = `bpchar inet cidr macaddr macaddr8 int4range int8range numrange tsrange tstzrange daterange json money
  varbit numeric bytea date time timestamp timestamptz timetz interval uuid jsonb xml point`

/** The types in a Postgres target, by their names in a Postgres source. Every other type is copied as text. */
const postgresTypes = new Map([
  ...sameNames.split(/\s+/).map((name) => [name, name] as const),
  ['bit', 'varbit'],
  ['bool', 'boolean'],
  ['int2', 'smallint'],
  ['int4', 'integer'],
  ['int8', 'bigint'],
  ['oid', 'bigint'],
  ['float4', 'real'],
  ['float8', 'double precision']
])

/** MySQL can index only columns with a maximum length. Up to three columns of these types fit into one primary key. */
const mysqlKeys = new Map([
  ['longtext', 'varchar(255)'],
  ['longblob', 'varbinary(255)']
])

/** Chooses the type of a new column. Without a schema, `sample` is a non-null value of the field. */
export function columnType(engine: Engine, schema: Schema | null, sample: Value, isKey: boolean): string {
  const [postgres, mysql] = schema === null ? typesOfValue(sample, isKey) : typesOfSchema(schema)
  return engine === 'postgres' ? postgres : ((isKey ? mysqlKeys.get(mysql) : undefined) ?? mysql)
}

function typesOfSchema(schema: Schema): Types {
  const [source, types] = [postgresTypeOf(schema), typesOfForm(schema)]
  if (source === undefined) return types
  if (source.endsWith('[]')) return [`${postgresTypes.get(source.slice(0, -2)) ?? 'text'}[]`, 'json']
  if (source === 'bit') return [`bit(${Number(schema.parameters?.['length'] ?? 1)})`, types[1]]
  // MySQL's JSON type would sort the members, and drop duplicates and whitespace.
  return [postgresTypes.get(source) ?? 'text', source === 'json' ? 'longtext' : types[1]]
}

function typesOfForm(schema: Schema): Types {
  const time = temporalOf(schema)
  // Debezium's and Confluent's sinks store Kafka Connect's timestamp type without a time zone.
  if (time !== undefined)
    return isInstant(schema) && schema.name !== logicalTypes.timestamp ? instant : temporal[time.kind]
  if (schema.name === logicalTypes.decimal) {
    const scale = scaleOf(schema)
    return ['numeric', scale >= 0 && scale <= 30 ? `decimal(65,${scale})` : 'longtext']
  }
  if (isTextDecimal(schema)) {
    const scale = textDecimalOf(schema)?.scale ?? -1
    return scale >= 0 && scale <= 30 ? ['numeric', `decimal(65,${scale})`] : anyNumber
  }
  if (schema.name === debeziumTypes.bits) {
    const length = Number(schema.parameters?.['length'])
    return length >= 1 && length <= 64 ? [`bit(${length})`, `bit(${length})`] : ['varbit', 'longblob']
  }
  if (schema.type === 'array' && schema.items.type !== 'array') {
    const [item] = typesOfSchema(schema.items)
    return item === 'jsonb' && schema.items.type !== 'string' ? json : [`${item}[]`, 'json']
  }
  return logical.get(schema.name) ?? physical[schema.type]
}

function typesOfValue(value: Value, isKey: boolean): Types {
  if (typeof value === 'string') return physical.string
  if (typeof value === 'boolean') return physical.boolean
  if (value instanceof Uint8Array) return physical.bytes
  if (typeof value === 'object' && !(value instanceof JsonNumber)) return json
  // A price of 10 can be followed by one of 10.5, so only key columns are assumed to always hold integers.
  return isKey && /^-?\d{1,18}$/.test(value instanceof JsonNumber ? value.text : String(value))
    ? physical.int64
    : anyNumber
}
