import {
  anySchema,
  type Field as ModelField,
  FREE_VALUES_MAX,
  int64Value,
  logicalOf,
  logicalTypes,
  type PrimitiveType,
  type Schema,
  type TypedValue,
  unscaledBytes,
  type Value
} from '@gregor/data'
import protobufjs, { type Field, type Long, type MapField, type Message, type Type } from 'protobufjs'
import { isConnect, type ReaderDialect, TOO_MUCH_JSON } from '../language.ts'
import { PROTOBUF_NULL_OFFSET, PROTOBUF_PARAMETER } from '../names.ts'
import { Budget, payloadMismatch } from '../refusal.ts'
import { hasOwnForm, keyOf, type Members, takesNull, UNKNOWN_KEY } from './json-form.ts'
import { type OptionValue, optionText } from './model.ts'
import type { Symbols } from './symbols.ts'
import { messageToJson, protoKeyText } from './to-json.ts'
import { asConnectType, logicalMessage, type Mapped, type Params } from './well-known.ts'

/** Its `convert` takes the message that contains the field, not the field's value. */
type MappedField = Mapped & ModelField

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

const unknownFields: MappedField = {
  name: UNKNOWN_KEY,
  schema: { type: 'bytes', optional: true },
  omitsNull: true,
  convert(message) {
    const { $unknowns: unknown } = message as { $unknowns?: Uint8Array[] }
    return unknown ? Buffer.concat(unknown) : null
  }
}

const hasUnknown = (message: unknown, field: Uint8Array): boolean =>
  (message as { $unknowns?: Uint8Array[] }).$unknowns?.some((one) => Buffer.compare(one, field) === 0) === true

const messageOf = ({ resolvedType }: Field): Type | undefined =>
  resolvedType instanceof protobufjs.Type ? resolvedType : undefined

/** Describes messages in the model, and converts those that the Protobuf library has decoded. */
export class ProtoMapper {
  readonly #symbols: Symbols
  readonly #dialect: ReaderDialect
  readonly #roots = new Map<Type, Mapped>()
  readonly #structs = new Map<Type, Mapped>()
  readonly #logicalSchemas = new Map<Field, Schema | undefined>()
  #values = new Budget(0, TOO_MUCH_JSON)

  constructor(symbols: Symbols, dialect: ReaderDialect) {
    this.#symbols = symbols
    this.#dialect = dialect
  }

  root(type: Type): Mapped {
    if (!this.#roots.has(type)) {
      const { schema, convert } = WRAPPER.test(type.fullName) ? this.#unwrapped(type) : this.#struct(type)
      this.#roots.set(type, { schema: { ...schema, optional: false }, convert })
    }
    return this.#roots.get(type)!
  }

  /** `size` is the number of bytes from which the message was decoded. */
  read(type: Type, message: Message, size: number): TypedValue {
    const { schema, convert } = this.root(type)
    this.#values = new Budget(FREE_VALUES_MAX + size, TOO_MUCH_JSON)
    return { schema, value: convert(message) }
  }

  /** Returns the schema of a field's values if they have a logical type. */
  logicalSchemaOf(field: Field): Schema | undefined {
    if (!this.#logicalSchemas.has(field)) {
      const { schema } = this.#single(field)
      this.#logicalSchemas.set(field, logicalOf(schema) && schema)
    }
    return this.#logicalSchemas.get(field)
  }

  #unwrapped(wrapper: Type): Mapped {
    const { schema, convert } = this.#field(wrapper.fieldsArray[0]!)
    return { schema, convert }
  }

  /** A message is registered before its fields are mapped, because they can refer to it. */
  #struct(type: Type): Mapped {
    const known = this.#structs.get(type)
    if (known !== undefined) return known
    const [fields, converters]: [ModelField[], Mapped['convert'][]] = [[], []]
    const struct: Mapped = {
      schema: { type: 'struct', optional: true, name: type.name, fields },
      convert: (message) => {
        this.#values.spend(converters.length)
        return converters.map((convert) => convert(message))
      }
    }
    this.#structs.set(type, struct)
    try {
      for (const { convert, ...field } of this.#membersOf(type)) {
        fields.push(field)
        converters.push(convert)
      }
    } catch (error) {
      // A long chain of types can overflow the stack. No later call may find a message without its fields.
      this.#structs.clear()
      throw error
    }
    return struct
  }

  /** Confluent's converter turns each `oneof` into a struct, and places these structs before the other fields. */
  #membersOf({ fieldsArray, oneofsArray }: Type): MappedField[] {
    if (!isConnect(this.#dialect))
      return [...fieldsArray.map((field) => this.#field(field)), ...(this.#dialect === 'exact' ? [unknownFields] : [])]
    // The `optional` label of proto3 is compiled to a oneof whose name begins with an underscore.
    const oneofs = this.#dialect === 'confluent' ? oneofsArray.filter(({ name }) => !name.startsWith('_')) : []
    const unions = oneofs.map((oneof, index): MappedField => {
      const members = oneof.fieldsArray.map((field) => this.#field(field))
      const fields = members.map(({ name, schema }) => ({ name, schema }))
      return {
        name: `${oneof.name}_${index}`,
        schema: { type: 'struct', optional: true, name: `io.confluent.connect.protobuf.Union.${oneof.name}`, fields },
        convert(message) {
          const values = members.map(({ convert }) => convert(message))
          return values.some((value) => value !== null) ? values : null
        }
      }
    })
    const others = fieldsArray.filter(({ partOf }) => partOf === null || !oneofs.includes(partOf))
    return [...unions, ...others.sort((a, b) => a.id - b.id).map((field) => this.#field(field))]
  }

  #field(field: Field): MappedField {
    const { schema, convert } = this.#content(field)
    const { name: key, repeated, declaringField } = field
    const canBeUnset = !repeated && !field.map && (field.hasPresence || messageOf(field) !== undefined)
    const nullMark =
      repeated &&
      protobufjs.Writer.create()
        .uint32((PROTOBUF_NULL_OFFSET + field.id) * 8)
        .bool(true)
        .finish()
    const mapped: MappedField = {
      name: field.protoName,
      schema,
      convert(message) {
        const value = (message as Members)[key]
        if (nullMark && hasUnknown(message, nullMark)) return null
        if (declaringField && repeated && (value as unknown[]).length === 0) return null
        return canBeUnset && (value === null || !Object.hasOwn(message as Members, key)) ? null : convert(value)
      }
    }
    if (isConnect(this.#dialect)) return mapped
    return {
      ...mapped,
      ...(declaringField ? { name: keyOf(field) } : field.jsonName !== mapped.name && { aliases: [field.jsonName] }),
      number: field.id,
      default: field.required ? undefined : null,
      omitsNull: this.#dialect === 'bare' || Boolean(declaringField) || takesNull(field)
    }
  }

  #content(field: Field): Mapped {
    const entry = field.repeated && isConnect(this.#dialect) ? messageOf(field) : undefined
    // Kafka Connect's converter writes a map as a list of entries.
    if (entry?.name.endsWith('Entry') && entry.fieldsArray.map(({ name }) => name).join() === 'key,value') {
      const { schema, convert } = this.#struct(entry)
      const [key, value] = schema.type === 'struct' ? schema.fields : []
      // The fields are missing if the entry contains itself.
      if (key && value)
        return {
          schema: { type: 'map', optional: true, keys: key.schema, values: value.schema },
          convert: (entries) => new Map((entries as unknown[]).map(convert) as [Value, Value][])
        }
    }
    const item = this.#single(field)
    if (field.repeated)
      return {
        schema: { type: 'array', optional: true, items: item.schema },
        convert: (items) => (items as unknown[]).map(item.convert)
      }
    if (!field.map) return item
    const { keyType } = field as unknown as MapField
    const key = this.#scalar(keyType)
    const parse = (text: string): unknown =>
      keyType === 'bool' ? text === 'true' : keyType.endsWith('32') ? Number(text) : protoKeyText(keyType, text)
    return {
      schema: { type: 'map', optional: true, keys: key.schema, values: item.schema },
      convert: (map) =>
        new Map(
          Object.entries(map as Members).map(([text, value]) => [
            key.convert(parse(text)),
            value === null ? null : item.convert(value)
          ])
        )
    }
  }

  #single(field: Field): Mapped {
    const params: Params = this.#dialect === 'bare' ? new Map() : paramsOf(field, this.#symbols)
    const { schema, convert } = this.#unnamed(field, params)
    const name = params.get('connect.name')
    const own = [...params].flatMap(([key, value]) =>
      key.startsWith(PROTOBUF_PARAMETER) ? [[key.slice(PROTOBUF_PARAMETER.length), value] as const] : []
    )
    const parameters = own.length === 0 ? {} : { parameters: Object.fromEntries(own) }
    return { schema: { ...schema, ...(name !== undefined && { name }), ...parameters }, convert }
  }

  #unnamed({ type, resolvedType }: Field, params: Params): Mapped {
    if (resolvedType === null) return this.#scalar(type, params.get('connect.type'))
    if (resolvedType instanceof protobufjs.Type) return this.#message(resolvedType, params)
    if (resolvedType.fullName === '.google.protobuf.NullValue' && !isConnect(this.#dialect))
      return { schema: anySchema, convert: () => 'null' }
    return {
      schema: { type: 'string', optional: true, name: resolvedType.name },
      convert: (number) => resolvedType.valuesById[number as number] ?? String(number)
    }
  }

  #message(type: Type, params: Params): Mapped {
    const dialect = this.#dialect
    const logical = dialect === 'bare' ? undefined : logicalMessage(type, params)
    if (logical !== undefined) {
      const { schema, convert } = this.#struct(type)
      const message = { schema: { ...schema, logical }, convert }
      return isConnect(dialect) ? asConnectType(message, dialect === 'confluent') : message
    }
    if (WRAPPER.test(type.fullName) && dialect !== 'confluent') return this.#unwrapped(type)
    if (isConnect(dialect) || !hasOwnForm(type)) return this.#struct(type)
    const print = (message: unknown): string => {
      const json = messageToJson(type, message as Message)
      this.#values.spend(json.length / 4)
      return json
    }
    if (!['Duration', 'FieldMask', 'Timestamp'].includes(type.name)) return { schema: anySchema, convert: print }
    return {
      schema: { type: 'string', optional: true },
      convert(message) {
        const json = print(message)
        return json.startsWith('"') ? (JSON.parse(json) as string) : json
      }
    }
  }

  #scalar(type: string, connectType?: string): Mapped {
    const optional = true
    const simple =
      type === 'int32' && (connectType === 'int8' || connectType === 'int16') ? connectType : simpleTypes[type]
    if (simple !== undefined) return { schema: { type: simple, optional }, convert: (value) => value as Value }
    if (type === 'bytes')
      return { schema: { type, optional }, convert: (value) => (value instanceof Uint8Array ? value : Buffer.alloc(0)) }
    if (type !== 'uint64' && type !== 'fixed64') return { schema: { type: 'int64', optional }, convert: integerOf }
    if (this.#dialect === 'confluent') return { schema: { type: 'int64', optional }, convert: signedOf }
    if (this.#dialect !== 'connect')
      return { schema: { type: 'int64', optional, logical: { kind: 'uint64' } }, convert: integerOf }
    return {
      schema: { type: 'bytes', optional, name: logicalTypes.decimal, version: 1, parameters: { scale: '0' } },
      convert: (value) => unscaledBytes(BigInt(integerOf(value)))
    }
  }
}

/** The library returns a 64-bit integer as its two halves. The string form of that object has all the digits. */
function integerOf(decoded: unknown): number | bigint {
  const { low, high, unsigned } = decoded as Long
  const number = (unsigned ? high >>> 0 : high) * 2 ** 32 + (low >>> 0)
  return Number.isSafeInteger(number) ? number : int64Value(BigInt(String(decoded)))
}

function signedOf(decoded: unknown): Value {
  const value = integerOf(decoded)
  if (value < 2n ** 63n) return value
  return payloadMismatch('An unsigned integer does not fit in an int64. Set the converter to protobuf.')
}

/** Returns the `params` of the field's `confluent.field_meta` option, such as the scale of a decimal. */
function paramsOf({ parent, id }: Field, symbols: Symbols): Params {
  const type = symbols.find(parent!.fullName)
  const field = type?.kind === 'message' ? type.message.fields.find(({ number }) => number === id) : undefined
  const options = field?.options.filter(({ name }) => name.includes('field_meta')) ?? []
  return new Map(options.flatMap(({ value }) => pairsIn(value)))
}

function pairsIn(option: OptionValue): [string, string][] {
  if ('items' in option) return option.items.flatMap(pairsIn)
  if (!('members' in option)) return []
  const [key, value] = ['key', 'value'].map((name) => optionText({ options: option.members }, name))
  return key === undefined ? option.members.flatMap((member) => pairsIn(member.value)) : [[key, value ?? '']]
}
