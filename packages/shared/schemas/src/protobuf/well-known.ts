import {
  daysOf,
  debeziumTypes,
  decimalIn,
  type Logical,
  logicalOf,
  logicalTypes,
  PRECISION,
  RecordError,
  resolver,
  type Schema,
  temporalText,
  type TimeLogical,
  unscaledBytes,
  type Value
} from '@gregor/data'
import type { Type } from 'protobufjs'

export type Params = ReadonlyMap<string, string>

/** `convert` takes what the Protobuf library has decoded. */
export interface Mapped {
  readonly schema: Schema
  readonly convert: (decoded: unknown) => Value
}

const SECOND = 1_000_000_000n
const DAY_NANOS = 86_400e9
/** The years 1 to 9999, in seconds since 1970. */
const SECONDS_RANGE = [-62_135_596_800, 253_402_300_799] as const

const isBelow = (number: number, end: number): boolean => number >= 0 && number < end

const timestamp: TimeLogical = {
  kind: 'timestamp',
  nanos: 1n,
  isInstant: true,
  read(value) {
    const [seconds, nanos] = value as [number, number]
    const isValid = seconds >= SECONDS_RANGE[0] && seconds <= SECONDS_RANGE[1] && isBelow(nanos, 1e9)
    return isValid ? BigInt(seconds) * SECOND + BigInt(nanos) : undefined
  },
  write(count) {
    const nanos = ((count % SECOND) + SECOND) % SECOND
    return [Number((count - nanos) / SECOND), Number(nanos)]
  }
}

const date: TimeLogical = {
  kind: 'date',
  nanos: BigInt(DAY_NANOS),
  isInstant: false,
  // A date without a year, such as a birthday, has the year 0.
  read: (value) => ((value as number[])[0] === 0 ? undefined : daysOf(...(value as [number, number, number]))),
  write(days) {
    const day = new Date(Number(days) * 86_400_000)
    return [day.getUTCFullYear(), day.getUTCMonth() + 1, day.getUTCDate()]
  }
}

const timeOfDay: Logical = {
  kind: 'time',
  nanos: 1n,
  isInstant: false,
  read(value) {
    const [hours, minutes, seconds, nanos] = value as [number, number, number, number]
    const count = ((hours * 60 + minutes) * 60 + seconds) * 1e9 + nanos
    return Number.isSafeInteger(count) ? count : undefined
  },
  write(count) {
    const seconds = Number(count / SECOND)
    return [Math.trunc(seconds / 3600), Math.trunc(seconds / 60) % 60, seconds % 60, Number(count % SECOND)]
  }
}

const integerIn = (params: Params, name: string): number | undefined =>
  /^-?\d{1,4}$/.test(params.get(name) ?? '') ? Number(params.get(name)) : undefined

const decimal = (params: Params): Logical => ({
  kind: 'decimal',
  precision: integerIn(params, 'precision'),
  scale: integerIn(params, 'scale'),
  read(value) {
    const [bytes, , scale] = value as [Uint8Array, number, number]
    return decimalIn(bytes.length === 0 ? Uint8Array.of(0) : bytes, scale)
  },
  write: ({ unscaled, scale }) => [unscaledBytes(unscaled), String(unscaled).replace('-', '').length, scale]
})

/** The fields are part of the key, because a schema can bring its own definition of these messages. */
const logicalMessages: Partial<Record<string, (params: Params) => Logical>> = {
  '.google.protobuf.Timestamp int64,int32': () => timestamp,
  '.google.type.Date int32,int32,int32': () => date,
  '.google.type.TimeOfDay int32,int32,int32,int32': () => timeOfDay,
  '.confluent.type.Decimal bytes,uint32,int32': decimal
}

/** Describes the messages that stand for a single value, such as a date. */
export const logicalMessage = (type: Type, params: Params): Logical | undefined =>
  logicalMessages[`${type.fullName} ${type.fieldsArray.map((field) => field.type).join()}`]?.(params)

const named = (type: 'int32' | 'int64' | 'string' | 'bytes', name: string): Schema => ({
  type,
  optional: true,
  name,
  version: 1
})

function connectSchemaOf(logical: Logical, isConfluent: boolean): Schema {
  if (logical.kind === 'date') return named('int32', logicalTypes.date)
  if (logical.kind === 'time')
    return isConfluent ? named('int32', logicalTypes.time) : named('int64', debeziumTypes.nanoTime)
  if (logical.kind !== 'decimal')
    return isConfluent ? named('int64', logicalTypes.timestamp) : named('string', debeziumTypes.zonedTimestamp)
  const { scale, precision } = logical
  if (scale !== undefined) {
    const parameters = { scale: `${scale}`, ...(precision !== undefined && { [PRECISION]: `${precision}` }) }
    return { ...named('bytes', logicalTypes.decimal), parameters }
  }
  const fields = [
    { name: 'scale', schema: { type: 'int32', optional: false } },
    { name: 'value', schema: { type: 'bytes', optional: false } }
  ] as const
  return { type: 'struct', optional: true, name: debeziumTypes.variableScaleDecimal, fields }
}

/** Converts such a message to Kafka Connect's type for it. Confluent's converter has only milliseconds. */
export function asConnectType(message: Mapped, isConfluent: boolean): Mapped {
  const schema = connectSchemaOf(logicalOf(message.schema)!, isConfluent)
  // Java prints the fraction of a second in groups of three digits.
  const logical = { ...timestamp, write: (count: bigint) => temporalText(timestamp, count, 'Z') }
  const anyDate = { ...date, read: (value: Value) => daysOf(...(value as [number, number, number])) }
  const writer = schema.name === logicalTypes.date ? { ...message.schema, logical: anyDate } : message.schema
  const resolve = resolver(writer, schema.type === 'string' ? { ...schema, logical } : schema, {
    onMismatch({ json }) {
      const isCoarse = schema.name === logicalTypes.time || schema.name === logicalTypes.timestamp
      const advice = isCoarse ? ' To read times finer than milliseconds, set the converter to protobuf.' : ''
      throw new RecordError(`The value ${json.slice(0, 100)} does not fit its type, ${schema.name}.${advice}`)
    }
  })
  return { schema, convert: (decoded) => resolve(message.convert(decoded)) }
}
