import protobufjs, { type Root } from 'protobufjs'
import descriptors from 'protobufjs/ext/descriptor.js'
import type { Codec } from '../language.ts'
import { listed } from '../lists.ts'
import { fullName } from '../names.ts'
import { payloadMismatch, payloadJson, refusing } from '../refusal.ts'
import { encodeDescriptor } from './descriptor.ts'
import { messageFromJson } from './from-json.ts'
import type { ProtoSchema } from './link.ts'
import { messageNamesOf } from './maps.ts'
import { allMessages, type Declaration, isMapEntry, type PlacedMessage } from './model.ts'
import { toDescriptor } from './to-descriptor.ts'
import { messageToJson } from './to-json.ts'

/** Uses Protobuf's standard JSON mapping, in which 64-bit numbers are strings. */
export function protoCodec(schema: ProtoSchema): Codec {
  const root = refusing('schema', 'The schema cannot be compiled', () => compile(schema))
  const messages = allMessages(schema.file).filter(({ message }) => !isMapEntry(message))
  const byIndexes = messageNamesOf(schema.file)
  return {
    decode({ bytes, indexes = [0] }, { exact = false, typed = false }) {
      const name =
        byIndexes.get(indexes.join('.')) ??
        payloadMismatch(`The schema has no message with the index ${indexes.join('.')}.`)
      return refusing('payload', `The data does not match ${name}`, () => {
        const type = root.lookupType(`.${name}`)
        const reader = protobufjs.Reader.create(bytes)
        reader.discardUnknown = !exact
        return messageToJson(type, type.decode(reader), typed)
      })
    },
    messageOf: ({ indexes = [0] }) => (indexes.join('.') === '0' ? undefined : byIndexes.get(indexes.join('.'))),
    encode(text, options) {
      const { name, indexes } = findMessage(messages, options.message)
      const json = payloadJson(text)
      return refusing('payload', `The value does not match ${name}`, () => {
        const type = root.lookupType(`.${name}`)
        return { bytes: new Uint8Array(type.encode(messageFromJson(type, json)).finish()), indexes }
      })
    }
  }
}

export function compile({ file, imported, symbols }: ProtoSchema): Root {
  const seen = new Set<string>()
  const files = [...imported.values(), file].toReversed().map((one) => {
    // Keep only the first definition. Two files may define the same type, and protobufjs rejects duplicates.
    const isFirst = ({ name }: Declaration) => seen.size < seen.add(fullName(one.package, name)).size
    const own = { ...one, messages: one.messages.filter(isFirst), enums: one.enums.filter(isFirst), services: [] }
    return descriptors.FileDescriptorProto.decode(encodeDescriptor(toDescriptor(own, symbols)))
  })
  return protobufjs.Root.fromDescriptor({ file: files } as never).resolveAll() as Root
}

export function findMessage(messages: readonly PlacedMessage[], wanted: string | undefined): PlacedMessage {
  if (wanted === undefined) return messages[0] ?? payloadMismatch('The schema has no message.')
  return (
    messages.find(({ name }) => name === wanted) ??
    messages.find(({ name }) => name.endsWith(`.${wanted}`)) ??
    payloadMismatch(`The schema has no message ${wanted}. It has ${listed(messages.map(({ name }) => name))}.`)
  )
}
