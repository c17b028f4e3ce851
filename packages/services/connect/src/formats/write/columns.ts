import {
  countedTime,
  type Decimal,
  decimalBytes,
  decimalTypeOf,
  infinityOf,
  isGroup,
  isTime,
  type Logical,
  logicalOf,
  PRECISION_MAX,
  RecordError,
  resolver,
  scaleOf,
  type Schema,
  type TimeLogical,
  unscaledBytes,
  unscaledOf,
  type Value
} from '@gregor/data'
import { textOf } from '../../values/plain-json.ts'

/** Converts a value other than null, or throws a RecordError. */
type Convert = (value: Value) => Value

const INT64_MAX = 2n ** 63n - 1n
const micros = countedTime({ kind: 'timestamp', nanos: 1000n }, true)

/** PostgreSQL's infinite timestamps are stored with the same values that DuckDB uses in Parquet. */
const storedInstant: TimeLogical = {
  ...micros,
  write: (count) => (infinityOf(micros, count) === undefined ? count : count > 0 ? INT64_MAX : -INT64_MAX)
}

/**
 * Returns the schema with which Parquet and Avro store a value that has no nested columns, and the conversion to it. A
 * decimal becomes its unscaled bigint. `field` is named if the conversion fails.
 */
export function storageOf(schema: Schema, field?: string): { readonly stored: Schema; readonly convert: Convert } {
  const resolved = (logical: Logical, problem: string) => {
    const stored: Schema = { type: 'int64', optional: true, logical }
    const onMismatch = (): never => {
      throw new RecordError(field === undefined ? problem : `The value of ${field} does not fit its column. ${problem}`)
    }
    return { stored, convert: resolver(schema, stored, { onMismatch }) }
  }
  const logical = logicalOf(schema)
  const decimal = decimalTypeOf(logical)
  if (logical?.kind === 'decimal' && decimal !== undefined && decimal.precision <= PRECISION_MAX && decimal.scale >= 0)
    return resolved(
      { ...logical, ...decimal, write: ({ unscaled }: Decimal) => unscaled },
      `A decimal column can store only finite numbers with at most ${decimal.scale} decimal places, and no more than the ${decimal.precision} digits of its type.`
    )
  if (isTime(logical) && schema.type === 'string')
    return resolved(storedInstant, 'A ZonedTimestamp must be an ISO 8601 time with at most six decimal places.')
  // Parquet has no type for other decimals, and no empty groups.
  if (logical?.kind === 'decimal' || schema.type === 'struct')
    return { stored: { type: 'string', optional: true }, convert: textOf(schema) }
  return { stored: schema, convert: (value) => value }
}

const orNull =
  (convert: Convert): Convert =>
  (value) =>
    value === null ? null : convert(value)

/**
 * Returns a function that converts values from the schema `from` to the schema `to`. `to` must be the result of merging
 * `from` with other schemas.
 */
export function projection(from: Schema, to: Schema): Convert {
  if (from === to) return (value) => value
  if (isGroup(from) && isGroup(to)) {
    const indexes = new Map(from.fields.map(({ name }, index) => [name, index]))
    const fields = to.fields.map(({ name, schema }): ((struct: readonly Value[]) => Value) => {
      const index = indexes.get(name)
      if (index === undefined) {
        const absent = defaultOf(schema)
        return () => absent
      }
      const project = projection(from.fields[index]!.schema, schema)
      return (struct) => project(struct[index] ?? null)
    })
    return orNull((value) => fields.map((field) => field(value as Value[])))
  }
  if (from.type === 'array' && to.type === 'array') {
    const item = projection(from.items, to.items)
    return orNull((value) => (value as Value[]).map(item))
  }
  if (from.type === 'map' && to.type === 'map') {
    const [key, item] = [projection(from.keys, to.keys), projection(from.values, to.values)]
    return orNull((value) => new Map([...(value as Map<Value, Value>)].map(([k, v]) => [key(k), item(v)])))
  }
  if (to.type === 'string') return orNull(textOf(from))
  const addedScale = scaleOf(to) - scaleOf(from)
  if (to.type !== 'bytes' || logicalOf(to) === undefined || addedScale === 0) return (value) => value
  return orNull((value) => unscaledBytes(unscaledOf(value as Uint8Array) * 10n ** BigInt(addedScale)))
}

/** Ignores a default that the column cannot store. A nested default may not match the field's merged schema. */
function defaultOf(schema: Schema): Value {
  const { type, default: fallback = null } = schema
  if (fallback === null || isGroup(schema) || type === 'array' || type === 'map') return null
  try {
    storageOf(schema).convert(fallback)
    return fallback
  } catch {
    return null
  }
}

/**
 * Returns a function that converts schemaless values to the schema `to`. That schema was inferred from the values, and
 * may have been merged with other schemas.
 */
export function fromSchemaless(to: Schema): Convert {
  if (isGroup(to)) {
    const fields = to.fields.map(({ name, schema }) => ({ name, convert: fromSchemaless(schema) }))
    return orNull((value) => fields.map(({ name, convert }) => convert((value as Map<Value, Value>).get(name) ?? null)))
  }
  if (to.type === 'array') {
    const item = fromSchemaless(to.items)
    return orNull((value) => (value as Value[]).map(item))
  }
  const text = textOf(null)
  if (to.type === 'bytes' && logicalOf(to) !== undefined)
    return orNull((value) => decimalBytes(text(value), scaleOf(to))!)
  if (to.type === 'int64') return orNull((value) => BigInt(text(value)))
  if (to.type === 'float64') return orNull((value) => Number(text(value)))
  return to.type === 'string' ? orNull(text) : (value) => value
}
