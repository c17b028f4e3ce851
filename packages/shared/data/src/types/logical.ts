import { fieldIndexes, perSchema } from './access.ts'
import {
  decimalIn,
  decimalOfText,
  type DecimalType,
  isTextDecimal,
  PRECISION,
  PRECISION_MAX,
  printDecimal,
  scaleOf,
  textDecimalOf,
  unscaledBytes
} from './decimal.ts'
import { debeziumTypes, logicalTypes } from './names.ts'
import type { Logical, Schema, StructSchema, Temporal, TimeLogical, Value } from './schema.ts'
import { isInstant, isoText, parseTemporal, temporalOf } from './times.ts'

/** An int64 is a bigint only if a number cannot hold it. */
export const int64Value = (integer: bigint): number | bigint =>
  Number.isSafeInteger(Number(integer)) ? Number(integer) : integer

/** Describes a time that is stored as its count of units. */
export const countedTime = (temporal: Temporal, isInstant: boolean): TimeLogical => ({
  ...temporal,
  isInstant,
  read: (value) => value as number | bigint,
  write: int64Value
})

/** Describes a time that is stored as ISO 8601 text. */
export const textTime = (temporal: Temporal): TimeLogical => ({
  ...temporal,
  isInstant: temporal.kind === 'timestamp',
  read: (value) => parseTemporal(temporal, value as string),
  write: (count) => `${isoText(temporal, count)}${temporal.kind === 'timestamp' ? 'Z' : ''}`
})

const zoned = textTime({ kind: 'timestamp', nanos: 1n })

/** Ask this before you look at `schema.type`, because a decimal can be stored as bytes, a string or a struct. */
export const logicalOf = (schema: Schema): Logical | undefined => schema.logical ?? namedLogical(schema) ?? undefined

const namedLogical = perSchema((schema): Logical | null => {
  const temporal = temporalOf(schema)
  if (temporal !== undefined) return countedTime(temporal, isInstant(schema))
  if (schema.name === debeziumTypes.zonedTimestamp && schema.type === 'string') return zoned
  const kind = 'decimal'
  if (isTextDecimal(schema))
    return { kind, ...textDecimalOf(schema), read: (value) => decimalOfText(value as string), write: printDecimal }
  if (schema.name === logicalTypes.decimal && schema.type === 'bytes') {
    const [scale, precision] = [scaleOf(schema), Number(schema.parameters?.[PRECISION])]
    if (!Number.isInteger(scale)) return null
    return {
      kind,
      scale,
      precision: Number.isInteger(precision) && precision > 0 ? Math.max(precision, scale) : undefined,
      read: (value) => decimalIn(value as Uint8Array, scale),
      write: ({ unscaled }) => unscaledBytes(unscaled)
    }
  }
  if (schema.name !== debeziumTypes.variableScaleDecimal || schema.type !== 'struct' || schema.fields.length !== 2)
    return null
  const [scaleAt, bytesAt] = ['scale', 'value'].map((name) => fieldIndexes(schema).get(name))
  if (scaleAt === undefined || bytesAt === undefined) return null
  return {
    kind,
    read(value) {
      const [scale, bytes] = [(value as Value[])[scaleAt], (value as Value[])[bytesAt]]
      return bytes instanceof Uint8Array && typeof scale === 'number' ? decimalIn(bytes, scale) : undefined
    },
    write: ({ unscaled, scale }) => schema.fields.map((_, at) => (at === scaleAt ? scale : unscaledBytes(unscaled)))
  }
})

export const isTime = (logical: Logical | undefined): logical is TimeLogical =>
  logical !== undefined && 'nanos' in logical

/** Returns the digits that a column needs for a decimal with a fixed scale, or undefined for any other type. */
export function decimalTypeOf(logical: Logical | undefined): DecimalType | undefined {
  if (logical?.kind !== 'decimal' || logical.scale === undefined) return undefined
  return { precision: Math.max(logical.precision ?? PRECISION_MAX, logical.scale), scale: logical.scale }
}

/** Whether the schema is a struct whose fields can be columns. */
export const isGroup = (schema: Schema): schema is StructSchema =>
  schema.type === 'struct' && schema.fields.length > 0 && logicalOf(schema) === undefined
