import type * as wkt from '@bufbuild/protobuf/wkt'
import { fullName, shortName } from '../names.ts'
import { invalid } from '../refusal.ts'
import { EDITION_OFFSET, type OptionsMessage } from './descriptor.ts'
import { unescapeBytes } from './literals.ts'
import { collapseMaps } from './maps.ts'
import {
  type Declaration,
  emptyMessage,
  type Enum,
  type Field,
  fieldsOf,
  fieldTypes,
  jsonNameOf,
  labels,
  type Message,
  type Method,
  type Option,
  type ProtoFile,
  type Range,
  type Scope,
  visibilities
} from './model.ts'

export type OptionReader = (options: OptionsMessage, scope: string) => Option[]

export const fromDescriptor = (descriptor: wkt.FileDescriptorProto, readOptions: OptionReader): ProtoFile =>
  new Restorer(descriptor, readOptions).file()

class Restorer {
  readonly #file: wkt.FileDescriptorProto
  readonly #syntax: string
  readonly #readOptions: OptionReader

  constructor(file: wkt.FileDescriptorProto, readOptions: OptionReader) {
    this.#file = file
    this.#syntax = file.syntax === 'editions' ? String(file.edition + EDITION_OFFSET) : file.syntax || 'proto2'
    this.#readOptions = readOptions
  }

  file(): ProtoFile {
    const { package: scope, dependency, publicDependency, weakDependency, messageType, service } = this.#file
    const modifiers = new Map([
      ...weakDependency.map((index) => [index, 'weak'] as const),
      ...publicDependency.map((index) => [index, 'public'] as const)
    ])
    return withGroups({
      ...this.#scope(this.#file, messageType, scope),
      syntax: this.#syntax,
      package: scope,
      options: this.#declaration(this.#file, scope).options,
      imports: [
        ...dependency.map((path, index) => ({ path, modifier: modifiers.get(index) })),
        ...this.#file.optionDependency.map((path) => ({ path, modifier: 'option' as const }))
      ],
      services: service.map((one) => ({
        ...this.#declaration(one, scope),
        methods: one.method.map((method) => this.#method(method, scope))
      }))
    })
  }

  #scope(
    { enumType, extension }: wkt.FileDescriptorProto | wkt.DescriptorProto,
    messages: readonly wkt.DescriptorProto[],
    scope: string
  ): Omit<Scope, 'options'> {
    return {
      messages: messages.map((message) => this.#message(message, scope)),
      enums: enumType.map((type) => this.#enum(type, scope)),
      extensions: extension.map((field) => ({ ...this.#field(field, [], scope), extendee: field.extendee }))
    }
  }

  #message(message: wkt.DescriptorProto, outer: string): Message {
    const declaration = this.#declaration(message, outer)
    const scope = fullName(outer, declaration.name)
    const oneofs = message.oneofDecl.map((oneof) => this.#declaration(oneof, scope))
    const fields = message.field.map((field) => this.#field(field, oneofs, scope))
    const used = new Set(fields.map(({ oneof }) => oneof))
    const closed = ({ start, end }: { start: number; end: number }): Range => [start, end - 1]
    const restored = withGroups({
      ...declaration,
      visibility: visibilities[message.visibility - 1],
      ...this.#scope(message, message.nestedType, scope),
      fields,
      oneofs: oneofs.filter(({ name }) => used.has(name)),
      extensionRanges: message.extensionRange.map(closed),
      reservedRanges: message.reservedRange.map(closed),
      reservedNames: [...message.reservedName]
    })
    // Preserve the message indexes, because the client computed them from this descriptor.
    collapseMaps(restored, scope, { keepIndexes: true })
    return restored
  }

  #field(field: wkt.FieldDescriptorProto, oneofs: readonly Declaration[], scope: string): Field {
    const { name, options } = this.#declaration(field, scope)
    const kind = Object.hasOwn(field, 'type') ? fieldTypes[field.type - 1] : undefined
    const type = field.typeName || kind || invalid(`The field ${name} of the descriptor has no type.`)
    const oneof =
      Object.hasOwn(field, 'oneofIndex') && !field.proto3Optional ? oneofs[field.oneofIndex]?.name : undefined
    const label = labels[field.label - 1]
    const showsOptional = field.proto3Optional || (this.#syntax === 'proto2' && oneof === undefined)
    return {
      name,
      number: field.number,
      label: label !== 'optional' || showsOptional ? label : undefined,
      type,
      oneof,
      options: [...attributesAsOptions(field, type), ...options],
      ...(kind === 'group' && this.#syntax === 'proto2' && { group: emptyMessage(shortName(type)) })
    }
  }

  #enum(type: wkt.EnumDescriptorProto, scope: string): Enum {
    return {
      ...this.#declaration(type, scope),
      visibility: visibilities[type.visibility - 1],
      values: type.value.map((value) => ({ ...this.#declaration(value, scope), number: value.number })),
      reservedRanges: type.reservedRange.map(({ start, end }) => [start, end]),
      reservedNames: [...type.reservedName]
    }
  }

  #method(method: wkt.MethodDescriptorProto, scope: string): Method {
    return {
      ...this.#declaration(method, scope),
      input: { type: method.inputType, isStream: method.clientStreaming },
      output: { type: method.outputType, isStream: method.serverStreaming }
    }
  }

  #declaration({ name, options }: { name: string; options?: OptionsMessage | undefined }, scope: string): Declaration {
    return { name, options: options === undefined ? [] : this.#readOptions(options, scope) }
  }
}

/** In `.proto` text, these two field attributes are written as options. */
function attributesAsOptions(field: wkt.FieldDescriptorProto, type: string): Option[] {
  const { name, defaultValue, jsonName } = field
  const options: Option[] = []
  if (Object.hasOwn(field, 'defaultValue') && (type === 'string' || type === 'bytes')) {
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
