import { fromBinary, type Message, type MessageShape, toBinary } from '@bufbuild/protobuf'
import type { GenMessage } from '@bufbuild/protobuf/codegenv2'
import * as wkt from '@bufbuild/protobuf/wkt'
import { shortName } from '../names.ts'
import { invalid } from '../refusal.ts'

/** Edition 2023 is encoded as 1000 in a descriptor. */
export const EDITION_OFFSET = 1023

const optionSchemas = {
  File: wkt.FileOptionsSchema,
  Message: wkt.MessageOptionsSchema,
  Field: wkt.FieldOptionsSchema,
  Oneof: wkt.OneofOptionsSchema,
  Enum: wkt.EnumOptionsSchema,
  EnumValue: wkt.EnumValueOptionsSchema,
  Service: wkt.ServiceOptionsSchema,
  Method: wkt.MethodOptionsSchema
} satisfies Record<string, GenMessage<Message>>

export type OptionOwner = keyof typeof optionSchemas
/** A descriptor's options message. Custom options are stored in it as unknown fields. */
export type OptionsMessage<Owner extends OptionOwner = OptionOwner> = MessageShape<(typeof optionSchemas)[Owner]>

export const ownerOf = ({ $typeName }: OptionsMessage) => shortName($typeName).replace('Options', '') as OptionOwner
export const encodeOptions = (options: OptionsMessage): Uint8Array => toBinary(optionSchemas[ownerOf(options)], options)
export const decodeOptions = <Owner extends OptionOwner>(owner: Owner, bytes: Uint8Array): OptionsMessage<Owner> =>
  fromBinary(optionSchemas[owner], bytes)

export function decodeDescriptor(bytes: Uint8Array): wkt.FileDescriptorProto {
  try {
    const file = fromBinary(wkt.FileDescriptorProtoSchema, bytes)
    // Many ordinary words are valid base64. Such words decode to a message that contains only unknown fields.
    if (Object.hasOwn(file, 'name') || file.messageType.length + file.enumType.length > 0) return file
  } catch {
    // The decoder's error mentions byte offsets, which would confuse users who meant to send text.
  }
  return invalid('The schema is neither the text of a .proto file nor a FileDescriptorProto in base64.')
}

export const encodeDescriptor = (file: wkt.FileDescriptorProto): Buffer =>
  Buffer.from(toBinary(wkt.FileDescriptorProtoSchema, file))
