import { listText } from '@gregor/base/format'
import protobufjs, { type Enum, type Field, type Type } from 'protobufjs'
import protojson from 'protobufjs/ext/protojson.js'
import {
  exactFloat,
  excerpt,
  type FloatKind,
  isJsonArray,
  isJsonObject,
  isUnicode,
  type Json,
  JsonNumber,
  type JsonObject,
  NOT_FINITE,
  parseDecimal,
  physicalJson,
  scaledInteger,
  type Schema,
  toPlain,
  whyNotExact
} from '@gregor/data'
import { attempt, payloadMismatch } from '../refusal.ts'
import { hasOwnForm, keyOf, type Members, takesNull, UNKNOWN_KEY } from './json-form.ts'

/**
 * Signals that a well-known type was given as plain fields. If any well-known type in a message cannot be represented
 * in its JSON form, `messageToJson` prints all well-known types as plain fields.
 */
class ShowsFields extends Error {}

/** Returns the schema of a field's values if they are decimals, dates or times. */
type LogicalSchemaOf = (field: Field) => Schema | undefined

/** Builds the object to encode. The protobufjs converter would round numbers and would drop -0 and unknown fields. */
export function messageFromJson(type: Type, json: Json, logicalSchemaOf: LogicalSchemaOf): object {
  try {
    return new Converter(false, logicalSchemaOf).message(type, json)
  } catch (error) {
    if (!(error instanceof ShowsFields)) throw error
    return new Converter(true, logicalSchemaOf).message(type, json)
  }
}

class Converter {
  readonly #showsFields: boolean
  readonly #logicalSchemaOf: LogicalSchemaOf

  constructor(showsFields: boolean, logicalSchemaOf: LogicalSchemaOf) {
    this.#logicalSchemaOf = logicalSchemaOf
    this.#showsFields = showsFields
  }

  message(type: Type, json: Json): object {
    if (!hasOwnForm(type)) return this.#fields(type, json)
    // The standard JSON shows the fields of all well-known types or of none, but Gregor's form decides for each value.
    const fields = this.#showsFields ? attempt(() => this.#fields(type, json)) : undefined
    return fields?.ok ? fields.value : this.#ownForm(type, json)
  }

  #fields(type: Type, json: Json): object {
    const message: Members = Object.create(null)
    const given = new Set<Field | protobufjs.OneOf>()
    for (const [key, value] of isJsonObject(json) ? json : wrong(type, 'an object', json)) {
      if (key === UNKNOWN_KEY) {
        message['$unknowns'] = [unknownFields(type, value)]
        continue
      }
      const field =
        fieldsOf(type).get(key) ?? payloadMismatch(`${type.fullName.slice(1)} has an unknown field: "${key}"`)
      if (value === null && !takesNull(field)) continue
      const slot = field.partOf ?? field
      if (given.has(slot)) payloadMismatch(`${nameOf(slot)} has more than one value`)
      given.add(slot)
      message[field.name] = this.#field(field, value)
    }
    // The encoder would write zeros for required fields that are missing.
    const missing = type.fieldsArray.find(({ required, name }) => required && !(name in message))
    return missing === undefined ? message : payloadMismatch(`the required field ${missing.name} is missing`)
  }

  #field(field: Field, json: Json): unknown {
    if (field.repeated)
      return (isJsonArray(json) ? json : wrong(field, 'an array', json)).map((item) => this.#value(field, item))
    if (!field.map) return this.#value(field, json)
    const map: Members = Object.create(null)
    for (const [text, item] of isJsonObject(json) ? json : wrong(field, 'an object', json)) {
      const key = mapKey(field, text)
      if (key in map) payloadMismatch(`${nameOf(field)} has the key ${key} twice`)
      map[key] = this.#value(field, item)
    }
    return map
  }

  #value(field: Field, given: Json): unknown {
    const { type, resolvedType } = field
    const schema =
      resolvedType instanceof protobufjs.Type && hasOwnForm(resolvedType) ? undefined : this.#logicalSchemaOf(field)
    const json = (schema && physicalJson(schema, given)) ?? given
    if (resolvedType instanceof protobufjs.Type) return this.message(resolvedType, json)
    if (resolvedType) return enumNumber(field, resolvedType, json)
    if (type === 'float' || type === 'double') return floatOf(field, type, json)
    if (type === 'bool') return typeof json === 'boolean' ? json : wrong(field, 'true or false', json)
    if (type === 'string')
      return typeof json === 'string' && isUnicode(json) ? json : wrong(field, 'a string of valid Unicode', json)
    if (type === 'bytes') return bytesOf(field, json)
    const integer = integerOf(field, type, json)
    if (!type.endsWith('64')) return Number(integer)
    return { low: Number(BigInt.asIntN(32, integer)), high: Number(BigInt.asIntN(32, integer >> 32n)) }
  }

  #ownForm(type: Type, json: Json): object {
    const holdsJson = ['Struct', 'Value', 'ListValue'].includes(type.name)
    if (type.name === 'Any' && isJsonObject(json) && json.has('@type')) return this.#any(type, json)
    if (type.name === 'Any' && isJsonObject(json) && json.size === 0) return {}
    if (isJsonObject(json) && !holdsJson) {
      if (this.#showsFields) return this.#fields(type, json)
      throw new ShowsFields()
    }
    if (type.name.endsWith('Value') && !holdsJson) return { value: this.#value(type.fields['value']!, json) }
    return protojson.fromJson(
      type,
      toPlain(json, (number) => floatOf(type, 'double', number))
    )
  }

  #any(any: Type, json: JsonObject): object {
    const url = json.get('@type')!
    if (typeof url !== 'string') return wrong(any, 'an object whose "@type" is a string', url)
    const type = any.root.lookupType(url.slice(url.lastIndexOf('/') + 1))
    const members = new Map([...json].filter(([key]) => key !== '@type'))
    const inner = this.message(type, hasOwnForm(type) ? (json.get('value') ?? null) : members)
    return {
      [any.fieldsById[1]!.name]: url.includes('/') ? url : `/${url.replace(/^\./, '')}`,
      value: type.encode(inner).finish()
    }
  }
}

const fieldIndexes = new WeakMap<Type, ReadonlyMap<string, Field>>()

function fieldsOf(type: Type): ReadonlyMap<string, Field> {
  if (!fieldIndexes.has(type)) {
    const byName = type.fieldsArray.flatMap((field) =>
      [field.name, field.protoName].map((name) => [name, field] as const)
    )
    fieldIndexes.set(type, new Map([...byName, ...type.fieldsArray.map((field) => [keyOf(field), field] as const)]))
  }
  return fieldIndexes.get(type)!
}

type NamedElement = Pick<Field, 'fullName'>

const nameOf = ({ fullName }: NamedElement): string => fullName.slice(1)

const wrong = (place: NamedElement, expected: string, json: Json): never =>
  payloadMismatch(`${nameOf(place)} must be ${expected}, but is ${excerpt(json)}`)

/** Every numeric type also accepts a quoted number. */
const numberText = (json: Json): string =>
  json instanceof JsonNumber ? json.text : typeof json === 'string' ? json : ''

function integerOf(place: NamedElement, type: string, json: Json): bigint {
  const bits = BigInt(type.slice(-2))
  const min = /^(?:u|fixed)/.test(type) ? 0n : -(1n << (bits - 1n))
  const max = min + (1n << bits) - 1n
  const number = parseDecimal(numberText(json))
  const integer = number && scaledInteger(number, 0, 20)
  if (integer !== undefined && integer >= min && integer <= max) return integer
  return wrong(place, `an integer from ${min} to ${max}`, json)
}

function floatOf(place: NamedElement, kind: FloatKind, json: Json): number {
  if (NOT_FINITE.includes(json)) return Number(json)
  const text = numberText(json)
  if (parseDecimal(text) === undefined) return wrong(place, 'a number', json)
  return exactFloat(kind, text) ?? payloadMismatch(`${excerpt(json)} in ${nameOf(place)} ${whyNotExact(kind, text)}`)
}

function enumNumber(field: Field, type: Enum, json: Json): number {
  if (json === null && type.fullName === '.google.protobuf.NullValue') return 0
  if (typeof json === 'string' && Object.hasOwn(type.values, json)) return type.values[json]!
  const number = parseDecimal(numberText(json)) ? Number(integerOf(field, 'int32', json)) : undefined
  // oxlint-disable-next-line no-underscore-dangle -- protobufjs has no public way to ask this
  const isOpen = (type as unknown as { _features: Members })._features['enum_type'] !== 'CLOSED'
  if (number !== undefined && (isOpen || number in type.valuesById)) return number
  return wrong(field, `one of ${listText(Object.keys(type.values))}`, json)
}

function mapKey(field: Field, key: string): string {
  const { keyType } = field as unknown as protobufjs.MapField
  if (keyType === 'string') return isUnicode(key) ? key : wrong(field, 'a map whose keys are valid Unicode', key)
  if (keyType !== 'bool') return String(integerOf(field, keyType, key))
  return key === 'true' || key === 'false' ? key : wrong(field, 'a map with the keys "true" and "false"', key)
}

function bytesOf(place: NamedElement, json: Json): Buffer {
  const isBase64 = typeof json === 'string' && /^[\w+/-]*={0,2}$/.test(json) && json.replace(/=+$/, '').length % 4 !== 1
  return isBase64 ? Buffer.from(json, 'base64') : wrong(place, 'a base64 string', json)
}

/** These bytes are appended unchanged, so they must not contain a field that the schema defines. */
function unknownFields(type: Type, json: Json): Buffer {
  const place = { fullName: `${type.fullName}.${UNKNOWN_KEY}` }
  const bytes = bytesOf(place, json)
  const reader = protobufjs.Reader.create(bytes)
  reader.discardUnknown = false
  let message: { $unknowns?: Uint8Array[] }
  try {
    message = type.decode(reader)
  } catch (error) {
    // A ProtocolError here means only that these bytes lack required fields. The rest of the message provides them.
    if (!(error instanceof protobufjs.util.ProtocolError)) throw error
    message = error.instance
  }
  return Buffer.concat(message.$unknowns ?? []).equals(bytes)
    ? bytes
    : wrong(place, 'fields that are not in the schema', json)
}
