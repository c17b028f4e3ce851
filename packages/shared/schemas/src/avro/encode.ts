import { listText } from '@gregor/base/format'
import {
  exactFloat,
  excerpt,
  integerOf,
  isJsonArray,
  isJsonObject,
  isTime,
  isUnicode,
  type Json,
  JSON_LENGTH_MAX,
  JsonNumber,
  type JsonObject,
  logicalOf,
  NOT_FINITE,
  physicalJson,
  whyNotExact
} from '@gregor/data'
import { attempt, Budget, payloadMismatch } from '../refusal.ts'
import type { EncodeOptions } from '../types.ts'
import { type Branch, logicalSchemaOf } from './annotations.ts'
import { ByteWriter } from './binary.ts'
import { branchOrder, isAmbiguousWith, namedBranch } from './branches.ts'
import { decimalBytes, decimalOf, type DecimalType, DIGITS_MAX } from './decimal.ts'
import { type AvroType, DEPTH_MAX, nameOf, type RecordType, type UnionType } from './model.ts'

const TOO_MANY_STEPS = 'The data is too large once defaults are filled in, or matches too many union branches.'

/** Unions cause many mismatches, so a mismatch is not thrown and its message is formatted lazily. */
interface Mismatch {
  readonly path: readonly (string | number)[]
  readonly reason: () => string
  /** Set if the value has the correct JSON type, which makes `reason` more helpful than a list of expected types. */
  readonly isSpecific?: true
}

/**
 * Accepts Avro's JSON encoding, the form that `jsonOf` prints, and records that omit fields that have defaults. Only for
 * bytes can the two forms not be told apart, so `isStandardJson` selects one. Rejects any value that cannot be stored
 * exactly.
 */
export function encodeAvro(type: AvroType, json: Json, options: EncodeOptions): Uint8Array {
  const encoder = new Encoder(options)
  const mismatch = encoder.value(type, json, 0)
  if (mismatch === undefined) return encoder.output.finish()
  return payloadMismatch(
    `The value ${mismatch.path.length > 0 ? `at /${mismatch.path.join('/')} ` : ''}${mismatch.reason()}.`
  )
}

/** Returns the branch that the encoder picks, or undefined if the value is rejected or looks like a wrapper. */
export function plainBranchOf(type: UnionType, json: Json): AvroType | undefined {
  if (namedBranch(type, json) !== undefined) return undefined
  const branch = attempt(() => new Encoder().union(type, json, 0))
  return branch.ok && 'kind' in branch.value ? branch.value : undefined
}

class Encoder {
  readonly output = new ByteWriter()
  readonly #budget = new Budget(JSON_LENGTH_MAX, TOO_MANY_STEPS)
  /** True while a default value is being encoded. Defaults have no union wrappers and may contain unknown keys. */
  #inDefault = false
  readonly #isStandardJson: boolean

  constructor({ isStandardJson = false }: EncodeOptions = {}) {
    this.#isStandardJson = isStandardJson
  }

  value(type: AvroType, given: Json, depth: number): Mismatch | undefined {
    if (depth > DEPTH_MAX) return { path: [], reason: () => 'is nested too deeply' }
    this.#budget.spend(4 + (typeof given === 'string' ? given.length : 0))
    if (type.kind === 'union') {
      const branch = this.union(type, given, depth)
      return 'kind' in branch ? undefined : branch
    }
    const json = this.#inDefault ? given : this.#physical(type, given)
    if (type.kind === 'record' && isJsonObject(json)) return this.#record(type, json, depth + 1)
    if (type.kind === 'array' && isJsonArray(json)) return this.#block(type.element, [...json.entries()], depth + 1)
    if (type.kind === 'map' && isJsonObject(json)) return this.#block(type.element, [...json], depth + 1)
    return this.#simple(type, json)
  }

  /** Converts a time, or one of Debezium's decimals, to the JSON of its Avro type. */
  #physical(type: Branch, json: Json): Json {
    const isText = typeof json === 'string' && (type.kind === 'int' || type.kind === 'long')
    const isNumber =
      json instanceof JsonNumber && !this.#isStandardJson && (type.kind === 'string' || type.kind === 'record')
    const schema = isText || isNumber ? logicalSchemaOf(type) : undefined
    return (schema && physicalJson(schema, json)) || json
  }

  default(type: AvroType, json: Json, depth: number): Mismatch | undefined {
    const before = this.#inDefault
    this.#inDefault = true
    const mismatch = this.value(type, json, depth)
    this.#inDefault = before
    return mismatch
  }

  #block(element: AvroType, entries: readonly [string | number, Json][], depth: number): Mismatch | undefined {
    if (entries.length > 0) this.output.long(entries.length)
    for (const [key, json] of entries) {
      if (typeof key === 'string') {
        this.#budget.spend(key.length)
        if (!this.#inDefault && !isUnicode(key)) return below(key, notUnicode)
        this.output.bytes(Buffer.from(key))
      }
      const mismatch = this.value(element, json, depth)
      if (mismatch !== undefined) return below(key, mismatch)
    }
    this.output.long(0)
    return undefined
  }

  #record(type: RecordType, json: JsonObject, depth: number): Mismatch | undefined {
    let used = 0
    for (const field of type.fields) {
      const given = json.get(field.name)
      if (given !== undefined) used++
      else if (field.default === undefined) return { path: [field.name], reason: () => 'is missing and has no default' }
      const mismatch =
        given === undefined ? this.default(field.type, field.default!, depth) : this.value(field.type, given, depth)
      if (mismatch === undefined) continue
      if (given !== undefined || this.#inDefault) return below(field.name, mismatch)
      return below(
        field.name,
        specific(() => `is missing, and its default ${mismatch.reason()}`)
      )
    }
    if (used === json.size || this.#inDefault) return undefined
    const names = new Set(type.fields.map(({ name }) => name))
    const unknown = [...json.keys()].find((key) => !names.has(key))!
    return {
      path: [unknown],
      reason: () => `is not a field of ${type.name}, which has ${listText([...names]) || 'none'}`
    }
  }

  /** Writes the first matching branch and returns it. */
  union(type: UnionType, json: Json, depth: number): AvroType | Mismatch {
    const start = this.output.length
    const named = this.#inDefault ? undefined : namedBranch(type, json)
    const order = this.#inDefault ? [...type.branches.keys()] : branchOrder(type, json)
    let best = wrongType(type, json)
    for (const { index, value } of [...(named ? [named] : []), ...order.map((index) => ({ index, value: json }))]) {
      const branch = type.branches[index]!
      this.output.long(index)
      const mismatch = this.value(branch, value, depth)
      if (mismatch === undefined) return (value === json && this.#ambiguity(branch, json, type, depth)) || branch
      if (weightOf(mismatch) > weightOf(best)) best = mismatch
      this.output.length = start
    }
    return best
  }

  #ambiguity(chosen: AvroType, json: Json, { branches }: UnionType, depth: number): Mismatch | undefined {
    const end = this.output.length
    const fits = (other: AvroType) =>
      isAmbiguousWith(chosen, other, json) && this.value(other, json, depth) === undefined
    const rival = this.#inDefault ? undefined : branches.find(fits)
    this.output.length = end
    if (rival === undefined) return undefined
    const name = nameOf(chosen)
    return specific(
      () => `matches both ${name} and ${nameOf(rival)}. Specify its type, as in {"${name}":${excerpt(json)}}`
    )
  }

  /**
   * Encodes a scalar. Default values are part of the schema, so they are encoded exactly as Avro's own libraries do.
   */
  #simple(type: AvroType, json: Json): Mismatch | undefined {
    const { kind } = type
    const decimal = this.#inDefault ? undefined : (decimalOf(type) ?? this.#connectDecimalOf(type))
    if (decimal !== undefined && (json instanceof JsonNumber || typeof json === 'string')) {
      const bytes = decimalBytes(decimal, json, this.#isStandardJson)
      if (!bytes.ok) return specific(() => bytes.error)
      this.#budget.spend(bytes.value.length)
      this.output[kind === 'fixed' ? 'fixed' : 'bytes'](bytes.value)
      return undefined
    }
    if (!this.#inDefault && (kind === 'float' || kind === 'double') && json instanceof JsonNumber) {
      if (exactFloat(kind, json.text) === undefined) return specific(() => whyNotExact(kind, json.text))
    }
    if (!this.#inDefault && kind === 'string' && typeof json === 'string' && !isUnicode(json)) return notUnicode
    if (this.#inDefault && typeof json === 'string' && (kind === 'bytes' || kind === 'fixed')) {
      // Java replaces characters that are not bytes, and pads or truncates the default of a fixed type.
      const bytes = Buffer.from(json.replaceAll(/[^\0-\xff]/gu, '?'), 'latin1')
      if (type.kind === 'fixed') this.#budget.spend(type.size)
      this.output[kind](type.kind === 'fixed' ? Buffer.concat([bytes], type.size) : bytes)
      return undefined
    }
    if ((kind === 'bytes' || kind === 'fixed') && decimal === undefined) return this.#bytes(type, json)
    return writeSimple(this.output, type, json) ? undefined : wrongType(type, json)
  }

  /** Describes a decimal that only Kafka Connect's annotations declare. Avro's JSON encoding does not know them. */
  #connectDecimalOf(type: AvroType): DecimalType | undefined {
    const schema = type.kind === 'bytes' && !this.#isStandardJson ? logicalSchemaOf(type) : undefined
    const logical = schema && logicalOf(schema)
    if (logical?.kind !== 'decimal') return undefined
    return { precision: Math.min(logical.precision ?? Infinity, DIGITS_MAX), scale: logical.scale, size: undefined }
  }

  #bytes(type: AvroType, json: Json): Mismatch | undefined {
    const size = type.kind === 'fixed' ? type.size : undefined
    const encoding = this.#isStandardJson ? 'latin1' : 'base64'
    const bytes = typeof json === 'string' ? Buffer.from(json, encoding) : undefined
    // `Buffer.from` drops or replaces what it cannot read.
    if (bytes?.toString(encoding) === json && bytes.length === (size ?? bytes.length)) {
      this.output[size === undefined ? 'bytes' : 'fixed'](bytes)
      return undefined
    }
    if (this.#isStandardJson) return wrongType(type, json)
    const reason = () =>
      `must be ${size === undefined ? '' : `${size} bytes in `}base64 with padding, but is ${excerpt(json)}. Only the v2 and v3 APIs take Avro's standard form, with one character for each byte`
    return bytes === undefined ? { path: [], reason } : specific(reason)
  }
}

const specific = (reason: () => string): Mismatch => ({ path: [], reason, isSpecific: true })

const notUnicode = specific(
  () => 'contains an unpaired surrogate, which UTF-8 cannot encode. Send the complete character'
)

/** When several branches fail, the deepest mismatch most likely comes from the intended branch. */
const weightOf = ({ path, isSpecific }: Mismatch): number => 2 * path.length + (isSpecific ? 1 : 0)

/** Writes a scalar value. Returns whether it matches the type. */
function writeSimple(output: ByteWriter, type: AvroType, json: Json): boolean {
  const { kind } = type
  if (kind === 'boolean' && typeof json === 'boolean') output.fixed(Uint8Array.of(Number(json)))
  // Most integers are short enough to be written without BigInt.
  else if ((kind === 'int' || kind === 'long') && json instanceof JsonNumber && /^-?\d{1,9}$/.test(json.text))
    output.long(json.value)
  else if (kind === 'int' && fitsBits(32, json)) output.long(integerOf(json)!)
  else if (kind === 'long' && fitsBits(64, json)) output.long(integerOf(json)!)
  else if ((kind === 'float' || kind === 'double') && json instanceof JsonNumber) output[kind](json.value)
  else if ((kind === 'float' || kind === 'double') && NOT_FINITE.includes(json)) output[kind](Number(json))
  else if (kind === 'string' && typeof json === 'string') output.bytes(Buffer.from(json))
  else if (kind === 'enum' && typeof json === 'string' && type.symbols.includes(json))
    output.long(type.symbols.indexOf(json))
  else return kind === 'null' && json === null
  return true
}

export function fitsBits(bits: number, json: Json): boolean {
  const integer = integerOf(json)
  return integer !== undefined && BigInt.asIntN(bits, integer) === integer
}

const below = (key: string | number, mismatch: Mismatch): Mismatch => ({ ...mismatch, path: [key, ...mismatch.path] })

const wrongType = (type: AvroType, json: Json): Mismatch => ({
  path: [],
  reason: () => `must be ${expected(type)}, but is ${excerpt(json)}`
})

function expected(type: AvroType): string {
  if (type.kind === 'union') return `of type ${type.branches.map(nameOf).join(' or ')}`
  if (type.kind === 'enum') return `one of ${listText(type.symbols)}`
  if (decimalOf(type) !== undefined) return 'a number'
  if (type.kind === 'bytes') return 'a string in which each character (at most \\u00ff) represents one byte'
  if (type.kind === 'fixed') return `a string of ${type.size} characters (each at most \\u00ff)`
  const schema = logicalSchemaOf(type)
  const logical = schema && logicalOf(schema)
  if (isTime(logical)) return `a ${logical.kind} in ISO 8601 format that its unit can hold, or of type ${type.kind}`
  return `of type ${nameOf(type)}`
}
