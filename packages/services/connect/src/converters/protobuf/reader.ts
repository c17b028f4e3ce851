import { logicalTypes, type PrimitiveType, RecordError, unscaledBytes, type Value } from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { protoKeyText, type ProtoMessageField, type ProtoMessageType, protoTypesOf } from '@gregor/schemas/engine'
import { expansionLimit, type FormatOptions, type FormatReader, NoConnectSchema } from '../registry/format.ts'
import { bigintOf, type Mapped, wellKnown } from './well-known.ts'
import { PARAMETER } from './schema.ts'

type Decoded = Readonly<Record<string, unknown>>
type NamedMapped = Mapped & { readonly name: string }

const WRAPPER = /^\.google\.protobuf\.(?:Double|Float|U?Int(?:32|64)|Bool|String|Bytes)Value$/
const simpleTypes: Partial<Record<string, PrimitiveType>> = {
  double: 'float64',
  float: 'float32',
  bool: 'boolean',
  string: 'string',
  int32: 'int32',
  sint32: 'int32',
  sfixed32: 'int32',
  uint32: 'int64',
  fixed32: 'int64'
}

export function protobufReader(source: SchemaSource, { isNative }: FormatOptions): FormatReader {
  const types = protoTypesOf(source)
  const byType = new Map<ProtoMessageType, Mapped | null>()
  const byPath = new Map<string, ProtoMessageType>()
  return ({ bytes, indexes = [0] }) => {
    const type = byPath.get(indexes.join()) ?? types.typeAt(indexes)
    if (!byType.has(type)) {
      byPath.set(indexes.join(), type)
      // The entry stays null if the message cannot be mapped.
      byType.set(type, null)
      byType.set(type, new ProtoMapper(types.paramsOf, isNative).root(type))
    }
    const mapped = byType.get(type)
    if (!mapped) throw new NoConnectSchema()
    return { schema: mapped.schema, value: mapped.convert(decode(type, bytes)) }
  }
}

function decode(type: ProtoMessageType, bytes: Uint8Array): unknown {
  try {
    return type.decode(bytes)
  } catch (error) {
    throw new RecordError(`The data is not a valid Protobuf message of type ${type.name}: ${(error as Error).message}.`)
  }
}

const structOf = (name: string, members: readonly NamedMapped[]): Mapped => ({
  schema: {
    type: 'struct',
    optional: true,
    name,
    fields: members.map((member) => ({ name: member.name, schema: member.schema }))
  },
  convert: (message) => members.map(({ convert }) => convert(message))
})

const isEntry = ({ name, fieldsArray }: ProtoMessageType): boolean =>
  name.endsWith('Entry') && fieldsArray.map((field) => field.name).join() === 'key,value'

const messageOf = ({ resolvedType }: ProtoMessageField): ProtoMessageType | undefined =>
  resolvedType && 'fieldsArray' in resolvedType ? resolvedType : undefined

class ProtoMapper {
  readonly #paramsOf: (field: ProtoMessageField) => ReadonlyMap<string, string>
  readonly #isNative: boolean
  readonly #limited = expansionLimit()

  constructor(paramsOf: (field: ProtoMessageField) => ReadonlyMap<string, string>, isNative: boolean) {
    this.#paramsOf = paramsOf
    this.#isNative = isNative
  }

  root(type: ProtoMessageType): Mapped {
    const { schema, convert } = this.#message(type, true)
    return { schema: { ...schema, optional: false }, convert }
  }

  /** Confluent's converter turns each `oneof` into a struct, and places these structs before the other fields. */
  #message(type: ProtoMessageType, unwraps: boolean): Mapped {
    if (unwraps && WRAPPER.test(type.fullName)) {
      const { schema, convert } = this.#field(type.fieldsArray[0]!)
      return { schema, convert }
    }
    return this.#limited(() => {
      // The `optional` label of proto3 is compiled to a oneof whose name begins with an underscore.
      const oneofs = this.#isNative ? [] : type.oneofsArray.filter(({ name }) => !name.startsWith('_'))
      const unions = oneofs.map(({ name, fieldsArray }, index): NamedMapped => {
        const { schema, convert } = structOf(
          `io.confluent.connect.protobuf.Union.${name}`,
          fieldsArray.map((field) => this.#field(field))
        )
        const isSet = (message: unknown) => fieldsArray.some((field) => Object.hasOwn(message as Decoded, field.name))
        return { name: `${name}_${index}`, schema, convert: (message) => (isSet(message) ? convert(message) : null) }
      })
      const others = type.fieldsArray.filter(({ partOf }) => partOf === null || !oneofs.includes(partOf))
      // Sort by field number, because the library's field order depends on how it loaded the schema.
      others.sort((a, b) => a.id - b.id)
      return structOf(type.name, [...unions, ...others.map((field) => this.#field(field))])
    })
  }

  /** The returned `convert` takes the message that contains the field, not the field's value. */
  #field(field: ProtoMessageField): NamedMapped {
    const { schema, convert } = this.#content(field)
    const canBeUnset = !field.repeated && !field.map && (field.hasPresence || messageOf(field) !== undefined)
    return {
      name: field.protoName,
      schema,
      convert(message) {
        const value = (message as Decoded)[field.name]
        return canBeUnset && (value === null || !Object.hasOwn(message as Decoded, field.name)) ? null : convert(value)
      }
    }
  }

  #content(field: ProtoMessageField): Mapped {
    const entry = field.repeated ? messageOf(field) : undefined
    if (entry && isEntry(entry)) {
      const [key, item] = this.#limited(() => entry.fieldsArray.map((one) => this.#field(one))) as [
        NamedMapped,
        NamedMapped
      ]
      return {
        schema: { type: 'map', optional: true, keys: key.schema, values: item.schema },
        convert: (entries) => new Map((entries as unknown[]).map((one) => [key.convert(one), item.convert(one)]))
      }
    }
    const item = this.#single(field)
    if (field.repeated)
      return {
        schema: { type: 'array', optional: true, items: item.schema },
        convert: (items) => (items as unknown[]).map(item.convert)
      }
    if (!field.map) return item
    const { keyType } = field as unknown as { keyType: string }
    const key = this.#scalar(keyType)
    const keyOf = (text: string): Value =>
      key.convert(
        keyType === 'bool' ? text === 'true' : keyType.endsWith('32') ? Number(text) : protoKeyText(keyType, text)
      )
    return {
      schema: { type: 'map', optional: true, keys: key.schema, values: item.schema },
      convert: (map) =>
        new Map(
          Object.entries(map as Decoded).map(([text, value]) => [
            keyOf(text),
            value === null ? null : item.convert(value)
          ])
        )
    }
  }

  #single(field: ProtoMessageField): Mapped {
    const params = this.#paramsOf(field)
    const { schema, convert } = this.#unnamed(field, params)
    const name = params.get('connect.name')
    const own = [...params].flatMap(([key, value]) =>
      key.startsWith(PARAMETER) ? [[key.slice(PARAMETER.length), value] as const] : []
    )
    const parameters = own.length === 0 ? {} : { parameters: Object.fromEntries(own) }
    return { schema: { ...schema, ...(name !== undefined && { name }), ...parameters }, convert }
  }

  #unnamed(field: ProtoMessageField, params: ReadonlyMap<string, string>): Mapped {
    const { resolvedType } = field
    if (resolvedType === null) return this.#scalar(field.type, params.get('connect.type'))
    if ('fieldsArray' in resolvedType)
      return wellKnown(resolvedType.fullName, params, this.#isNative) ?? this.#message(resolvedType, this.#isNative)
    return {
      schema: { type: 'string', optional: true, name: resolvedType.name },
      convert: (number) => resolvedType.valuesById[number as number] ?? String(number)
    }
  }

  #scalar(type: string, connectType?: string): Mapped {
    const simple =
      type === 'int32' && (connectType === 'int8' || connectType === 'int16') ? connectType : simpleTypes[type]
    if (simple !== undefined) return { schema: { type: simple, optional: true }, convert: (value) => value as Value }
    if (type === 'bytes')
      return {
        schema: { type, optional: true },
        convert: (value) => (value instanceof Uint8Array ? value : Buffer.alloc(0))
      }
    if (this.#isNative && (type === 'uint64' || type === 'fixed64')) {
      const schema = {
        type: 'bytes',
        optional: true,
        name: logicalTypes.decimal,
        version: 1,
        parameters: { scale: '0' }
      } as const
      return { schema, convert: (value) => unscaledBytes(bigintOf(value)) }
    }
    return { schema: { type: 'int64', optional: true }, convert: int64Of }
  }
}

function int64Of(decoded: unknown): Value {
  const value = bigintOf(decoded)
  if (value >= 2n ** 63n)
    throw new RecordError('An unsigned integer does not fit in an int64. Set the converter to protobuf.')
  return Number.isSafeInteger(Number(value)) ? Number(value) : value
}
