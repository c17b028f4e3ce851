import { isUtf8 } from 'node:buffer'
import { exactFloat, shortestFloat } from '../json/floats.ts'
import { jsonOf } from '../json/form.ts'
import { bufferOf } from './access.ts'
import { decimalOfText, printDecimal, rescaled } from './decimal.ts'
import { countedTime, int64Value, isTime, logicalOf, textTime } from './logical.ts'
import type { Decimal, Field, Logical, Schema, StructSchema, TimeLogical, Value } from './schema.ts'
import { infiniteCount, infinityOf, parseTemporal } from './times.ts'

export interface ResolveOptions {
  /** Called for each value that the reader's type cannot hold exactly. That value becomes null. */
  onMismatch(mismatch: { readonly path: readonly string[]; readonly reader: Schema; readonly json: string }): void
  /** Whether a time of this type loses the digits that are finer than the reader's unit, instead of being a mismatch. */
  readonly truncatesTimes?: (writer: Schema) => boolean
  /** Whether a number of this type becomes the nearest float, instead of being a mismatch. */
  readonly roundsFloats?: (writer: Schema) => boolean
  /** Prints a value for a reader that takes any JSON. */
  readonly jsonOf?: typeof jsonOf
}

/** Converts a value other than null. Returns undefined if the value does not fit. */
type Convert = (value: Value) => Value | undefined

const same: Convert = (value) => value
const never: Convert = () => undefined

const integerBits: Partial<Record<string, number>> = { int8: 8, int16: 16, int32: 32, int64: 64, int128: 128 }
const isInteger = ({ type }: Schema): boolean => type in integerBits

/**
 * Returns a function that converts values from the schema that they were written with to the schema of a reader. Fields
 * match by their Protobuf number, or else by name or alias. A value keeps its meaning whatever its scale or unit.
 */
export function resolver(writer: Schema, reader: Schema, options: ResolveOptions): (value: Value) => Value {
  return new Resolution(options).resolve(writer, reader, [])
}

class Resolution {
  readonly #options: ResolveOptions

  constructor(options: ResolveOptions) {
    this.#options = options
  }

  resolve(writer: Schema, reader: Schema, path: readonly string[]): (value: Value) => Value {
    const convert = this.#convert(writer, reader, path)
    return (value) => {
      const result = value === null ? null : convert(value)
      if (result !== undefined && (result !== null || reader.optional)) return result
      this.#options.onMismatch({ path, reader, json: jsonOf(writer, value) })
      return null
    }
  }

  #convert(writer: Schema, reader: Schema, path: readonly string[]): Convert {
    const logical = logicalOf(reader)
    if (logical?.kind === 'json') return (value) => (this.#options.jsonOf ?? jsonOf)(writer, value)
    if (writer.type === 'struct' && writer.isUnion) {
      const branches = writer.fields.map(({ schema }) => this.#convert(schema, reader, path))
      return (value) => {
        const index = (value as Value[]).findIndex((item) => item !== null)
        return index < 0 ? null : branches[index]!((value as Value[])[index]!)
      }
    }
    if (writer.logical?.kind === 'json') return never
    if (isTime(logical)) return timeConverter(writer, logical, this.#options.truncatesTimes?.(writer))
    if (logical?.kind === 'decimal')
      return numberConverter(writer, (decimal) => {
        const fitted = rescaled(decimal, logical.scale, logical.precision)
        return fitted && logical.write(fitted)
      })
    if (reader.type === 'struct') {
      if (reader.isUnion) return this.#toUnion(writer, reader.fields, path)
      // The fields are resolved on first use, because a type can contain itself.
      let convert: Convert | undefined
      return writer.type === 'struct' ? (value) => (convert ??= this.#struct(writer, reader, path))(value) : never
    }
    if (reader.type === 'array') {
      if (writer.type !== 'array') return never
      const item = this.resolve(writer.items, reader.items, path)
      return (value) => (value as Value[]).map(item)
    }
    if (reader.type === 'float32' || reader.type === 'float64')
      return floatConverter(writer, reader.type, this.#options.roundsFloats?.(writer))
    if (reader.type !== 'map') return scalarConverter(writer, reader, logical)
    if (writer.type !== 'map') return never
    const key = reader.keys.type === 'string' ? keyText(writer.keys) : this.resolve(writer.keys, reader.keys, path)
    const item = this.resolve(writer.values, reader.values, path)
    return (value) => new Map(Array.from(value as Map<Value, Value>, (entry) => [key(entry[0]), item(entry[1])]))
  }

  #struct(writer: StructSchema, reader: StructSchema, path: readonly string[]): Convert {
    const getters = reader.fields.map((field): ((row: readonly Value[]) => Value) => {
      const index = fieldIndexIn(writer.fields, field, reader)
      const source = index < 0 ? field.schema : writer.fields[index]!.schema
      const convert = this.resolve(source, field.schema, [...path, field.name])
      if (index >= 0) return (row) => convert(row[index] ?? null)
      const fallback = field.default ?? field.schema.default ?? null
      return () => fallback ?? convert(null)
    })
    return (row) => getters.map((get) => get(row as Value[]))
  }

  /** As in Avro, a branch of the writer's own type takes precedence over the first branch that can hold the value. */
  #toUnion(writer: Schema, branches: readonly Field[], path: readonly string[]): Convert {
    const isOwn = ({ schema }: Field): boolean => schema.type === writer.type && schema.name === writer.name
    const candidates = [
      ...branches.filter(isOwn),
      ...branches.filter((one) => !isOwn(one) && one.schema.type !== 'struct')
    ]
    const converters = candidates.map(({ schema }) => this.#convert(writer, schema, path))
    return (value) => {
      for (const [index, convert] of converters.entries()) {
        const result = convert(value)
        if (result !== undefined) return branches.map((branch) => (branch === candidates[index] ? result : null))
      }
      return undefined
    }
  }
}

/** Finds the written field for a field of `reader`. Returns -1 if there is none. */
export function fieldIndexIn(
  written: readonly Field[],
  { name, aliases = [], number, ignoresCase }: Field,
  reader: StructSchema
): number {
  const byNumber = number === undefined ? -1 : written.findIndex((field) => field.number === number)
  if (byNumber >= 0) return byNumber
  // A field that has moved to another number keeps its values, unless its old number belongs to another field now.
  const numbers = reader.numbers ?? reader.fields.map((field) => field.number)
  const isTaken = (field: Field): boolean => field.number !== undefined && numbers.includes(field.number)
  const indexes = [name, ...aliases].map((one) => written.findIndex((field) => field.name === one && !isTaken(field)))
  // If the reader is older than the writer, only the writer knows that the field was renamed.
  const found = indexes.find((index) => index >= 0) ?? written.findIndex((field) => field.aliases?.includes(name))
  if (found >= 0 || ignoresCase !== true) return found
  return written.findLastIndex((field) => field.name.toLowerCase() === name.toLowerCase() && !isTaken(field))
}

/** Returns the text that names an entry in the JSON of a map. */
const keyText = (keys: Schema) => (key: Value) => {
  if (typeof key === 'string') return key
  const json = jsonOf(keys, key)
  return json.startsWith('"') ? (JSON.parse(json) as string) : json
}

/** A reader without a logical type gets the physical value, as in Avro. A decimal is the exception: it is a number. */
function scalarConverter(writer: Schema, reader: Schema, logical: Logical | undefined): Convert {
  const { type, symbols } = reader
  if (isInteger(reader)) return integerConverter(writer, logical?.kind ?? type)
  if (type === writer.type)
    return symbols ? (value) => (symbols.known.includes(value as string) ? value : symbols.fallback) : same
  if (type === 'bytes' && writer.type === 'string') return (value) => Buffer.from(value as string)
  if (type !== 'string') return never
  if (isTime(logicalOf(writer))) return keyText(writer)
  if (writer.type !== 'bytes' || logicalOf(writer) !== undefined) return never
  return (value) => (isUtf8(value as Uint8Array) ? bufferOf(value as Uint8Array).toString() : undefined)
}

/** Passes the exact value of any kind of number to `convert`. A float counts as the shortest text that denotes it. */
function numberConverter(writer: Schema, convert: (decimal: Decimal) => Value | undefined): Convert {
  const logical = logicalOf(writer)
  const { type } = writer
  let read: (value: Value) => Decimal | undefined
  if (logical?.kind === 'decimal') read = (value) => logical.read(value)
  else if (isInteger(writer)) read = (value) => ({ unscaled: BigInt(value as number), scale: 0 })
  else if (type !== 'float32' && type !== 'float64') return never
  else read = (value) => decimalOfText(String(type === 'float32' ? shortestFloat(value as number) : (value as number)))
  return (value) => {
    const decimal = read(value)
    return decimal && convert(decimal)
  }
}

function integerConverter(writer: Schema, kind: string): Convert {
  const half = 1n << BigInt((integerBits[kind] ?? 64) - 1)
  const [min, end] = kind === 'uint64' ? [0n, 2n * half] : [-half, half]
  const exactly = numberConverter(writer, (decimal) => {
    const integer = rescaled(decimal, 0)?.unscaled
    return integer !== undefined && integer >= min && integer < end ? int64Value(integer) : undefined
  })
  if (!isInteger(writer)) return exactly
  const [low, high] = [Number(min), Number(end)]
  return (value) => (typeof value === 'number' && value >= low && value < high ? value : exactly(value))
}

function floatConverter(writer: Schema, type: 'float32' | 'float64', rounds = false): Convert {
  if (writer.type === type) return same
  if (writer.type === 'float32') return (value) => shortestFloat(value as number)
  const convert = numberConverter(writer, (decimal) => {
    if (!rounds) return exactFloat(type === 'float32' ? 'float' : 'double', printDecimal(decimal))
    const nearest = (type === 'float32' ? Math.fround : Number)(Number(printDecimal(decimal)))
    return Number.isFinite(nearest) ? nearest : undefined
  })
  if (convert === never) return never
  // A decimal that is written as text can be one of these too.
  return (value) =>
    convert(value) ?? (/^(?:NaN|-?Infinity)$/.test(`${value as number | string}`) ? Number(value) : undefined)
}

function timeConverter(writer: Schema, to: TimeLogical, truncates = false): Convert {
  const { kind, plainNanos = to.nanos } = to
  let from = logicalOf(writer)
  if (writer.type === 'string') from ??= textTime({ kind, nanos: kind === 'date' ? to.nanos : 1n })
  // As in Avro, a plain integer is taken to be in the reader's unit.
  else if (isInteger(writer) && !isTime(from) && plainNanos !== null)
    from = countedTime({ kind, nanos: plainNanos }, to.isInstant)
  return isTime(from) ? unitConverter(from, to, truncates) : never
}

function unitConverter(from: TimeLogical, to: TimeLogical, truncates: boolean): Convert {
  const write = (count: number | bigint | undefined) =>
    count === undefined || to.holds?.(count) === false ? undefined : to.write(BigInt(count))
  if ((from.kind === 'time') !== (to.kind === 'time')) return never
  const isCut = truncates && to.kind !== 'date'
  return (value) => {
    const count = from.read(value)
    // In nanoseconds, the text `infinity` has no count.
    if (count === undefined) return typeof value === 'string' ? write(parseTemporal(to, value)) : undefined
    const infinite = infinityOf(from, count)
    if (infinite !== undefined) return write(infiniteCount(to, infinite))
    if (from.nanos === to.nanos) return write(count)
    const nanos = BigInt(count) * from.nanos
    const rest = nanos % to.nanos
    if (rest !== 0n && !isCut) return undefined
    const converted = nanos / to.nanos - (rest < 0n ? 1n : 0n)
    return converted === BigInt.asIntN(to.kind === 'date' ? 32 : 64, converted) ? write(converted) : undefined
  }
}
