import protobufjs, { type INamespace } from 'protobufjs'
import definitions from 'protobufjs/google/protobuf/descriptor.json' with { type: 'json' }
import { invalid } from '../refusal.ts'

/** Edition 2023 is encoded as 1000 in a descriptor. */
export const EDITION_OFFSET = 1023

export interface Described {
  readonly name?: string
  readonly options?: Uint8Array | undefined
}

export interface FileDescriptor extends Described {
  readonly package?: string | undefined
  readonly syntax?: string | undefined
  readonly edition?: number | undefined
  readonly dependency: readonly string[]
  readonly publicDependency: readonly number[]
  readonly weakDependency: readonly number[]
  readonly messageType: readonly MessageDescriptor[]
  readonly enumType: readonly EnumDescriptor[]
  readonly extension: readonly FieldDescriptor[]
  readonly service: readonly (Described & { readonly method: readonly MethodDescriptor[] })[]
}

/** The end of a range is exclusive in a message and inclusive in an enum. */
export interface RangeDescriptor {
  readonly start?: number
  readonly end?: number
}

export interface MessageDescriptor extends Described {
  readonly field: readonly FieldDescriptor[]
  readonly oneofDecl: readonly Described[]
  readonly nestedType: readonly MessageDescriptor[]
  readonly enumType: readonly EnumDescriptor[]
  readonly extension: readonly FieldDescriptor[]
  readonly extensionRange: readonly RangeDescriptor[]
  readonly reservedRange: readonly RangeDescriptor[]
  readonly reservedName: readonly string[]
}

export interface FieldDescriptor extends Described {
  readonly number?: number
  readonly label?: number
  readonly type?: number
  readonly typeName?: string | undefined
  readonly extendee?: string
  readonly defaultValue?: string | undefined
  readonly jsonName?: string | undefined
  readonly oneofIndex?: number | undefined
  readonly proto3Optional?: boolean | undefined
}

export interface EnumDescriptor extends Described {
  readonly value: readonly (Described & { readonly number?: number })[]
  readonly reservedRange: readonly RangeDescriptor[]
  readonly reservedName: readonly string[]
}

export interface MethodDescriptor extends Described {
  readonly inputType?: string
  readonly outputType?: string
  readonly clientStreaming?: boolean | undefined
  readonly serverStreaming?: boolean | undefined
}

let cachedType: protobufjs.Type | undefined

/** Returns a FileDescriptorProto type that does not decode options, because their types may depend on the schema. */
function fileType(): protobufjs.Type {
  const optionsAsBytes = (key: string, value: unknown) =>
    key === 'type' && typeof value === 'string' && value.endsWith('Options') ? 'bytes' : value
  cachedType ??= protobufjs.Root.fromJSON(
    JSON.parse(JSON.stringify(definitions), optionsAsBytes) as INamespace
  ).lookupType('FileDescriptorProto')
  return cachedType
}

export function decodeDescriptor(bytes: Uint8Array): FileDescriptor {
  const type = fileType()
  try {
    const file = type.toObject(type.decode(bytes), { arrays: true }) as FileDescriptor
    // Many ordinary words are valid base64. Such words decode to a message that contains only unknown fields.
    if (file.name !== undefined || file.messageType.length + file.enumType.length > 0) return file
  } catch {
    // The decoder's error mentions byte offsets, which would confuse users who meant to send text.
  }
  return invalid('The schema is neither the text of a .proto file nor a FileDescriptorProto in base64.')
}

export const encodeDescriptor = (file: FileDescriptor): Buffer => Buffer.from(fileType().encode(file).finish())
