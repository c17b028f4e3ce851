import { isUtf8 } from 'node:buffer'
import type { SchemaElement } from 'hyparquet'
import { DEFAULT_PARSERS, parseFloat16 } from 'hyparquet/src/convert.js'
import {
  bufferOf,
  decimalSchema,
  type PrimitiveType,
  type Schema,
  timeTypes,
  unscaledBytes,
  type Value
} from '@gregor/data'
import { UnreadableFile } from '../reader.ts'

export interface LeafType {
  readonly schema: Schema
  /** Converts a physical value. */
  readonly convert: (value: never) => Value
}

const NANOS_PER_DAY = 86_400_000_000_000n
const JULIAN_DAY_OF_EPOCH = 2_440_588n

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
const leaf = (type: PrimitiveType, convert: LeafType['convert']): LeafType => ({
  schema: { type, optional: false },
  convert
})

function time(name: string, convert: LeafType['convert'] = same): LeafType {
  return { schema: { ...timeTypes[name.toLowerCase()]!, optional: false, version: 1 }, convert }
}

function decimal(scale: number, precision: number, convert: LeafType['convert']): LeafType {
  return { schema: { ...decimalSchema({ precision, scale }, false), version: 1 }, convert }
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
function int96Micros(value: bigint): bigint {
  const nanos = BigInt.asUintN(64, value)
  if (nanos % 1000n !== 0n)
    throw new UnreadableFile('an INT96 timestamp has nanoseconds, which would be lost; write the column as TIMESTAMP')
  return (((value >> 64n) - JULIAN_DAY_OF_EPOCH) * NANOS_PER_DAY + nanos) / 1000n
}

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
  if (type === 'INT96') return time('local-timestamp-micros', int96Micros)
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
  if (annotation === 'DATE') return time('date')
  const [kind, unit] = logical && 'unit' in logical ? [logical.type, logical.unit] : annotation.split('_')
  // If a timestamp has only a converted type and no logical type, it is treated as a UTC instant.
  const isLocal = logical?.type === 'TIMESTAMP' && !logical.isAdjustedToUTC
  if (kind === 'TIME' || kind === 'TIMESTAMP') return time(`${isLocal ? 'local-' : ''}${kind}-${unit}`)
  const isUnsigned = logical?.type === 'INTEGER' ? !logical.isSigned : kind === 'UINT'
  if (!isUnsigned) return leaf(physical, same)
  if (physical === 'int32') return leaf('int64', (value: number) => value >>> 0)
  return decimal(0, 20, (value: bigint) => unscaledBytes(BigInt.asUintN(64, value)))
}
