import { compareDecimals, parseDecimal } from '../json/decimal-number.ts'
import { JsonNumber } from '../json/value.ts'
import { decimalSchema, PRECISION_MAX } from './decimal.ts'
import { decimalTypeOf, isGroup, logicalOf } from './logical.ts'
import type { Schema, Value } from './schema.ts'

/** An object that exceeds one of these limits probably uses data as its keys. It is stored as JSON text. */
const ROOT_FIELDS_MAX = 1000
const NESTED_FIELDS_MAX = 200
const ALL_FIELDS_MAX = 5000
const DEPTH_MAX = 16

/** Whole numbers with these names, or with as many digits as a time in milliseconds, are unlikely to get a fraction. */
const identifier = /(?:^|[_. -])(?:ids?|IDs?|key|offset|partition)$|[a-z]I[dD]s?$/
const IDENTIFIER_DIGITS = 13

/** The type of values that have all been null. */
export const unknownType: Schema = { type: 'string', optional: true, name: 'gregor.Unknown' }

type Kind = 'null' | 'boolean' | 'number' | 'string' | 'bytes' | 'array' | 'object'

/**
 * Infers a schema for schemaless values. The schema can represent every value that was added, with no loss of fields or
 * precision.
 */
export class Inference {
  readonly #depth: number
  readonly #budget: { fields: number }
  #kind: Kind = 'null'
  #fields: Map<string, Inference> | undefined
  #items: Inference | undefined
  #isInt64 = true
  #isDouble = true
  #wholeDigits = 0
  #scale = 0

  constructor(depth = 0, budget = { fields: ALL_FIELDS_MAX }) {
    this.#depth = depth
    this.#budget = budget
  }

  add(value: Value): void {
    if (value === null || this.#kind === 'string') return
    const kind = kindOf(value)
    const isTooDeep = this.#depth >= DEPTH_MAX && (kind === 'array' || kind === 'object')
    if (isTooDeep || (this.#kind !== 'null' && this.#kind !== kind)) return this.#useText()
    this.#kind = kind
    if (kind === 'number') this.#addNumber(value instanceof JsonNumber ? value.text : `${value as number}`)
    else if (kind === 'object') this.#addObject(value as ReadonlyMap<Value, Value>)
    else if (kind === 'array') {
      this.#items ??= new Inference(this.#depth + 1, this.#budget)
      for (const item of value as readonly Value[]) this.#items.add(item)
    }
  }

  /**
   * Keeps the types of `known`, which earlier values got, wherever they hold these values. With `expectsFractions`, whole
   * numbers become doubles, because JSON does not tell 10 from 10.0, and later values may be 10.75.
   */
  schema(known: Schema | undefined, expectsFractions: boolean, name = ''): Schema {
    const optional = true
    const isText = known?.type === 'string' && known.name === undefined && logicalOf(known) === undefined
    if (this.#kind === 'null') return unknownType
    if (isText) return { type: 'string', optional }
    if (this.#items !== undefined) {
      const items = this.#items.schema(known?.type === 'array' ? known.items : undefined, expectsFractions, name)
      return { type: 'array', optional, items }
    }
    const knownFields = known !== undefined && isGroup(known) ? known.fields : []
    if (this.#fields !== undefined) {
      const earlier = new Map(knownFields.map((field) => [field.name, field.schema]))
      const fields = Array.from(this.#fields, ([key, field]) => ({
        name: key,
        schema: field.schema(earlier.get(key), expectsFractions, key)
      }))
      return { type: 'struct', optional, fields }
    }
    if (this.#kind === 'object' && knownFields.length > 0) return known!
    if (this.#kind === 'boolean' || this.#kind === 'bytes') return { type: this.#kind, optional }
    if (this.#kind !== 'number') return { type: 'string', optional }
    if (known !== undefined && this.#fitsNumbers(known)) return known
    const mayGetFraction = expectsFractions && this.#wholeDigits < IDENTIFIER_DIGITS && !identifier.test(name)
    if (this.#isInt64 && !mayGetFraction) return { type: 'int64', optional }
    if (this.#isDouble) return { type: 'float64', optional }
    if (this.#wholeDigits + this.#scale > PRECISION_MAX) return { type: 'string', optional }
    return decimalSchema({ precision: PRECISION_MAX, scale: this.#scale }, optional)
  }

  #fitsNumbers(schema: Schema): boolean {
    const logical = logicalOf(schema)
    if (logical === undefined)
      return schema.type === 'int64' ? this.#isInt64 : schema.type === 'float64' && this.#isDouble
    const decimal = schema.type === 'bytes' ? decimalTypeOf(logical) : undefined
    return (
      decimal !== undefined && this.#scale <= decimal.scale && this.#wholeDigits <= decimal.precision - decimal.scale
    )
  }

  #useText(): void {
    this.#kind = 'string'
    this.#fields = this.#items = undefined
  }

  #addObject(object: ReadonlyMap<Value, Value>): void {
    for (const [key, value] of object) {
      if (typeof key !== 'string') return this.#useText()
      this.#fields ??= new Map()
      let field = this.#fields.get(key)
      if (field === undefined) {
        const isFull =
          this.#depth === 0
            ? this.#fields.size >= ROOT_FIELDS_MAX
            : this.#fields.size >= NESTED_FIELDS_MAX || this.#budget.fields-- <= 0
        if (isFull) return this.#useText()
        this.#fields.set(key, (field = new Inference(this.#depth + 1, this.#budget)))
      }
      field.add(value)
    }
  }

  #addNumber(text: string): void {
    if (/^-?\d{1,15}$/.test(text)) {
      this.#wholeDigits = Math.max(this.#wholeDigits, text.length)
      return
    }
    const exact = parseDecimal(text)
    if (exact === undefined) return this.#useText()
    this.#wholeDigits = Math.max(this.#wholeDigits, exact.digits.length + exact.exponent)
    this.#scale = Math.max(this.#scale, -exact.exponent)
    this.#isInt64 &&= /^-?\d{1,19}$/.test(text) && BigInt.asIntN(64, BigInt(text)) === BigInt(text)
    if (!this.#isDouble) return
    const rounded = parseDecimal(String(Number(text)))
    this.#isDouble = rounded !== undefined && compareDecimals(exact, rounded) === 0
  }
}

function kindOf(value: NonNullable<Value>): Kind {
  if (typeof value === 'string') return 'string'
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value !== 'object' || value instanceof JsonNumber) return 'number'
  if (value instanceof Uint8Array) return 'bytes'
  return Array.isArray(value) ? 'array' : 'object'
}
