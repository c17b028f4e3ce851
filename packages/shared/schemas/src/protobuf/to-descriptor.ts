import { create, type MessageInitShape } from '@bufbuild/protobuf'
import * as wkt from '@bufbuild/protobuf/wkt'
import { fullName } from '../names.ts'
import { EDITION_OFFSET, type OptionOwner } from './descriptor.ts'
import { isFeature } from './features.ts'
import { escapeBytes, parseInteger } from './literals.ts'
import {
  type Declaration,
  entryNameOf,
  entryOf,
  type Enum,
  type Field,
  fieldTypes,
  isEdition,
  jsonNameOf,
  labels,
  type Message,
  messagesOf,
  type Method,
  optionText,
  type ProtoFile,
  type Range,
  regularImportsOf,
  type Scope,
  type TypeDeclaration,
  visibilities
} from './model.ts'
import { OptionCodec } from './option-codec.ts'
import type { Symbols } from './symbols.ts'

type FileDescriptor = MessageInitShape<typeof wkt.FileDescriptorProtoSchema>
type MessageDescriptor = MessageInitShape<typeof wkt.DescriptorProtoSchema>

/** Clients expect this placeholder, because a schema has no file name. */
const FILE_NAME = 'default'

export const toDescriptor = (file: ProtoFile, symbols: Symbols): wkt.FileDescriptorProto =>
  create(wkt.FileDescriptorProtoSchema, new Describer(file, symbols).file())

class Describer {
  readonly #file: ProtoFile
  readonly #symbols: Symbols
  readonly #options: OptionCodec

  constructor(file: ProtoFile, symbols: Symbols) {
    this.#file = file
    this.#symbols = symbols
    this.#options = new OptionCodec(symbols)
  }

  file(): FileDescriptor {
    const { package: scope, syntax, options, services } = this.#file
    const imports = regularImportsOf(this.#file)
    const importsThatAre = (wanted: string) =>
      imports.flatMap(({ modifier }, index) => (modifier === wanted ? index : []))
    return {
      ...this.#described('File', { name: FILE_NAME, options }, scope),
      ...this.#scope(this.#file, scope),
      ...(syntax === 'proto3' && { syntax }),
      ...(isEdition(syntax) && { syntax: 'editions', edition: Number(syntax) - EDITION_OFFSET }),
      ...(scope !== '' && { package: scope }),
      dependency: imports.map(({ path }) => path),
      optionDependency: this.#file.imports.flatMap(({ path, modifier }) => (modifier === 'option' ? path : [])),
      publicDependency: importsThatAre('public'),
      weakDependency: importsThatAre('weak'),
      messageType: messagesOf(this.#file).map((message) => this.#message(message, scope)),
      service: services.map((service) => ({
        ...this.#described('Service', service, scope),
        method: service.methods.map((method) => this.#method(method, scope))
      }))
    }
  }

  #scope({ enums, extensions }: Scope, scope: string) {
    return {
      enumType: enums.map((type) => this.#enum(type, scope)),
      extension: extensions.map((field) => ({
        ...this.#field(field, scope),
        extendee: this.#symbols.absolute(field.extendee, scope)
      }))
    }
  }

  #message(message: Message, outer: string): MessageDescriptor {
    const scope = fullName(outer, message.name)
    const oneofDecl = message.oneofs.map((oneof) => this.#described('Oneof', oneof, scope))
    const oneofIndexes = new Map<string | undefined, number>(message.oneofs.map(({ name }, index) => [name, index]))
    const names = new Set([...message.fields, ...message.oneofs].map(({ name }) => name))
    const field = message.fields.map((one) => {
      const described = this.#field(one, scope)
      // A proto3 optional field is the only member of a synthetic oneof.
      const oneofIndex = described.proto3Optional
        ? oneofDecl.push({ name: syntheticOneofName(one, names) }) - 1
        : oneofIndexes.get(one.oneof)
      return { ...described, ...(oneofIndex !== undefined && { oneofIndex }) }
    })
    // Map entries come last, so that the other messages have the same indexes as in the text.
    const entries = message.fields.filter(({ keyType }) => keyType !== undefined).map(entryWithFeatures)
    const halfOpen = ([start, last]: Range) => ({ start, end: last + 1 })
    return {
      ...this.#described('Message', message, outer),
      ...visibilityOf(message),
      ...this.#scope(message, scope),
      field,
      oneofDecl,
      nestedType: [...messagesOf(message), ...entries].map((nested) => this.#message(nested, scope)),
      extensionRange: message.extensionRanges.map(halfOpen),
      reservedRange: message.reservedRanges.map(halfOpen),
      reservedName: message.reservedNames
    }
  }

  #field(field: Field, scope: string) {
    const isMap = field.keyType !== undefined
    const { kind, name } = isMap
      ? { kind: 'message', name: fullName(scope, entryNameOf(field.name)) }
      : this.#symbols.type(field.type, scope)
    const type = kind === 'scalar' ? name : kind
    const defaultValue = defaultOf(field)
    return {
      ...this.#described('Field', field, scope),
      number: field.number,
      label: labels.indexOf(isMap ? 'repeated' : (field.label ?? 'optional')) + 1,
      type: fieldTypes.indexOf(field.group === undefined ? type : 'group') + 1,
      ...(kind !== 'scalar' && { typeName: `.${name}` }),
      ...(defaultValue !== undefined && { defaultValue }),
      jsonName: optionText(field, 'json_name') ?? jsonNameOf(field.name),
      ...(this.#file.syntax === 'proto3' && field.label === 'optional' && { proto3Optional: true })
    }
  }

  #enum(type: Enum, scope: string) {
    return {
      ...this.#described('Enum', type, scope),
      ...visibilityOf(type),
      value: type.values.map((value) => ({ ...this.#described('EnumValue', value, scope), number: value.number })),
      reservedRange: type.reservedRanges.map(([start, end]) => ({ start, end })),
      reservedName: type.reservedNames
    }
  }

  #method(method: Method, scope: string) {
    return {
      ...this.#described('Method', method, scope),
      inputType: this.#symbols.absolute(method.input.type, scope),
      outputType: this.#symbols.absolute(method.output.type, scope),
      ...(method.input.isStream && { clientStreaming: true }),
      ...(method.output.isStream && { serverStreaming: true })
    }
  }

  #described<Owner extends OptionOwner>(owner: Owner, declaration: Declaration, scope: string) {
    const options = this.#options.encode(owner, declaration.options, scope)
    return { name: declaration.name, ...(options && { options }) }
  }
}

const visibilityOf = ({ visibility }: TypeDeclaration) =>
  visibility && { visibility: visibilities.indexOf(visibility) + 1 }

/** protoc copies the features of a map to its key and its value. */
function entryWithFeatures(map: Field): Message {
  const entry = entryOf(map)
  for (const field of entry.fields) field.options = map.options.filter(isFeature)
  return entry
}

/** Chooses an unused name in the same way as protoc, and adds the name to `taken`. */
function syntheticOneofName(field: Field, taken: Set<string>): string {
  let name = field.name.replace(/^_?/, '_')
  while (taken.has(name)) name = `X${name}`
  taken.add(name)
  return name
}

function defaultOf(field: Field): string | undefined {
  const value = field.options.find(({ name }) => name === 'default')?.value
  if (value !== undefined && 'word' in value) {
    const isNegativeZero = value.word === '-0' && ['float', 'double'].includes(field.type)
    return isNegativeZero ? value.word : String(parseInteger(value.word) ?? value.word)
  }
  if (value === undefined || !('bytes' in value)) return undefined
  return field.type === 'bytes' ? escapeBytes(value.bytes) : value.bytes.toString()
}
