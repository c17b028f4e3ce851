import { groupBy } from '@gregor/base'
import protobufjs, { type Reader, type Writer } from 'protobufjs'
import { sortedBy } from '../lists.ts'
import { scopeOf } from '../names.ts'
import { refusing } from '../refusal.ts'
import { shortestFloat } from '../floats.ts'
import { builtInFile, DESCRIPTOR_PATH } from './built-in.ts'
import { parseInteger } from './literals.ts'
import { entryOf, type Field, type Option, type OptionValue } from './model.ts'
import { type MessageType, Symbols, type Type } from './symbols.ts'

export type OptionOwner = 'File' | 'Message' | 'Field' | 'Oneof' | 'Enum' | 'EnumValue' | 'Service' | 'Method'

const LENGTH_DELIMITED = 2
const wireTypes: Record<string, number> = protobufjs.types.basic
/** Splits a name such as `(a.b).c` into its first component and the rest. */
const FIRST_STEP = /^(?:[([](.*?)[)\]]|(\w+))\.?(.*)$/

/** A regular field or an extension field of a message. */
interface Member {
  readonly field: Field
  readonly type: Type
  readonly extensionName?: string
}

let standardSymbols: Symbols | undefined

/** Converts options between text and descriptor form. Options of unknown type are omitted. */
export class OptionCodec {
  readonly #symbols: Symbols

  constructor(symbols: Symbols) {
    this.#symbols = symbols
  }

  encode(owner: OptionOwner, options: readonly Option[], scope: string): Uint8Array | undefined {
    if (options.length === 0) return undefined
    const bytes = this.#encodeMessage(this.#typeOf(owner), options, scope)
    return bytes.length > 0 ? bytes : undefined
  }

  decode(owner: OptionOwner, bytes: Uint8Array | undefined): Option[] {
    if (bytes === undefined) return []
    const found = refusing('schema', 'The descriptor has corrupt options', () =>
      this.#decodeMessage(this.#typeOf(owner), bytes)
    )
    return found.map(({ field, extensionName, value }) => ({
      name: extensionName ? `(${extensionName})` : field.name,
      value
    }))
  }

  #encodeMessage(owner: MessageType, options: readonly Option[], scope: string): Uint8Array {
    const entries = options.flatMap(({ name, value }) => {
      const [, extensionName, fieldName, rest] = FIRST_STEP.exec(name)!
      const member =
        extensionName === undefined
          ? this.#field(owner, (field) => field.name === fieldName)
          : this.#extension(this.#symbols.extension(extensionName, scope))
      const values = rest ? [{ members: [{ name: rest, value }] }] : 'items' in value ? value.items : [value]
      return member === undefined ? [] : values.map((value) => ({ ...member, value }))
    })
    const writer = protobufjs.Writer.create()
    for (const { field, type, value } of sortedBy(merged(entries), ({ field }) => field.number)) {
      if (type.kind !== 'message') writeScalar(writer, field.number, type, value)
      else if ('members' in value)
        writer.uint32(tag(field.number, 'bytes')).bytes(this.#encodeMessage(type, value.members, scope))
    }
    return writer.finish()
  }

  #decodeMessage(owner: MessageType, bytes: Uint8Array): Entry[] {
    const reader = protobufjs.Reader.create(bytes)
    const entries: Entry[] = []
    while (reader.pos < reader.len) {
      const key = reader.uint32()
      const [number, wireType] = [key >>> 3, key & 7]
      const member =
        this.#field(owner, (field) => field.number === number) ??
        this.#extension(this.#symbols.extensionAt(owner.name, number))
      if (member === undefined) reader.skipType(wireType)
      else for (const value of this.#decodeValues(reader, member.type, wireType)) entries.push({ ...member, value })
    }
    return entries
  }

  #decodeValues(reader: Reader, type: Type, wireType: number): OptionValue[] {
    if (type.kind === 'message') return [{ members: membersOf(this.#decodeMessage(type, reader.bytes())) }]
    if (wireType !== LENGTH_DELIMITED || wireTypes[type.name] === LENGTH_DELIMITED) return [readScalar(reader, type)]
    const packed = protobufjs.Reader.create(reader.bytes())
    const values: OptionValue[] = []
    while (packed.pos < packed.len) values.push(readScalar(packed, type))
    return values
  }

  #field({ name, message }: MessageType, test: (field: Field) => boolean): Member | undefined {
    const field = message.fields.find(test)
    if (field?.keyType !== undefined) return { field, type: { kind: 'message', name, message: entryOf(field) } }
    const type = field && this.#find(field.type, name)
    return type && { field, type }
  }

  #extension(extension: ReturnType<Symbols['extension']>): Member | undefined {
    const type = extension && this.#find(extension.field.type, scopeOf(extension.name))
    return type && { field: extension.field, type, extensionName: extension.name }
  }

  #typeOf(owner: OptionOwner): MessageType {
    return standard().find(`google.protobuf.${owner}Options`) as MessageType
  }

  #find(name: string, scope: string): Type | undefined {
    const own = scope.startsWith('google.protobuf.') ? standard().find(name, scope) : undefined
    return own ?? this.#symbols.find(name, scope)
  }
}

type Entry = Member & { readonly value: OptionValue }

const standard = (): Symbols => (standardSymbols ??= new Symbols([builtInFile(DESCRIPTOR_PATH)!]))
const tag = (number: number, type: string): number => number * 8 + wireTypes[type]!
const isRepeated = ({ label, keyType }: Field): boolean => label === 'repeated' || keyType !== undefined
const byField = (entries: readonly Entry[]): Entry[][] => [...groupBy(entries, ({ field }) => field.number).values()]

/** `(a).b = 1` and `(a).c = 2` are parts of one message. */
function merged(entries: readonly Entry[]): Entry[] {
  return byField(entries).flatMap((parts) => {
    const first = parts[0]!
    if (first.type.kind !== 'message' || isRepeated(first.field)) return parts
    return { ...first, value: { members: parts.flatMap(({ value }) => ('members' in value ? value.members : [])) } }
  })
}

function membersOf(entries: readonly Entry[]): Option[] {
  return byField(entries).map((parts) => {
    const { field, extensionName, value } = parts.at(-1)!
    return {
      name: extensionName ? `[${extensionName}]` : field.name,
      value: isRepeated(field) ? { items: parts.map((part) => part.value) } : value
    }
  })
}

/** The protobufjs reader and writer have a method named after each scalar type. */
function writeScalar(writer: Writer, number: number, type: Exclude<Type, MessageType>, value: OptionValue): void {
  const name = type.kind === 'enum' ? 'int32' : type.name
  const tagged = () => writer.uint32(tag(number, name))
  if (name === 'string' || name === 'bytes') {
    if ('bytes' in value) tagged().bytes(value.bytes)
  } else if ('word' in value) {
    const named = type.kind === 'enum' ? type.enum.values.find((one) => one.name === value.word) : undefined
    const integer = named?.number ?? parseInteger(value.word)
    if (name === 'bool') tagged().bool(/^(?:true|t|1)$/i.test(value.word))
    else if (name === 'float' || name === 'double') tagged()[name](parseFloat(value.word.replace('inf', 'Infinity')))
    else if (integer !== undefined && name.endsWith('64')) tagged()[name as 'int64'](String(integer))
    else if (integer !== undefined) tagged()[name as 'int32'](Number(integer))
  }
}

function readScalar(reader: Reader, type: Exclude<Type, MessageType>): OptionValue {
  if (type.kind === 'enum') {
    const number = reader.int32()
    return { word: type.enum.values.find((one) => one.number === number)?.name ?? String(number) }
  }
  if (wireTypes[type.name] === LENGTH_DELIMITED) return { bytes: Buffer.from(reader.bytes()) }
  const value = type.name === 'float' ? shortestFloat(reader.float()) : reader[type.name as 'int32']()
  return { word: String(value).replace('Infinity', 'inf').replace('NaN', 'nan') }
}
