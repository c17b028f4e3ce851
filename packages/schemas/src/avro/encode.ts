import { excerpt } from '../json/print.ts'
import { integerOf, isJsonArray, isJsonObject, type Json, JsonNumber, type JsonObject } from '../json/value.ts'
import { JSON_LENGTH_MAX } from '../language.ts'
import { listed } from '../lists.ts'
import { shortName } from '../names.ts'
import { Budget, misfit } from '../refusal.ts'
import { ByteWriter } from './binary.ts'
import { type AvroType, DEPTH_MAX, nameOf, type RecordType, type UnionType } from './model.ts'

const NOT_FINITE: readonly Json[] = ['NaN', 'Infinity', '-Infinity']
const TOO_MANY_STEPS = 'The data is too large with its defaults, or fits too many branches of its unions.'

/** Why a value does not fit. Unions try their branches, so it is returned, and worded only when it is shown. */
interface Mismatch {
  readonly path: readonly (string | number)[]
  readonly reason: () => string
}

/** Takes Avro's JSON encoding, and also unions without their wrapper and records without the fields that have defaults. */
export function encodeAvro(type: AvroType, json: Json): Uint8Array {
  const encoder = new Encoder()
  const mismatch = encoder.value(type, json, 0)
  if (mismatch === undefined) return encoder.output.finish()
  return misfit(`The value ${mismatch.path.length > 0 ? `at /${mismatch.path.join('/')} ` : ''}${mismatch.reason()}.`)
}

export function fitsAsDefault(type: AvroType, json: Json): boolean {
  const first = type.kind === 'union' ? type.branches[0] : type
  return first !== undefined && new Encoder().default(first, json, 0) === undefined
}

class Encoder {
  readonly output = new ByteWriter()
  readonly #budget = new Budget(JSON_LENGTH_MAX, TOO_MANY_STEPS)
  /** A default has no wrappers, and may have keys that its record lacks. */
  #inDefault = false

  value(type: AvroType, json: Json, depth: number): Mismatch | undefined {
    if (depth > DEPTH_MAX) return { path: [], reason: () => 'is nested too deeply' }
    this.#budget.spend(4 + (typeof json === 'string' ? json.length : 0))
    if (type.kind === 'union') return this.#union(type, json, depth)
    if (type.kind === 'record' && isJsonObject(json)) return this.#record(type, json, depth + 1)
    if (type.kind === 'array' && isJsonArray(json)) return this.#block(type.element, [...json.entries()], depth + 1)
    if (type.kind === 'map' && isJsonObject(json)) return this.#block(type.element, [...json], depth + 1)
    return writeSimple(this.output, type, json) ? undefined : wrongType(type, json)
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
      else if (field.default === undefined)
        return { path: [field.name], reason: () => 'is missing, and has no default' }
      const mismatch =
        given === undefined ? this.default(field.type, field.default!, depth) : this.value(field.type, given, depth)
      if (mismatch !== undefined) return below(field.name, mismatch)
    }
    if (used === json.size || this.#inDefault) return undefined
    const names = new Set(type.fields.map(({ name }) => name))
    const unknown = [...json.keys()].find((key) => !names.has(key))!
    return { path: [unknown], reason: () => `is no field of ${type.name}, which has ${listed([...names]) || 'none'}` }
  }

  #union(type: UnionType, json: Json, depth: number): Mismatch | undefined {
    const start = this.output.length
    const plain = type.branches.map((_, index) => ({ index, value: json }))
    let deepest = wrongType(type, json)
    for (const { index, value } of this.#inDefault ? plain : [...unwrapped(type, json), ...plain]) {
      this.output.long(index)
      const mismatch = this.value(type.branches[index]!, value, depth)
      if (mismatch === undefined) return undefined
      if (mismatch.path.length > deepest.path.length) deepest = mismatch
      this.output.length = start
    }
    return deepest
  }
}

/** The branch that an object such as `{"string":"a"}` names, if any. */
function unwrapped({ branches }: UnionType, json: Json): { index: number; value: Json }[] {
  if (!isJsonObject(json) || json.size !== 1) return []
  const [name, value] = [...json][0]!
  const names = branches.map(nameOf)
  const index = names.includes(name) ? names.indexOf(name) : names.map(shortName).indexOf(name)
  return index < 0 ? [] : [{ index, value }]
}

/** Writes a value that has no parts. Returns whether it fits the type. */
function writeSimple(output: ByteWriter, type: AvroType, json: Json): boolean {
  const { kind } = type
  if (kind === 'boolean' && typeof json === 'boolean') output.fixed(Uint8Array.of(Number(json)))
  else if (kind === 'int' && fitsBits(32, json)) output.long(integerOf(json)!)
  else if (kind === 'long' && fitsBits(64, json)) output.long(integerOf(json)!)
  else if ((kind === 'float' || kind === 'double') && json instanceof JsonNumber) output[kind](json.value)
  else if ((kind === 'float' || kind === 'double') && NOT_FINITE.includes(json)) output[kind](Number(json))
  else if (kind === 'string' && typeof json === 'string') output.bytes(Buffer.from(json))
  else if (kind === 'bytes' && isLatin1(json)) output.bytes(Buffer.from(json, 'latin1'))
  else if (kind === 'fixed' && isLatin1(json) && json.length === type.size) output.fixed(Buffer.from(json, 'latin1'))
  else if (kind === 'enum' && typeof json === 'string' && type.symbols.includes(json))
    output.long(type.symbols.indexOf(json))
  else return kind === 'null' && json === null
  return true
}

function fitsBits(bits: number, json: Json): boolean {
  const integer = integerOf(json)
  return integer !== undefined && BigInt.asIntN(bits, integer) === integer
}

const isLatin1 = (json: Json): json is string => typeof json === 'string' && !/[\u0100-\uffff]/.test(json)

const below = (key: string | number, { path, reason }: Mismatch): Mismatch => ({ path: [key, ...path], reason })

const wrongType = (type: AvroType, json: Json): Mismatch => ({
  path: [],
  reason: () => `must be ${expected(type)}, but is ${excerpt(json)}`
})

function expected(type: AvroType): string {
  if (type.kind === 'union') return `of type ${type.branches.map(nameOf).join(' or ')}`
  if (type.kind === 'enum') return `one of ${listed(type.symbols)}`
  if (type.kind === 'bytes') return 'a string with one character up to \\u00ff for each byte'
  if (type.kind === 'fixed') return `a string of ${type.size} characters up to \\u00ff`
  return `of type ${nameOf(type)}`
}
