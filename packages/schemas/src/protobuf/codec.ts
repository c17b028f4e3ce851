import protobufjs, { type Field, type Root, type Type } from 'protobufjs'
import descriptors from 'protobufjs/ext/descriptor.js'
import protojson from 'protobufjs/ext/protojson.js'
import { type JsonNumber, toPlain } from '../json/value.ts'
import { type Codec, JSON_LENGTH_MAX, TOO_MUCH_JSON } from '../language.ts'
import { listed } from '../lists.ts'
import { fullName } from '../names.ts'
import { Budget, misfit, payloadJson, refusing } from '../refusal.ts'
import { shortestFloat } from '../shortest-float.ts'
import { encodeDescriptor } from './descriptor.ts'
import type { ProtoSchema } from './link.ts'
import { allMessages, type Declaration, type PlacedMessage } from './model.ts'
import { toDescriptor } from './to-descriptor.ts'

type Members = Record<string, unknown>

/** Uses Protobuf's own JSON form, in which 64-bit numbers are strings. */
export function protoCodec(schema: ProtoSchema): Codec {
  const root = refusing('schema', 'The schema cannot be compiled', () => compile(schema))
  const messages = allMessages(schema.file)
  const byIndexes = new Map(messages.map(({ indexes, name }) => [indexes.join('.'), name]))
  return {
    decode({ bytes, indexes = [0] }) {
      const name =
        byIndexes.get(indexes.join('.')) ?? misfit(`The schema has no message with the index ${indexes.join('.')}.`)
      return refusing('payload', `The data does not fit ${name}`, () => {
        const type = root.lookupType(`.${name}`)
        return JSON.stringify(
          completed(type, toJson(type, type.decode(bytes)), new Budget(JSON_LENGTH_MAX, TOO_MUCH_JSON))
        )
      })
    },
    encode(text, options) {
      const { name, indexes } = findMessage(messages, options.message)
      const value = toPlain(payloadJson(text), exactly)
      return refusing('payload', `The value does not fit ${name}`, () => {
        const type = root.lookupType(`.${name}`)
        const message = protojson.fromJson(type, value)
        requireFields(type, message)
        return { bytes: new Uint8Array(type.encode(message).finish()), indexes }
      })
    }
  }
}

function compile({ file, imported, symbols }: ProtoSchema): Root {
  const seen = new Set<string>()
  const files = [file, ...imported.toReversed()].map((one) => {
    // Two files may define the same type, which protobufjs refuses.
    const isFirst = ({ name }: Declaration) => seen.size < seen.add(fullName(one.package, name)).size
    const own = { ...one, messages: one.messages.filter(isFirst), enums: one.enums.filter(isFirst), services: [] }
    return descriptors.FileDescriptorProto.decode(encodeDescriptor(toDescriptor(own, symbols)))
  })
  return protobufjs.Root.fromDescriptor({ file: files } as never)
}

/** An `Any` of an unknown type has no JSON form, nor has a time out of range. Then well-known types show their fields. */
function toJson(type: Type, message: protobufjs.Message): unknown {
  try {
    return protojson.toJson(type, message)
  } catch {
    return type.toObject(message, { longs: String, enums: String, bytes: String, json: true })
  }
}

function findMessage(messages: readonly PlacedMessage[], wanted: string | undefined): PlacedMessage {
  if (wanted === undefined) return messages[0] ?? misfit('The schema has no message.')
  return (
    messages.find(({ name }) => name === wanted) ??
    messages.find(({ name }) => name.endsWith(`.${wanted}`)) ??
    misfit(`The schema has no message ${wanted}. It has ${listed(messages.map(({ name }) => name))}.`)
  )
}

/** All numeric types also take a string, which keeps the digits that a double would lose. */
const exactly = ({ text, value }: JsonNumber): number | string =>
  /^-?\d+$/.test(text) && !Number.isSafeInteger(value) ? text : value

/** The encoder would write zeros for required fields that are missing. */
function requireFields(type: Type, message: object): void {
  for (const field of type.fieldsArray) {
    const { name, resolvedType } = field
    if (!Object.hasOwn(message, name)) {
      if (field.required) misfit(`the required field ${name} is missing`)
    } else if (resolvedType instanceof protobufjs.Type) {
      mapValues(field, (message as Members)[name], (nested) => requireFields(resolvedType, nested as object))
    }
  }
}

/** Adds the fields that are left out because they are 0 or empty: readers of JSON would take them for unknown. */
function completed(type: Type, json: unknown, characters: Budget): unknown {
  // These types have JSON forms of their own.
  if (type.fullName.startsWith('.google.protobuf.')) return json
  const given = new Map(Object.entries(json as Members))
  const members = new Map<string, unknown>()
  for (const field of type.fieldsArray) {
    const { jsonName, resolvedType } = field
    const complete = (value: unknown) => {
      if (resolvedType instanceof protobufjs.Type) return completed(resolvedType, value, characters)
      characters.spend(String(value).length)
      return field.type === 'float' && typeof value === 'number' ? shortestFloat(value) : value
    }
    const value = given.has(jsonName) ? mapValues(field, given.get(jsonName), complete) : zeroOf(field)
    if (value === undefined) continue
    characters.spend(jsonName.length + 4)
    members.set(jsonName, value)
    given.delete(jsonName)
  }
  return Object.fromEntries([...members, ...given])
}

function mapValues(field: Field, value: unknown, convert: (value: unknown) => unknown): unknown {
  if (field.map) return Object.fromEntries(Object.entries(value as Members).map(([key, one]) => [key, convert(one)]))
  return field.repeated ? (value as unknown[]).map(convert) : convert(value)
}

/** Undefined for a field whose absence means something. */
function zeroOf(field: Field): unknown {
  if (field.declaringField) return undefined
  if (field.map) return {}
  if (field.repeated) return []
  if (field.hasPresence || field.resolvedType instanceof protobufjs.Type) return undefined
  if (field.resolvedType) return field.resolvedType.valuesById[0]
  if (field.type === 'string' || field.type === 'bytes') return ''
  if (field.type === 'bool') return false
  return field.type.endsWith('64') ? '0' : 0
}
