import type { Schema } from './schema.ts'

/** The names of Kafka Connect's logical types. */
export const logicalTypes = {
  date: 'org.apache.kafka.connect.data.Date',
  decimal: 'org.apache.kafka.connect.data.Decimal',
  time: 'org.apache.kafka.connect.data.Time',
  timestamp: 'org.apache.kafka.connect.data.Timestamp'
} as const

/** The names of Debezium's logical types. The zoned and the ISO types are ISO 8601 strings. */
export const debeziumTypes = {
  date: 'io.debezium.time.Date',
  time: 'io.debezium.time.Time',
  microTime: 'io.debezium.time.MicroTime',
  nanoTime: 'io.debezium.time.NanoTime',
  timestamp: 'io.debezium.time.Timestamp',
  microTimestamp: 'io.debezium.time.MicroTimestamp',
  nanoTimestamp: 'io.debezium.time.NanoTimestamp',
  zonedTime: 'io.debezium.time.ZonedTime',
  zonedTimestamp: 'io.debezium.time.ZonedTimestamp',
  isoDate: 'io.debezium.time.IsoDate',
  isoTime: 'io.debezium.time.IsoTime',
  isoTimestamp: 'io.debezium.time.IsoTimestamp',
  interval: 'io.debezium.time.Interval',
  microDuration: 'io.debezium.time.MicroDuration',
  nanoDuration: 'io.debezium.time.NanoDuration',
  variableScaleDecimal: 'io.debezium.data.VariableScaleDecimal',
  bits: 'io.debezium.data.Bits',
  enum: 'io.debezium.data.Enum',
  json: 'io.debezium.data.Json',
  ltree: 'io.debezium.data.Ltree',
  tsvector: 'io.debezium.data.Tsvector',
  uuid: 'io.debezium.data.Uuid',
  xml: 'io.debezium.data.Xml',
  point: 'io.debezium.data.geometry.Point',
  geometry: 'io.debezium.data.geometry.Geometry',
  geography: 'io.debezium.data.geometry.Geography'
} as const

export const isDebeziumTime = (name: string | undefined): boolean => name?.startsWith('io.debezium.time.') === true

/**
 * The schema parameter that marks one of Debezium's timestamp types as an instant. Kafka Connect's own timestamp type
 * has only millisecond precision.
 */
export const TIME_ZONE = 'gregor.time.zone'
export const inUtc = { [TIME_ZONE]: 'UTC' } as const

/** The type for each time that Avro or Parquet can store, by its name in Avro. Kafka Connect's types are preferred. */
export const timeTypes: Partial<
  Record<string, Pick<Schema, 'parameters'> & { type: 'int32' | 'int64'; name: string }>
> = {
  date: { type: 'int32', name: logicalTypes.date },
  'time-millis': { type: 'int32', name: logicalTypes.time },
  'time-micros': { type: 'int64', name: debeziumTypes.microTime },
  'time-nanos': { type: 'int64', name: debeziumTypes.nanoTime },
  'timestamp-millis': { type: 'int64', name: logicalTypes.timestamp },
  'timestamp-micros': { type: 'int64', name: debeziumTypes.microTimestamp, parameters: inUtc },
  'timestamp-nanos': { type: 'int64', name: debeziumTypes.nanoTimestamp, parameters: inUtc },
  'local-timestamp-millis': { type: 'int64', name: debeziumTypes.timestamp },
  'local-timestamp-micros': { type: 'int64', name: debeziumTypes.microTimestamp },
  'local-timestamp-nanos': { type: 'int64', name: debeziumTypes.nanoTimestamp }
}

/** Confluent's converters know only these of the time types. */
export const isConnectTime = (name: string | undefined): boolean =>
  name === logicalTypes.date || name === logicalTypes.time || name === logicalTypes.timestamp

/** A character that is not allowed, a leading digit, or an underscore that would look like the start of an escape. */
const NEEDS_ESCAPE = /\W|^\d|_(?=X[\dA-F]{4}[_\W])/g

/** Returns a name that Avro and Protobuf accept. */
export const escapedName = (name: string): string =>
  name.replaceAll(
    NEEDS_ESCAPE,
    (character) => `_X${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}_`
  )
