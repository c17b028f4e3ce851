import protobufjs, { type Field, type Message, type Type } from 'protobufjs'
import protojson from 'protobufjs/ext/protojson.js'
import { JSON_LENGTH_MAX, printFloat } from '@gregor/data'
import { TOO_MUCH_JSON } from '../language.ts'
import { Budget } from '../refusal.ts'
import { hasOwnForm, isWellKnown, keyOf, type Members } from './json-form.ts'

/** Thrown for a value without a JSON form, such as an `Any` of unknown type or an out-of-range timestamp. */
class NoJsonForm extends Error {}

/**
 * Prints a message as Protobuf JSON. If any well-known type in the message cannot be represented in its JSON form, all
 * well-known types are printed as plain messages.
 */
export function messageToJson(type: Type, message: Message): string {
  try {
    return new Printer(false).message(type, message)
  } catch (error) {
    if (!(error instanceof NoJsonForm)) throw error
    return new Printer(true).message(type, message)
  }
}

class Printer {
  readonly #showsFields: boolean
  readonly #characters = new Budget(JSON_LENGTH_MAX, TOO_MUCH_JSON)

  constructor(showsFields: boolean) {
    this.#showsFields = showsFields
  }

  message(type: Type, message: object): string {
    if (!this.#showsFields && hasOwnForm(type)) return this.#plain(ownForm(type, message))
    const members = type.fieldsArray.flatMap((field) => {
      const value = this.#field(field, message as Members)
      return value === undefined ? [] : this.#member(keyOf(field), value)
    })
    return `{${members.join()}}`
  }

  #field(field: Field, message: Members): string | undefined {
    const value = Object.hasOwn(message, field.name) ? message[field.name] : undefined
    if (value == null || ((field.map || field.repeated) && Object.keys(value).length === 0)) return this.#zero(field)
    if (field.repeated) return `[${(value as unknown[]).map((item) => this.#value(field, item)).join()}]`
    if (!field.map) return this.#value(field, value)
    const { keyType } = field as unknown as protobufjs.MapField
    const entries = Object.entries(value).map(([key, item]) =>
      this.#member(protoKeyText(keyType, key), this.#value(field, item))
    )
    return `{${entries.join()}}`
  }

  /**
   * Prints the default value of an unset field, so that the field does not appear to be missing. Fields with presence
   * tracking are skipped.
   */
  #zero(field: Field): string | undefined {
    if (field.declaringField || isWellKnown(field.parent as Type)) return undefined
    if (field.map) return '{}'
    if (field.repeated) return '[]'
    if (field.hasPresence || field.resolvedType instanceof protobufjs.Type) return undefined
    if (field.resolvedType) return this.#plain(field.resolvedType.valuesById[0] ?? 0)
    if (field.type === 'string' || field.type === 'bytes') return '""'
    return this.#value(field, field.type === 'bool' ? false : 0)
  }

  #value({ type, resolvedType }: Field, value: unknown): string {
    if (resolvedType instanceof protobufjs.Type) return this.message(resolvedType, value as object)
    if (resolvedType?.fullName === '.google.protobuf.NullValue' && !this.#showsFields) return this.#plain(null)
    if (resolvedType) return this.#plain(resolvedType.valuesById[value as number] ?? value)
    if (type === 'float' || type === 'double') return this.#counted(printFloat(type, value as number))
    if (type === 'bytes') return this.#plain(Buffer.from(value as Uint8Array).toString('base64'))
    return this.#plain(type.endsWith('64') ? String(value) : value)
  }

  /** `JSON.stringify` would drop the sign of -0. */
  #plain(value: unknown): string {
    if (typeof value === 'number') return this.#counted(printFloat('double', value))
    if (typeof value !== 'object' || value === null) return this.#counted(JSON.stringify(value))
    if (Array.isArray(value)) return `[${value.map((item) => this.#plain(item)).join()}]`
    const members = Object.entries(value).map(([key, item]) => this.#member(key, this.#plain(item)))
    return `{${members.join()}}`
  }

  #member(key: string, value: string): string {
    return `${this.#counted(JSON.stringify(key))}:${value}`
  }

  #counted(text: string): string {
    this.#characters.spend(text.length + 1)
    return text
  }
}

/** The decoder stores a 64-bit key as its eight bytes. */
export function protoKeyText(keyType: string, key: string): string {
  if (!keyType.endsWith('64') || key.length !== 8) return key
  const bytes = Buffer.from(key, 'latin1')
  return String(/^(?:u|fixed)/.test(keyType) ? bytes.readBigUInt64LE() : bytes.readBigInt64LE())
}

function ownForm(type: Type, message: object): unknown {
  try {
    return protojson.toJson(type, message)
  } catch {
    throw new NoJsonForm()
  }
}
