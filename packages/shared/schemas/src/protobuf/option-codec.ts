import protobufjs, { type Reader } from 'protobufjs'
import { sortedBy } from '../lists.ts'
import { scopeOf } from '../names.ts'
import { refusing } from '../refusal.ts'
import { builtInFile, DESCRIPTOR_PATH } from './built-in.ts'
import { decodeOptions, encodeOptions, type OptionOwner, type OptionsMessage, ownerOf } from './descriptor.ts'
import { isDelimited } from './features.ts'
import { entryOf, type Field, type Option, type OptionValue } from './model.ts'
import {
  END_GROUP,
  type Entry,
  isEmpty,
  isUnset,
  holdsMap,
  inOrder,
  LENGTH_DELIMITED,
  type Member,
  merged,
  START_GROUP,
  valueOf,
  write
} from './option-entries.ts'
import { fits, readScalar, wireTypeOf } from './option-scalars.ts'
import { type MessageType, Symbols, type Type } from './symbols.ts'

/** Splits a name such as `(a.b).c` into its first component and the rest. */
const FIRST_STEP = /^(?:[([](.*?)[)\]]|(\w+))\.?(.*)$/

let standard: Symbols | undefined

/**
 * Converts options between text and descriptor form. The converter in @bufbuild/protobuf is not used, because it fails
 * on unknown options and unresolved imports, and stored schemas may have both.
 */
export class OptionCodec {
  readonly #symbols: Symbols

  constructor(symbols: Symbols) {
    this.#symbols = symbols
  }

  /** Options of unknown type, and values that do not fit their type, are omitted. */
  encode<Owner extends OptionOwner>(
    owner: Owner,
    options: readonly Option[],
    scope: string
  ): OptionsMessage<Owner> | undefined {
    const entries = options.length === 0 ? [] : this.#resolve(typeOf(owner), options, scope, [])
    return entries.length === 0 ? undefined : decodeOptions(owner, write(merged(entries)))
  }

  /** Options of unknown type are omitted. */
  decode(options: OptionsMessage, scope: string): Option[] {
    const entries = refusing('schema', 'The descriptor has corrupt options', () =>
      this.#read(typeOf(ownerOf(options)), protobufjs.Reader.create(encodeOptions(options)))
    )
    return this.#options(merged(entries), scope)
  }

  /**
   * Returns the canonical form of an option list, so lists that compile to the same values become identical. Members
   * that match `omit` are left out. Options that cannot be compiled are kept as they are written.
   */
  canonical(
    owner: OptionOwner,
    options: readonly Option[],
    scope: string,
    omit: (member: Member) => boolean
  ): Option[] {
    if (options.length === 0) return []
    const [type, unknown, known]: [MessageType, Option[], Entry[]] = [typeOf(owner), [], []]
    for (const option of options) {
      const skipped: Option[] = []
      const entries = this.#resolve(type, [option], scope, skipped)
      if (skipped.length > 0) unknown.push(option)
      else for (const entry of entries) known.push(entry)
    }
    const entries = this.#canonical(merged(this.#read(type, protobufjs.Reader.create(write(known)))), omit)
    // protoc leaves an empty message behind when it removes the last feature.
    const set = entries.filter(({ field, value }) => field.name !== 'features' || !isEmpty(value))
    return [...this.#options(set, scope), ...sortedBy(unknown, ({ name }) => name)]
  }

  #canonical(entries: readonly Entry[], omit: (member: Member) => boolean, isMap = false): Entry[] {
    const kept = entries.filter((entry) => !omit(entry) && !isUnset(entry, isMap))
    const canonical = kept.map((entry): Entry => {
      const { type, value } = entry
      if (type.kind !== 'message' || !Array.isArray(value)) return entry
      return { ...entry, value: this.#canonical(this.#withCanonicalAny(type, value, omit), omit, holdsMap(entry)) }
    })
    return inOrder(canonical)
  }

  /** An `Any` contains an encoded message, whose bytes depend on the encoder. */
  #withCanonicalAny({ name }: MessageType, entries: Entry[], omit: (member: Member) => boolean): Entry[] {
    if (name !== 'google.protobuf.Any') return entries
    const [url, content] = [1, 2].map((number) => entries.find(({ field }) => field.number === number))
    const type = url && 'bytes' in url.value ? this.#typeAt(url.value.bytes.toString()) : undefined
    if (type === undefined || content === undefined || !('bytes' in content.value)) return entries
    try {
      const inner = merged(this.#read(type, protobufjs.Reader.create(content.value.bytes)))
      return [url!, { ...content, value: { bytes: Buffer.from(write(this.#canonical(inner, omit))) } }]
    } catch {
      // The bytes may be invalid, because protoc does not validate bytes that were written as a string literal.
      return entries
    }
  }

  #resolve(owner: MessageType, options: readonly Option[], scope: string, skipped: Option[]): Entry[] {
    return options.flatMap((option): Entry[] => {
      const { name, value } = option
      const [, extensionName, fieldName, rest] = FIRST_STEP.exec(name)!
      const contained = extensionName?.includes('/') ? this.#typeAt(extensionName) : undefined
      if (contained !== undefined && 'members' in value) {
        const bytes = Buffer.from(write(merged(this.#resolve(contained, value.members, scope, skipped))))
        const typeUrl = { name: 'type_url', value: { bytes: Buffer.from(extensionName!) } }
        return this.#resolve(owner, [typeUrl, { name: 'value', value: { bytes } }], scope, skipped)
      }
      const member =
        extensionName === undefined
          ? this.#fieldNamed(owner, fieldName!)
          : this.#extensionNamed(owner, extensionName, scope)
      if (member === undefined) {
        skipped.push(option)
        return []
      }
      const { type } = member
      const values = rest ? [{ members: [{ name: rest, value }] }] : 'items' in value ? value.items : [value]
      return values.flatMap((value) => {
        if (type.kind === 'message' && 'members' in value)
          return { ...member, value: this.#resolve(type, value.members, scope, skipped) }
        if (type.kind !== 'message' && fits(type, value)) return { ...member, value }
        skipped.push(option)
        return []
      })
    })
  }

  /** Reads fields up to the end of the input or of the current group. */
  #read(owner: MessageType, reader: Reader): Entry[] {
    const entries: Entry[] = []
    while (reader.pos < reader.len) {
      const key = reader.uint32()
      const [number, wireType] = [key >>> 3, key & 7]
      if (wireType === END_GROUP) break
      const member =
        this.#field(owner, (field) => field.number === number) ??
        this.#extension(this.#symbols.extensionAt(owner.name, number))
      if (member === undefined) reader.skipType(wireType)
      else for (const value of this.#readValues(reader, member.type, wireType)) entries.push({ ...member, value })
    }
    return entries
  }

  #readValues(reader: Reader, type: Type, wireType: number): Entry['value'][] {
    if (type.kind === 'message')
      return [this.#read(type, wireType === START_GROUP ? reader : protobufjs.Reader.create(reader.bytes()))]
    if (wireType !== LENGTH_DELIMITED || wireTypeOf(type) === LENGTH_DELIMITED) return [readScalar(reader, type)]
    const packed = protobufjs.Reader.create(reader.bytes())
    const values: OptionValue[] = []
    while (packed.pos < packed.len) values.push(readScalar(packed, type))
    return values
  }

  #options(entries: readonly Entry[], scope: string): Option[] {
    return entries.map(({ field, extensionName: name, value }) => {
      // The full name needs a leading dot if it would otherwise resolve to an extension in an inner scope.
      const dot = name && this.#symbols.extension(name, scope)?.name !== name ? '.' : ''
      return { name: name ? `(${dot}${name})` : field.name, value: valueOf(value) }
    })
  }

  /** The text format also refers to a group by the name of its type. */
  #fieldNamed(owner: MessageType, name: string): Member | undefined {
    return (
      this.#field(owner, (field) => field.name === name) ??
      this.#field(owner, (field) => field.name === name.toLowerCase() && isDelimited(field, owner.file))
    )
  }

  #field({ name, message, file }: MessageType, test: (field: Field) => boolean): Member | undefined {
    const field = message.fields.find(test)
    if (field?.keyType !== undefined)
      return { field, file, type: { kind: 'message', name, message: entryOf(field), file } }
    const type = field && this.#find(field.type, name)
    return type && { field, file, type }
  }

  #extensionNamed(owner: MessageType, name: string, scope: string): Member | undefined {
    const candidates = [scope, owner.name, ''].flatMap((from) => this.#symbols.extension(name, from) ?? [])
    return this.#extension(candidates.find((one) => this.#symbols.extendeeOf(one) === owner.name))
  }

  #extension(extension: ReturnType<Symbols['extension']>): Member | undefined {
    const type = extension && this.#find(extension.field.type, scopeOf(extension.name))
    return type && { field: extension.field, file: extension.file, type, extensionName: extension.name }
  }

  #typeAt(url: string): MessageType | undefined {
    const type = this.#symbols.find(`.${url.slice(url.lastIndexOf('/') + 1)}`)
    return type?.kind === 'message' ? type : undefined
  }

  #find(name: string, scope: string): Type | undefined {
    const own = scope.startsWith('google.protobuf.') ? standardSymbols().find(name, scope) : undefined
    return own ?? this.#symbols.find(name, scope)
  }
}

export const standardSymbols = (): Symbols => (standard ??= new Symbols([builtInFile(DESCRIPTOR_PATH)!]))
const typeOf = (owner: OptionOwner) => standardSymbols().find(`google.protobuf.${owner}Options`) as MessageType
