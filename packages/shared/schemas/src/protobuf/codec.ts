import { listText } from '@gregor/base/format'
import protobufjs, { type Message, type Root, type Type, type Writer } from 'protobufjs'
import descriptors from 'protobufjs/ext/descriptor.js'
import type { Codec } from '../language.ts'
import { fullName } from '../names.ts'
import { payloadMismatch, payloadJson, refusing } from '../refusal.ts'
import { encodeDescriptor } from './descriptor.ts'
import { messageFromJson } from './from-json.ts'
import type { ProtoSchema } from './link.ts'
import { messageNamesOf } from './maps.ts'
import { allMessages, type Declaration, isMapEntry, type PlacedMessage } from './model.ts'
import { ProtoMapper } from './read.ts'
import { toDescriptor } from './to-descriptor.ts'
import { messageToJson } from './to-json.ts'

export type ProtoWriter = Writer
export const protoWriter = (): Writer => protobufjs.Writer.create()

export function protoCodec(schema: ProtoSchema): Codec {
  const root = refusing('schema', 'The schema cannot be compiled', () => compile(schema))
  const messages = allMessages(schema.file).filter(({ message }) => !isMapEntry(message))
  const byIndexes = messageNamesOf(schema.file)
  const types = new Map<string, Type>()
  const full = new ProtoMapper(schema.symbols, 'full')

  function typeAt(indexes: readonly number[] = [0]): Type {
    const path = indexes.join('.')
    if (!types.has(path)) {
      const name = byIndexes.get(path) ?? payloadMismatch(`The schema has no message with the index ${path}.`)
      types.set(path, root.lookupType(`.${name}`))
    }
    return types.get(path)!
  }

  return {
    reader(dialect) {
      const mapper = new ProtoMapper(schema.symbols, dialect)
      return {
        schemaOf: (message) =>
          mapper.root(typeAt(typeof message === 'object' ? message : findMessage(messages, message).indexes)).schema,
        read({ bytes, indexes }) {
          const type = typeAt(indexes)
          return decoding(type, () =>
            mapper.read(
              type,
              decode(type, bytes, dialect === 'exact' || dialect === 'connect' || dialect === 'confluent'),
              bytes.length
            )
          )
        }
      }
    },
    standardJson({ bytes, indexes }) {
      const type = typeAt(indexes)
      return decoding(type, () => messageToJson(type, decode(type, bytes, false)))
    },
    messageOf: ({ indexes = [0] }) => (indexes.join('.') === '0' ? undefined : byIndexes.get(indexes.join('.'))),
    encode(text, options) {
      const { name, indexes } = findMessage(messages, options.message)
      const json = payloadJson(text)
      return refusing('payload', `The value does not match ${name}`, () => {
        const type = root.lookupType(`.${name}`)
        const message = messageFromJson(type, json, (field) => full.logicalSchemaOf(field))
        return { bytes: new Uint8Array(type.encode(message).finish()), indexes }
      })
    }
  }
}

function decode(type: Type, bytes: Uint8Array, keepsUnknown: boolean): Message {
  const reader = protobufjs.Reader.create(bytes)
  reader.discardUnknown = !keepsUnknown
  return type.decode(reader)
}

/** The library throws all kinds of errors for damaged data. They must cost only that record. */
const decoding = <Value>(type: Type, work: () => Value): Value =>
  refusing('payload', `The data does not match ${type.fullName.slice(1)}`, work)

function compile({ file, imported, symbols }: ProtoSchema): Root {
  const seen = new Set<string>()
  const files = [...imported.values(), file].toReversed().map((one) => {
    // Keep only the first definition. Two files may define the same type, and protobufjs rejects duplicates.
    const isFirst = ({ name }: Declaration) => seen.size < seen.add(fullName(one.package, name)).size
    const own = { ...one, messages: one.messages.filter(isFirst), enums: one.enums.filter(isFirst), services: [] }
    return descriptors.FileDescriptorProto.decode(encodeDescriptor(toDescriptor(own, symbols)))
  })
  return protobufjs.Root.fromDescriptor({ file: files } as never).resolveAll() as Root
}

function findMessage(messages: readonly PlacedMessage[], wanted: string | undefined): PlacedMessage {
  if (wanted === undefined) return messages[0] ?? payloadMismatch('The schema has no message.')
  return (
    messages.find(({ name }) => name === wanted) ??
    messages.find(({ name }) => name.endsWith(`.${wanted}`)) ??
    payloadMismatch(`The schema has no message ${wanted}. It has ${listText(messages.map(({ name }) => name))}.`)
  )
}
