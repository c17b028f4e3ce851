import { isUtf8 } from 'node:buffer'
import { parseJson, printFloat } from '@gregor/data'
import { JSON_LENGTH_MAX, TOO_MUCH_JSON } from '../language.ts'
import { shortName } from '../names.ts'
import { Budget, payloadMismatch } from '../refusal.ts'
import type { DecodeOptions } from '../types.ts'
import { ByteReader } from './binary.ts'
import { decimalOf, printDecimal } from './decimal.ts'
import { plainBranchOf } from './encode.ts'
import { type AvroType, DEPTH_MAX, nameOf, type UnionType } from './model.ts'
import { printTime, timeUnitOf } from './times.ts'

/** Converts bytes directly to Avro's JSON encoding, which preserves the precision of longs and the order of maps. */
export function decodeAvro(type: AvroType, bytes: Uint8Array, options: DecodeOptions): string {
  const input = new ByteReader(bytes)
  const text = decodeNextAvro(type, input, options)
  if (input.left > 0) payloadMismatch('The data is longer than its schema describes.')
  return text
}

export const decodeNextAvro = (type: AvroType, input: ByteReader, options: DecodeOptions): string =>
  new Decoder(input, options).value(type, 0)

class Decoder {
  readonly #input: ByteReader
  readonly #wrapsUnions: boolean
  readonly #isExact: boolean
  readonly #isTyped: boolean
  /**
   * With nested unions, the same text is checked again at each level. This budget limits that work. Once it is used up,
   * unions are always wrapped.
   */
  #checkedLengthLeft = JSON_LENGTH_MAX
  readonly #characters = new Budget(JSON_LENGTH_MAX, TOO_MUCH_JSON)

  constructor(input: ByteReader, { unions, exact = false, typed = false }: DecodeOptions) {
    this.#input = input
    this.#wrapsUnions = unions !== 'plain' && !typed
    this.#isTyped = typed
    this.#isExact = exact
  }

  value(type: AvroType, depth: number): string {
    if (depth > DEPTH_MAX) payloadMismatch(`The data is nested deeper than ${DEPTH_MAX} levels.`)
    // Estimate the length of numbers and punctuation. Strings are counted separately, by their actual length.
    this.#characters.spend(4)
    const input = this.#input
    switch (type.kind) {
      case 'null':
        return 'null'
      case 'boolean':
        return choose(['false', 'true'], input.bytes(1)[0]!, type)
      case 'int':
        return this.#integer(type, input.count())
      case 'long':
        return this.#integer(type, input.long())
      case 'float':
        return printFloat('float', input.bytes(4).readFloatLE())
      case 'double':
        return printFloat('double', input.bytes(8).readDoubleLE())
      case 'string':
        return this.#quote(this.#string())
      case 'bytes':
        return this.#binary(type, input.bytes())
      case 'fixed':
        return this.#binary(type, input.bytes(type.size))
      case 'enum':
        return this.#quote(choose(type.symbols, input.count(), type))
      case 'array':
        return `[${this.#blocks(() => this.value(type.element, depth + 1))}]`
      case 'map':
        return `{${this.#blocks(() => this.#member(this.#string(), type.element, depth))}}`
      case 'record':
        return `{${type.fields.map((field) => this.#member(field.name, field.type, depth)).join()}}`
      case 'union':
        return this.#union(type, depth)
    }
  }

  #integer(type: AvroType, value: number | bigint): string {
    const unit = this.#isTyped ? timeUnitOf(type) : undefined
    return unit === undefined ? String(value) : printTime(unit, value)
  }

  #string(): string {
    const bytes = this.#input.bytes()
    return this.#isExact && !isUtf8(bytes)
      ? payloadMismatch('The data contains a string that is not valid UTF-8.')
      : bytes.toString()
  }

  #binary(type: AvroType, bytes: Buffer): string {
    const decimal = this.#isExact || this.#isTyped ? decimalOf(type) : undefined
    const text = decimal && printDecimal(decimal, bytes)
    this.#characters.spend(text?.length ?? 0)
    if (this.#isTyped) return text?.replaceAll('"', '') ?? this.#quote(bytes.toString('base64'))
    return text ?? this.#quote(bytes.toString('latin1'))
  }

  #union(union: UnionType, depth: number): string {
    const branch = choose(union.branches, this.#input.count(), union)
    if (branch.kind === 'null') return 'null'
    if (this.#wrapsUnions) return `{${this.#member(nameOf(branch), branch, depth)}}`
    const text = this.value(branch, depth)
    return this.#isExact && this.#needsName(union, branch, text) ? `{${this.#quote(nameOf(branch))}:${text}}` : text
  }

  /** Whether the encoder would pick a different branch for the unwrapped text or would reject it as ambiguous. */
  #needsName(union: UnionType, branch: AvroType, text: string): boolean {
    if (!mayBeMistaken(union, branch, text)) return false
    this.#checkedLengthLeft -= text.length
    const json = this.#checkedLengthLeft >= 0 ? parseJson(text) : undefined
    return json?.ok !== true || plainBranchOf(union, json.value) !== branch
  }

  #member(key: string, type: AvroType, depth: number): string {
    return `${this.#quote(key)}:${this.value(type, depth + 1)}`
  }

  #blocks(item: () => string): string {
    const items: string[] = []
    for (let count = this.#input.count(); count !== 0; count = this.#input.count()) {
      // A negative count is followed by the block size.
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

const isObject = ({ kind }: AvroType): boolean => kind === 'record' || kind === 'map'

/** A quick test that avoids the full check for most unions, such as a union of null and one other type. */
function mayBeMistaken({ branches }: UnionType, branch: AvroType, text: string): boolean {
  if (branch.kind === 'array') return false
  const others = branches.filter((other) => other !== branch && other.kind !== 'null' && other.kind !== 'array')
  if (others.some((other) => isObject(other) === isObject(branch))) return true
  // An object whose only key is the name of a branch looks like a wrapper.
  const names = isObject(branch) ? branches.map(nameOf) : []
  return names.some((name) => [name, shortName(name)].some((key) => text.startsWith(`{${JSON.stringify(key)}:`)))
}

const choose = <Choice>(choices: readonly Choice[], index: number, type: AvroType): Choice =>
  choices[index] ??
  payloadMismatch(`The data contains the index ${index}, but its ${nameOf(type)} has only ${choices.length} choices.`)
