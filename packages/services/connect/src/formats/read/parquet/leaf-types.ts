import { isUtf8 } from 'node:buffer'
import type { SchemaElement } from 'hyparquet'
import { DEFAULT_PARSERS, parseFloat16 } from 'hyparquet/src/convert.js'
import { bufferOf, inUtc, logicalTypes, type PrimitiveType, type Schema, unscaledBytes, type Value } from '@gregor/data'
import { UnreadableFile } from '../reader.ts'

export interface LeafType {
  readonly schema: Schema
  /** Converts a physical value. */
  readonly convert: (value: never) => Value
}

const NANOS_PER_DAY = 86_400_000_000_000n
const JULIAN_DAY_OF_EPOCH = 2_440_588n

const timeNames = {
  TIME: { MILLIS: logicalTypes.time, MICROS: 'io.debezium.time.MicroTime', NANOS: 'io.debezium.time.NanoTime' },
  TIMESTAMP: {
    MILLIS: 'io.debezium.time.Timestamp',
    MICROS: 'io.debezium.time.MicroTimestamp',
    NANOS: 'io.debezium.time.NanoTimestamp'
  }
}
type TimeUnit = keyof typeof timeNames.TIME

const physicalTypes = {
  BOOLEAN: 'boolean',
  INT32: 'int32',
  INT64: 'int64',
  FLOAT: 'float32',
  DOUBLE: 'float64',
  BYTE_ARRAY: 'bytes',
  FIXED_LEN_BYTE_ARRAY: 'bytes'
} as const

const same = (value: Value): Value => value
const leaf = (type: PrimitiveType, convert: LeafType['convert'], name?: string): LeafType => ({
  schema: { type, optional: false, ...(name !== undefined && { name, version: 1 }) },
  convert
})

function timestamp(unit: TimeUnit, isUtc: boolean): LeafType {
  if (isUtc && unit === 'MILLIS') return leaf('int64', same, logicalTypes.timestamp)
  const local = leaf('int64', same, timeNames.TIMESTAMP[unit])
  return isUtc ? { ...local, schema: { ...local.schema, parameters: inUtc } } : local
}

function decimal(scale: number, precision: number, convert: LeafType['convert']): LeafType {
  const parameters = { scale: String(scale), 'connect.decimal.precision': String(precision) }
  return { schema: { ...leaf('bytes', convert, logicalTypes.decimal).schema, parameters }, convert }
}

function text(bytes: Uint8Array): string {
  const decoded = bufferOf(bytes).toString()
  if (decoded.includes('\ufffd') && !isUtf8(bytes)) throw new Error('a string is not UTF-8')
  return decoded
}

/**
 * Impala and Spark store timestamps as a Julian day and the nanoseconds of that day. The result is in microseconds, so
 * that any year can be represented.
 */
const int96Micros = (value: bigint): bigint =>
  (((value >> 64n) - JULIAN_DAY_OF_EPOCH) * NANOS_PER_DAY) / 1000n + BigInt.asUintN(64, value) / 1000n

/** hyparquet's own conversions are not used, because they round decimals and drop microseconds. */
export function leafTypeOf({
  name,
  type,
  converted_type: converted,
  logical_type: logical,
  scale,
  precision
}: SchemaElement): LeafType {
  if (type === undefined) throw new UnreadableFile(`its column ${JSON.stringify(name)} has no type`)
  if (type === 'INT96') return leaf('int64', int96Micros, timeNames.TIMESTAMP.MICROS)
  const physical = physicalTypes[type]
  const annotation: string = logical?.type ?? converted ?? ''
  if (annotation === 'DECIMAL') {
    const convert = physical === 'bytes' ? same : (value: number | bigint) => unscaledBytes(BigInt(value))
    return logical?.type === 'DECIMAL'
      ? decimal(logical.scale, logical.precision, convert)
      : decimal(scale ?? 0, precision ?? 38, convert)
  }
  if (['STRING', 'UTF8', 'ENUM', 'JSON'].includes(annotation)) return leaf('string', text)
  if (annotation === 'UUID')
    return leaf('string', (bytes: Uint8Array) => DEFAULT_PARSERS.uuidFromBytes(bytes) as string)
  if (annotation === 'FLOAT16') return leaf('float32', (bytes: Uint8Array) => parseFloat16(bytes)!)
  if (annotation === 'DATE') return leaf('int32', same, logicalTypes.date)
  const [kind, unit] = logical && 'unit' in logical ? [logical.type, logical.unit] : annotation.split('_')
  if (kind === 'TIME') return leaf(physical, same, timeNames.TIME[unit as TimeUnit])
  // If a timestamp has only a converted type and no logical type, it is treated as a UTC instant.
  if (kind === 'TIMESTAMP') return timestamp(unit as TimeUnit, logical?.type !== 'TIMESTAMP' || logical.isAdjustedToUTC)
  const isUnsigned = logical?.type === 'INTEGER' ? !logical.isSigned : kind === 'UINT'
  if (!isUnsigned) return leaf(physical, same)
  if (physical === 'int32') return leaf('int64', (value: number) => value >>> 0)
  return decimal(0, 20, (value: bigint) => unscaledBytes(BigInt.asUintN(64, value)))
}
