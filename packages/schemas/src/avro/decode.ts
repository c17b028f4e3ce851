import { JSON_LENGTH_MAX, TOO_MUCH_JSON } from '../language.ts'
import { Budget, misfit } from '../refusal.ts'
import { shortestFloat } from '../shortest-float.ts'
import type { DecodeOptions } from '../types.ts'
import { ByteReader } from './binary.ts'
import { type AvroType, DEPTH_MAX, nameOf } from './model.ts'

/** Goes from bytes straight to Avro's JSON encoding, so longs keep their digits and maps their order. */
export function decodeAvro(type: AvroType, bytes: Uint8Array, { unions }: DecodeOptions): string {
  const input = new ByteReader(bytes)
  const text = new Decoder(input, unions !== 'plain').value(type, 0)
  if (input.left > 0) misfit('The data goes on after its schema ends.')
  return text
}

class Decoder {
  readonly #input: ByteReader
  readonly #wrapsUnions: boolean
  readonly #characters = new Budget(JSON_LENGTH_MAX, TOO_MUCH_JSON)

  constructor(input: ByteReader, wrapsUnions: boolean) {
    this.#input = input
    this.#wrapsUnions = wrapsUnions
  }

  value(type: AvroType, depth: number): string {
    if (depth > DEPTH_MAX) misfit(`The data is nested deeper than ${DEPTH_MAX} levels.`)
    // A rough count for numbers and punctuation. Strings are counted by their length.
    this.#characters.spend(4)
    const input = this.#input
    switch (type.kind) {
      case 'null':
        return 'null'
      case 'boolean':
        return choose(['false', 'true'], input.bytes(1)[0]!, type)
      case 'int':
        return String(input.count())
      case 'long':
        return String(input.long())
      case 'float':
        return printNumber(shortestFloat(input.bytes(4).readFloatLE()))
      case 'double':
        return printNumber(input.bytes(8).readDoubleLE())
      case 'string':
        return this.#quote(input.bytes().toString())
      case 'bytes':
        return this.#quote(input.bytes().toString('latin1'))
      case 'fixed':
        return this.#quote(input.bytes(type.size).toString('latin1'))
      case 'enum':
        return this.#quote(choose(type.symbols, input.count(), type))
      case 'array':
        return `[${this.#blocks(() => this.value(type.element, depth + 1))}]`
      case 'map':
        return `{${this.#blocks(() => this.#member(input.bytes().toString(), type.element, depth))}}`
      case 'record':
        return `{${type.fields.map((field) => this.#member(field.name, field.type, depth)).join()}}`
      case 'union':
        return this.#branch(choose(type.branches, input.count(), type), depth)
    }
  }

  #branch(type: AvroType, depth: number): string {
    if (!this.#wrapsUnions || type.kind === 'null') return this.value(type, depth)
    return `{${this.#member(nameOf(type), type, depth)}}`
  }

  #member(key: string, type: AvroType, depth: number): string {
    return `${this.#quote(key)}:${this.value(type, depth + 1)}`
  }

  #blocks(item: () => string): string {
    const items: string[] = []
    for (let count = this.#input.count(); count !== 0; count = this.#input.count()) {
      // The size of the block follows a negative count.
      if (count < 0) this.#input.count()
      this.#characters.spend(Math.abs(count))
      for (let left = Math.abs(count); left > 0; left--) items.push(item())
    }
    return items.join()
  }

  #quote(text: string): string {
    this.#characters.spend(text.length)
    const quoted = JSON.stringify(text)
    this.#characters.spend(quoted.length - text.length)
    return quoted
  }
}

const choose = <Choice>(choices: readonly Choice[], index: number, type: AvroType): Choice =>
  choices[index] ?? misfit(`The data has the index ${index} where its ${nameOf(type)} has ${choices.length} choices.`)

/** JSON lacks NaN and the infinities, so they are strings. */
function printNumber(value: number): string {
  if (Object.is(value, -0)) return '-0'
  return Number.isFinite(value) ? String(value) : `"${value}"`
}
