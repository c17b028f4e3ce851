import { compareDecimals, parseDecimal } from '../json/decimal-number.ts'
import { JsonNumber } from '../json/value.ts'
import { decimalSchema, PRECISION_MAX } from './decimal.ts'
import type { Schema, Value } from './schema.ts'

/** An object that exceeds one of these limits probably uses data as its keys. It is stored as JSON text. */
const ROOT_FIELDS_MAX = 1000
const NESTED_FIELDS_MAX = 200
const ALL_FIELDS_MAX = 5000
const DEPTH_MAX = 16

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

  get schema(): Schema {
    const optional = true
    if (this.#items !== undefined) return { type: 'array', optional, items: this.#items.schema }
    if (this.#fields !== undefined) {
      return { type: 'struct', optional, fields: [...this.#fields].map(([name, { schema }]) => ({ name, schema })) }
    }
    if (this.#kind === 'boolean' || this.#kind === 'bytes') return { type: this.#kind, optional }
    if (this.#kind !== 'number') return { type: 'string', optional }
    if (this.#isInt64 || this.#isDouble) return { type: this.#isInt64 ? 'int64' : 'float64', optional }
    if (this.#wholeDigits + this.#scale > PRECISION_MAX) return { type: 'string', optional }
    return decimalSchema({ precision: PRECISION_MAX, scale: this.#scale }, optional)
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
