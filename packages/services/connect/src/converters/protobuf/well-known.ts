import {
  decimalBytes,
  decimalText,
  logicalTypes,
  PRECISION,
  RecordError,
  type Schema,
  temporalText,
  type Value,
  variableScaleDecimal
} from '@gregor/data'

/** Converts a value that the Protobuf library has decoded. */
export interface Mapped {
  readonly schema: Schema
  readonly convert: (decoded: unknown) => Value
}

type Parts = Readonly<
  Record<'seconds' | 'nanos' | 'year' | 'month' | 'day' | 'hours' | 'minutes' | 'scale', number>
> & {
  readonly value: Uint8Array
}

/** The library returns a 64-bit integer as an object whose string form contains all the digits. */
export const bigintOf = (decoded: unknown): bigint => BigInt(String(decoded))

const mapped = (schema: Schema, convert: (parts: Parts) => Value): Mapped => ({
  schema,
  convert: (decoded) => convert(decoded as Parts)
})
const named = (type: 'int32' | 'int64' | 'string' | 'bytes', name: string): Schema => ({
  type,
  optional: true,
  name,
  version: 1
})
const unscaledIn = ({ value }: Parts): Uint8Array => (value.length === 0 ? Uint8Array.of(0) : value)
const nanosOfDay = ({ hours, minutes, seconds, nanos }: Parts): number =>
  ((hours * 60 + minutes) * 60 + seconds) * 1e9 + nanos

function decimal(params: ReadonlyMap<string, string>): Mapped {
  const [scale, precision] = [params.get('scale'), params.get('precision')]
  if (scale === undefined) {
    const fields = [
      { name: 'scale', schema: { type: 'int32', optional: false } },
      { name: 'value', schema: { type: 'bytes', optional: false } }
    ] as const
    return mapped({ type: 'struct', optional: true, name: variableScaleDecimal, fields }, (parts) => [
      parts.scale,
      unscaledIn(parts)
    ])
  }
  const parameters = { scale, ...(precision !== undefined && { [PRECISION]: precision }) }
  return mapped({ ...named('bytes', logicalTypes.decimal), parameters }, (parts) => {
    if (parts.scale === Number(scale)) return unscaledIn(parts)
    const bytes = decimalBytes(decimalText(unscaledIn(parts), parts.scale), Number(scale))
    if (bytes === undefined)
      throw new RecordError(`A decimal has more decimal places than its scale of ${scale} allows.`)
    return bytes
  })
}

function daysOf({ year, month, day }: Parts): number {
  const date = new Date(0)
  date.setUTCFullYear(year, month - 1, day)
  if (date.getUTCMonth() !== month - 1) throw new RecordError(`${year}-${month}-${day} is not a complete date.`)
  return date.getTime() / 86_400_000
}

/**
 * Maps the well-known Protobuf message types that represent a single value, such as a date. Confluent's converter
 * truncates times to milliseconds.
 */
export function wellKnown(
  fullName: string,
  params: ReadonlyMap<string, string>,
  isNative: boolean
): Mapped | undefined {
  switch (fullName) {
    case '.confluent.type.Decimal':
      return decimal(params)
    case '.google.type.Date':
      return mapped(named('int32', logicalTypes.date), daysOf)
    case '.google.type.TimeOfDay':
      return isNative
        ? mapped(named('int64', 'io.debezium.time.NanoTime'), nanosOfDay)
        : mapped(named('int32', logicalTypes.time), (parts) => Math.floor(nanosOfDay(parts) / 1e6))
    case '.google.protobuf.Timestamp':
      return isNative
        ? mapped(
            named('string', 'io.debezium.time.ZonedTimestamp'),
            ({ seconds, nanos }) =>
              `${temporalText({ kind: 'timestamp', nanos: 1n }, bigintOf(seconds) * 1_000_000_000n + BigInt(nanos))}Z`
          )
        : mapped(
            named('int64', logicalTypes.timestamp),
            ({ seconds, nanos }) => Number(String(seconds)) * 1000 + Math.floor(nanos / 1e6)
          )
    default:
      return undefined
  }
}
