import {
  decimalBytes,
  type DecimalType,
  isInstant,
  logicalTypes,
  PRECISION,
  type PrimitiveType,
  RecordError,
  type Schema,
  temporalOf,
  textDecimalOf,
  unscaledOf,
  type Value
} from '@gregor/data'
import { logicalText, plainJson } from '../../values/index.ts'

type TimeUnit = 'millis' | 'micros' | 'nanos'

type LeafType =
  | { readonly type: PrimitiveType | 'date' }
  | { readonly type: 'decimal'; readonly precision: number; readonly scale: number }
  | { readonly type: 'time'; readonly unit: TimeUnit }
  | { readonly type: 'timestamp'; readonly unit: TimeUnit; readonly isUtc: boolean }

/** A column without children, described with the types that Parquet and Avro have in common. */
export type Leaf = LeafType & {
  /** Converts a value other than null, or throws a RecordError. A decimal becomes its unscaled bigint. */
  readonly convert?: (value: Value) => Value
}

/** Most Parquet readers support at most this many digits. */
export const PRECISION_MAX = 38
const INT64_MAX = 2n ** 63n - 1n

/** Returns undefined for a schema that is stored as nested columns. */
export function leafOf(schema: Schema): Leaf | undefined {
  const decimal = decimalOf(schema) ?? textDecimalOf(schema)
  if (decimal !== undefined && decimal.precision <= PRECISION_MAX && decimal.scale >= 0) return decimalLeaf(decimal)
  if (schema.name === 'io.debezium.time.ZonedTimestamp' && schema.type === 'string') {
    return { type: 'timestamp', unit: 'micros', isUtc: true, convert: (value) => microsOf(value as string) }
  }
  const temporal = temporalOf(schema)
  if (temporal !== undefined) {
    if (temporal.kind === 'date') return { type: 'date' }
    const unit = temporal.nanos === 1n ? 'nanos' : temporal.nanos === 1000n ? 'micros' : 'millis'
    if (temporal.kind === 'time') return { type: 'time', unit }
    return { type: 'timestamp', unit, isUtc: isInstant(schema) }
  }
  // Parquet does not support variable-scale decimals or empty groups.
  if (logicalText(schema) !== undefined || (schema.type === 'struct' && schema.fields.length === 0)) {
    return { type: 'string', convert: textOf(schema) }
  }
  return schema.type === 'struct' || schema.type === 'array' || schema.type === 'map'
    ? undefined
    : { type: schema.type }
}

/** Returns a function that formats a value other than null. Nested values become JSON, and bytes become Base64. */
export function textOf(schema: Schema | null): (value: Value) => string {
  const logical = schema === null ? undefined : logicalText(schema)
  if (logical !== undefined) return logical
  return (value) => {
    if (typeof value === 'string') return value
    if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
    return typeof value === 'number' && !Number.isFinite(value) ? String(value) : plainJson(schema, value)
  }
}

export function decimalOf({ name, type, parameters }: Schema): DecimalType | undefined {
  if (name !== logicalTypes.decimal || type !== 'bytes') return undefined
  const scale = Number(parameters?.['scale'] ?? 0)
  return { precision: Math.max(Number(parameters?.[PRECISION]) || PRECISION_MAX, scale), scale }
}

export const decimalSchema = ({ precision, scale }: DecimalType, optional: boolean): Schema => ({
  type: 'bytes',
  optional,
  name: logicalTypes.decimal,
  parameters: { scale: String(scale), [PRECISION]: String(precision) }
})

function decimalLeaf({ precision, scale }: DecimalType): Leaf {
  const limit = 10n ** BigInt(precision)
  const convert = (value: Value): bigint => {
    const bytes = typeof value === 'string' ? decimalBytes(value, scale) : (value as Uint8Array)
    if (bytes === undefined)
      throw new RecordError(`A decimal column can store only finite numbers with at most ${scale} decimal places.`)
    const unscaled = unscaledOf(bytes)
    if (unscaled < limit && unscaled > -limit) return unscaled
    throw new RecordError(`A decimal has more than the ${precision} digits that its column can store.`)
  }
  return { type: 'decimal', precision, scale, convert }
}

function microsOf(text: string): bigint {
  // PostgreSQL supports infinite timestamps. They are stored with the same values that DuckDB uses in Parquet.
  if (text === 'infinity' || text === '-infinity') return text === 'infinity' ? INT64_MAX : -INT64_MAX
  const [, sign = '', year = '', rest, fraction = '', zone] =
    /^([+-]?)(\d{4,6})(-\d\d-\d\dT[\d:]+)(?:\.(\d{1,6})0*)?(Z|[+-]\d\d:\d\d)$/.exec(text) ?? []
  const ms = Date.parse(`${sign || '+'}${year.padStart(6, '0')}${rest}${zone}`)
  if (Number.isNaN(ms))
    throw new RecordError('A ZonedTimestamp must be an ISO 8601 time with at most six decimal places.')
  return BigInt(ms) * 1000n + BigInt(fraction.padEnd(6, '0'))
}
