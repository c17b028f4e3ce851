import { fullName, shortName } from '../names.ts'
import { invalid } from '../refusal.ts'
import {
  type Described,
  EDITION_OFFSET,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  type MessageDescriptor,
  type MethodDescriptor,
  type RangeDescriptor
} from './descriptor.ts'
import { unescapeBytes } from './literals.ts'
import {
  type Declaration,
  emptyMessage,
  entryNameOf,
  type Enum,
  type Field,
  fieldsOf,
  fieldTypes,
  isMapEntry,
  jsonNameOf,
  labels,
  type Message,
  type Method,
  type Option,
  type ProtoFile,
  type Range,
  type Scope
} from './model.ts'
import { OptionCodec, type OptionOwner } from './option-codec.ts'
import type { Symbols } from './symbols.ts'

/** `symbols` provides the types of custom options. */
export const fromDescriptor = (descriptor: FileDescriptor, symbols: Symbols): ProtoFile =>
  new Restorer(descriptor, symbols).file()

class Restorer {
  readonly #file: FileDescriptor
  readonly #syntax: string
  readonly #options: OptionCodec

  constructor(file: FileDescriptor, symbols: Symbols) {
    this.#file = file
    this.#syntax = file.syntax === 'editions' ? String((file.edition ?? 0) + EDITION_OFFSET) : file.syntax || 'proto2'
    this.#options = new OptionCodec(symbols)
  }

  file(): ProtoFile {
    const { package: scope = '', dependency, publicDependency, weakDependency, messageType, service } = this.#file
    const modifiers = new Map([
      ...weakDependency.map((index) => [index, 'weak'] as const),
      ...publicDependency.map((index) => [index, 'public'] as const)
    ])
    return withGroups({
      ...this.#scope(this.#file, messageType, scope),
      syntax: this.#syntax,
      package: scope,
      options: this.#options.decode('File', this.#file.options),
      imports: dependency.map((path, index) => ({ path, modifier: modifiers.get(index) })),
      services: service.map((one) => ({
        ...this.#declaration('Service', one),
        methods: one.method.map((method) => this.#method(method))
      }))
    })
  }

  #scope(
    { enumType, extension }: FileDescriptor | MessageDescriptor,
    messages: readonly MessageDescriptor[],
    scope: string
  ): Omit<Scope, 'options'> {
    return {
      messages: messages.map((message) => this.#message(message, scope)),
      enums: enumType.map((type) => this.#enum(type)),
      extensions: extension.map((field) => ({ ...this.#field(field, []), extendee: field.extendee ?? '' }))
    }
  }

  #message(message: MessageDescriptor, outer: string): Message {
    const declaration = this.#declaration('Message', message)
    const scope = fullName(outer, declaration.name)
    const oneofs = message.oneofDecl.map((oneof) => this.#declaration('Oneof', oneof))
    const fields = message.field.map((field) => this.#field(field, oneofs))
    const used = new Set(fields.map(({ oneof }) => oneof))
    const closed = ({ start = 0, end = 0 }: RangeDescriptor): Range => [start, end - 1]
    const restored = withGroups({
      ...declaration,
      ...this.#scope(message, message.nestedType, scope),
      fields,
      oneofs: oneofs.filter(({ name }) => used.has(name)),
      extensionRanges: message.extensionRange.map(closed),
      reservedRanges: message.reservedRange.map(closed),
      reservedNames: [...message.reservedName]
    })
    return withMaps(restored, scope)
  }

  #field(field: FieldDescriptor, oneofs: readonly Declaration[]): Field {
    const { name, options } = this.#declaration('Field', field)
    const kind = fieldTypes[(field.type ?? 0) - 1]
    const type = field.typeName || kind || invalid(`The field ${name} of the descriptor has no type.`)
    const oneof = field.proto3Optional ? undefined : oneofs[field.oneofIndex ?? -1]?.name
    const label = labels[(field.label ?? 1) - 1]
    const showsOptional = field.proto3Optional || (this.#syntax === 'proto2' && oneof === undefined)
    return {
      name,
      number: field.number ?? 0,
      label: label !== 'optional' || showsOptional ? label : undefined,
      type,
      oneof,
      options: [...attributesAsOptions(field, type), ...options],
      ...(kind === 'group' && this.#syntax === 'proto2' && { group: emptyMessage(shortName(type)) })
    }
  }

  #enum(type: EnumDescriptor): Enum {
    return {
      ...this.#declaration('Enum', type),
      values: type.value.map((value) => ({ ...this.#declaration('EnumValue', value), number: value.number ?? 0 })),
      reservedRanges: type.reservedRange.map(({ start = 0, end = 0 }) => [start, end]),
      reservedNames: [...type.reservedName]
    }
  }

  #method(method: MethodDescriptor): Method {
    return {
      ...this.#declaration('Method', method),
      input: { type: method.inputType ?? '', isStream: method.clientStreaming ?? false },
      output: { type: method.outputType ?? '', isStream: method.serverStreaming ?? false }
    }
  }

  #declaration(owner: OptionOwner, { name = '', options }: Described): Declaration {
    return { name, options: this.#options.decode(owner, options) }
  }
}

/** In `.proto` text, these two field attributes are written as options. */
function attributesAsOptions({ name = '', defaultValue, jsonName }: FieldDescriptor, type: string): Option[] {
  const options: Option[] = []
  if (defaultValue !== undefined && (type === 'string' || type === 'bytes')) {
    options.push({
      name: 'default',
      value: { bytes: type === 'bytes' ? unescapeBytes(defaultValue) : Buffer.from(defaultValue) }
    })
  } else if (defaultValue) options.push({ name: 'default', value: { word: defaultValue } })
  if (jsonName && jsonName !== jsonNameOf(name))
    options.push({ name: 'json_name', value: { bytes: Buffer.from(jsonName) } })
  return options
}

/** Moves each proto2 group's message into the field that declares the group. */
function withGroups<Owner extends ProtoFile | Message>(scope: Owner): Owner {
  for (const field of fieldsOf(scope).filter(({ group }) => group !== undefined)) {
    const index = scope.messages.findIndex(({ name }) => name === field.group!.name)
    if (index >= 0) field.group = scope.messages.splice(index, 1)[0]!
  }
  return scope
}

/**
 * Converts map entry messages to `map<…>` fields. An entry message is kept if another message follows it, because
 * removing the entry message would shift the message indexes that the client computed from the descriptor.
 */
function withMaps(message: Message, scope: string): Message {
  const fieldsByType = new Map(message.fields.map((field) => [field.type, field]))
  for (const entry of message.messages.toReversed()) {
    const field = fieldsByType.get(`.${scope}.${entry.name}`) ?? fieldsByType.get(entry.name)
    const [key, value] = entry.fields
    if (!isMapEntry(entry) || !field || !key || !value || entryNameOf(field.name) !== entry.name) break
    Object.assign(field, { label: undefined, keyType: key.type, type: value.type })
    message.messages.pop()
  }
  return message
}
