import { fullName } from '../names.ts'
import {
  type Described,
  EDITION_OFFSET,
  type EnumDescriptor,
  type FieldDescriptor,
  type FileDescriptor,
  type MessageDescriptor,
  type MethodDescriptor
} from './descriptor.ts'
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
  type Scope
} from './model.ts'
import { OptionCodec, type OptionOwner } from './option-codec.ts'
import type { Symbols } from './symbols.ts'

/** Clients expect this placeholder, because a schema has no file name. */
const FILE_NAME = 'default'

export const toDescriptor = (file: ProtoFile, symbols: Symbols): FileDescriptor => new Describer(file, symbols).file()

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
    const { package: scope, syntax, imports, options, services } = this.#file
    const importsThatAre = (wanted: string) =>
      imports.flatMap(({ modifier }, index) => (modifier === wanted ? index : []))
    return {
      ...this.#described('File', { name: FILE_NAME, options }, scope),
      ...this.#scope(this.#file, scope),
      ...(syntax === 'proto3' && { syntax }),
      ...(isEdition(syntax) && { syntax: 'editions', edition: Number(syntax) - EDITION_OFFSET }),
      package: scope || undefined,
      dependency: imports.map(({ path }) => path),
      publicDependency: importsThatAre('public'),
      weakDependency: importsThatAre('weak'),
      messageType: messagesOf(this.#file).map((message) => this.#message(message, scope)),
      service: services.map((service) => ({
        ...this.#described('Service', service, scope),
        method: service.methods.map((method) => this.#method(method, scope))
      }))
    }
  }

  #scope({ enums, extensions }: Scope, scope: string): Pick<FileDescriptor, 'enumType' | 'extension'> {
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
    const field = message.fields.map((one) => {
      const described = this.#field(one, scope)
      // A proto3 optional field is the only member of a synthetic oneof.
      const oneofIndex = described.proto3Optional
        ? oneofDecl.push({ name: `_${one.name}` }) - 1
        : oneofIndexes.get(one.oneof)
      return { ...described, oneofIndex }
    })
    // Map entries come last, so that the other messages have the same indexes as in the text.
    const entries = message.fields.filter(({ keyType }) => keyType !== undefined).map(entryOf)
    const halfOpen = ([start, last]: Range) => ({ start, end: last + 1 })
    return {
      ...this.#described('Message', message, scope),
      ...this.#scope(message, scope),
      field,
      oneofDecl,
      nestedType: [...messagesOf(message), ...entries].map((nested) => this.#message(nested, scope)),
      extensionRange: message.extensionRanges.map(halfOpen),
      reservedRange: message.reservedRanges.map(halfOpen),
      reservedName: message.reservedNames
    }
  }

  #field(field: Field, scope: string): FieldDescriptor {
    const isMap = field.keyType !== undefined
    const { kind, name } = isMap
      ? { kind: 'message', name: fullName(scope, entryNameOf(field.name)) }
      : this.#symbols.type(field.type, scope)
    const type = kind === 'scalar' ? name : kind
    return {
      ...this.#described('Field', field, scope),
      number: field.number,
      label: labels.indexOf(isMap ? 'repeated' : (field.label ?? 'optional')) + 1,
      type: fieldTypes.indexOf(field.group === undefined ? type : 'group') + 1,
      typeName: kind === 'scalar' ? undefined : `.${name}`,
      defaultValue: defaultOf(field),
      jsonName: optionText(field, 'json_name') ?? jsonNameOf(field.name),
      proto3Optional: (this.#file.syntax === 'proto3' && field.label === 'optional') || undefined
    }
  }

  #enum(type: Enum, scope: string): EnumDescriptor {
    return {
      ...this.#described('Enum', type, scope),
      value: type.values.map((value) => ({ ...this.#described('EnumValue', value, scope), number: value.number })),
      reservedRange: type.reservedRanges.map(([start, end]) => ({ start, end })),
      reservedName: type.reservedNames
    }
  }

  #method(method: Method, scope: string): MethodDescriptor {
    return {
      ...this.#described('Method', method, scope),
      inputType: this.#symbols.absolute(method.input.type, scope),
      outputType: this.#symbols.absolute(method.output.type, scope),
      clientStreaming: method.input.isStream || undefined,
      serverStreaming: method.output.isStream || undefined
    }
  }

  #described(owner: OptionOwner, { name, options }: Declaration, scope: string): Described {
    return { name, options: this.#options.encode(owner, options, scope) }
  }
}

function defaultOf(field: Field): string | undefined {
  const value = field.options.find(({ name }) => name === 'default')?.value
  if (value !== undefined && 'word' in value) return String(parseInteger(value.word) ?? value.word)
  if (value === undefined || !('bytes' in value)) return undefined
  return field.type === 'bytes' ? escapeBytes(value.bytes) : value.bytes.toString()
}
