import protobufjs, { type Reader, type Writer } from 'protobufjs'
import { shortestFloat } from '@gregor/data'
import { parseFloating, parseInteger } from './literals.ts'
import type { OptionValue } from './model.ts'
import type { MessageType, Type } from './symbols.ts'

type ScalarType = Exclude<Type, MessageType>

const wireTypes: Record<string, number> = protobufjs.types.basic
const wireNameOf = (type: ScalarType): string => (type.kind === 'enum' ? 'int32' : type.name)

export const wireTypeOf = (type: ScalarType): number => wireTypes[wireNameOf(type)]!

export const fits = (type: ScalarType, value: OptionValue): boolean => scalarOf(type, value) !== undefined

/** The value must fit the type. */
export function writeScalar(writer: Writer, number: number, type: ScalarType, value: OptionValue): void {
  // The protobufjs reader and writer have a method named after each scalar type.
  const method = wireNameOf(type).replace('string', 'bytes') as 'int32'
  writer.uint32(number * 8 + wireTypeOf(type))[method](scalarOf(type, value) as number)
}

function scalarOf(type: ScalarType, value: OptionValue): Buffer | boolean | number | string | undefined {
  const name = wireNameOf(type)
  if (name === 'string' || name === 'bytes') return 'bytes' in value ? value.bytes : undefined
  if (!('word' in value)) return undefined
  const { word } = value
  if (name === 'bool') return /^(?:true|t|1|false|f|0)$/i.test(word) ? /^[t1]/i.test(word) : undefined
  if (name === 'float' || name === 'double') return parseFloating(word)
  const named = type.kind === 'enum' ? type.enum.values.find((one) => one.name === word) : undefined
  const integer = named === undefined ? parseInteger(word) : BigInt(named.number)
  if (integer === undefined) return undefined
  const bits = Number(name.slice(-2))
  const stored = /^(?:u|fixed)/.test(name) ? BigInt.asUintN(bits, integer) : BigInt.asIntN(bits, integer)
  // Java's serializer prints large unsigned values as negative numbers.
  if (stored !== integer && BigInt.asIntN(bits, integer) !== integer) return undefined
  return bits === 64 ? String(stored) : Number(stored)
}

export function readScalar(reader: Reader, type: ScalarType): OptionValue {
  if (type.kind === 'enum') {
    const number = reader.int32()
    return { word: type.enum.values.find((one) => one.number === number)?.name ?? String(number) }
  }
  if (type.name === 'string' || type.name === 'bytes') return { bytes: Buffer.from(reader.bytes()) }
  const value = type.name === 'float' ? shortestFloat(reader.float()) : reader[type.name as 'int32']()
  return { word: String(value).replace('Infinity', 'inf').replace('NaN', 'nan') }
}

/** Returns the canonical spelling of a literal, such as `16` for `0x10`. */
export function canonicalScalar(type: ScalarType, value: OptionValue): OptionValue {
  if (!fits(type, value)) return value
  const writer = protobufjs.Writer.create()
  writeScalar(writer, 1, type, value)
  return readScalar(protobufjs.Reader.create(writer.finish()).skip(1), type)
}

export function isZero(type: ScalarType, value: OptionValue): boolean {
  const scalar = scalarOf(type, value)
  return Buffer.isBuffer(scalar) ? scalar.length === 0 : Number(scalar) === 0
}
