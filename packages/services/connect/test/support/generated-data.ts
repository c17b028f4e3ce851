import type { Random } from '@gregor/base'
import { logicalTypes, type Schema, type StructSchema, unscaledBytes, type Value } from '@gregor/data'

const texts = ['', 'a', 'Zoë', '"\\/', '\n\t\u0000\u001f\u007f', '😀', '\u2028', ',"payload":']
/** Java 17 prints some other numbers with more digits than later versions do. */
const floats = [0, 1, -1.5, 0.1, 0.001, 0.00099, 1234567.5, 1e7, 1.25e10, 1.5e-10, 3.4e38]
const longs = [0, -1, 2 ** 53 - 1, 1_700_000_000_123_456, 2n ** 53n + 1n, 2n ** 63n - 1n, -(2n ** 63n)]
const primitives = ['int8', 'int16', 'int32', 'int64', 'float32', 'float64', 'boolean', 'string', 'bytes'] as const

/** Generates schemas with values that fit them. Maps have at most one entry, because Java reorders entries. */
export class DataGenerator {
  readonly #random: Random
  readonly #nestsCollections: boolean
  #structCount = 0

  constructor(random: Random, { nestsCollections = true } = {}) {
    this.#random = random
    this.#nestsCollections = nestsCollections
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.#random.int(items.length)]!
  }

  struct(depth = 2): StructSchema {
    const fields = ['a', 'b', 'c', 'constructor', 'e'].slice(0, 2 + this.#random.int(4))
    return {
      type: 'struct',
      optional: false,
      ...(this.#chance(2) && { name: `shop.Row${++this.#structCount}`, version: 2, doc: 'A "row"' }),
      fields: fields.map((name) => ({ name, schema: this.schema(depth - 1) }))
    }
  }

  schema(depth = 2): Schema {
    const schema = { ...this.#type(depth), optional: this.#chance(2) }
    const hasDefault = this.#chance(4) && !['struct', 'array', 'map', 'bytes'].includes(schema.type)
    return hasDefault ? { ...schema, default: this.value({ ...schema, optional: false }) } : schema
  }

  #type(depth: number): Schema {
    const optional = false
    const inner = (): Schema => (this.#nestsCollections ? this.schema(depth - 1) : this.#type(0))
    switch (this.#random.int(depth > 0 ? 9 : 6)) {
      case 0: {
        const parameters = { scale: this.pick(['0', '2', '9']) }
        return { type: 'bytes', optional, name: logicalTypes.decimal, version: 1, parameters }
      }
      case 1: {
        const name = this.pick([logicalTypes.date, logicalTypes.time, logicalTypes.timestamp])
        return { type: name === logicalTypes.timestamp ? 'int64' : 'int32', optional, name, version: 1 }
      }
      case 6:
        return { type: 'array', optional, items: inner() }
      case 7:
        return { type: 'map', optional, keys: { type: this.pick(['string', 'int32']), optional }, values: inner() }
      case 8:
        return this.struct(depth)
      default:
        return { type: this.pick(primitives), optional }
    }
  }

  value(schema: Schema): Value {
    if (schema.optional && this.#chance(4)) return null
    if (schema.name === logicalTypes.decimal)
      return unscaledBytes(BigInt(this.pick([...longs, 127, 128, -129, 10n ** 30n])))
    if (schema.name === logicalTypes.time) return this.#random.int(86_400_000)
    if (schema.name === logicalTypes.date) return this.#random.int(60_000) - 30_000
    if (schema.name === logicalTypes.timestamp) return (this.#random.int(2 ** 31) - 2 ** 30) * 1001
    switch (schema.type) {
      case 'struct':
        return schema.fields.map((field) => this.value(field.schema))
      case 'array':
        return Array.from({ length: this.#random.int(3) }, () => this.value(schema.items))
      case 'map':
        return new Map(this.#chance(3) ? [] : [[this.value(schema.keys), this.value(schema.values)]])
      case 'string':
        return this.pick(texts) + this.pick(texts)
      case 'bytes':
        return Buffer.from(this.#random.bytes(this.#random.int(5)))
      case 'boolean':
        return this.#chance(2)
      case 'float32':
        return Math.fround(this.pick(floats.filter((one) => one !== 1.25e10)))
      case 'float64':
        return this.pick([...floats, Number.MAX_VALUE, Number.MIN_VALUE, Math.PI])
      case 'int64':
        return this.pick(longs)
      default: {
        const limit = 2 ** (Number(schema.type.slice(3)) - 1)
        return this.pick([0, 7, limit - 1, -limit])
      }
    }
  }

  #chance(oneIn: number): boolean {
    return this.#random.int(oneIn) === 0
  }
}
