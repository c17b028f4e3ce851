import { excerpt, isJsonArray, isJsonObject, type Json, JsonNumber, NOT_FINITE } from '@gregor/data'
import { firstRepeated } from '../lists.ts'
import { Budget, invalid } from '../refusal.ts'
import { fitsBits } from './encode.ts'
import { type AvroType, DEPTH_MAX, type EnumType, type Field, type NamedType, nameOf, primitives } from './model.ts'

/** The specification allows only ASCII, but the Java parser accepts any letter. */
const NAME = /^[\p{L}_][\p{L}\p{Nd}_]*$/u
const ORDERS = ['ascending', 'descending', 'ignore']

/** Only new schemas are validated. Those stored by other registries may violate these rules, but must still load. */
export function validateTypes(types: Iterable<NamedType>): void {
  for (const type of types) {
    for (const part of type.name.split('.')) validateName(part)
    if (primitives.some((name) => name === type.name))
      invalid(`The name ${type.name} is reserved for a primitive type.`)
    if (type.kind === 'enum') validateEnum(type)
    if (type.kind === 'record') for (const field of type.fields) validateField(field, `${type.name}.${field.name}`)
  }
}

function validateName(name: string): void {
  if (NAME.test(name)) return
  invalid(`"${name}" is not a valid name. Use letters, digits and underscores, and do not start with a digit.`)
}

function validateEnum(type: EnumType): void {
  for (const symbol of type.symbols) validateName(symbol)
  const twice = firstRepeated(type.symbols, String)
  if (twice !== undefined) invalid(`The enum ${type.name} has the symbol ${twice} twice.`)
  if (type.default !== undefined && !type.symbols.includes(type.default)) {
    invalid(`The default ${type.default} of the enum ${type.name} is not one of its symbols.`)
  }
}

function validateField(field: Field, path: string): void {
  validateName(field.name)
  if (!ORDERS.includes(field.order)) invalid(`The order of the field ${path} must be one of ${ORDERS.join(', ')}.`)
  if (field.default === undefined || isValidDefault(field.type, field.default)) return
  const expected =
    field.type.kind === 'union'
      ? `any type of its union (${field.type.branches.map(nameOf).join(', ')})`
      : `its type ${nameOf(field.type)}`
  invalid(`The default ${excerpt(field.default)} of the field ${path} does not match ${expected}.`)
}

/** Follows Java's `Schema.isValidDefault` in Avro 1.12, which accepts any string for bytes, fixed and enum types. */
function isValidDefault(root: AvroType, value: Json): boolean {
  const budget = new Budget(1_000_000, 'A default value is too large once the defaults of its fields are filled in.')
  const fits = (type: AvroType, json: Json | undefined, depth: number): boolean => {
    budget.spend()
    if (json === undefined || depth > DEPTH_MAX) return false
    switch (type.kind) {
      case 'union':
        return type.branches.some((branch) => fits(branch, json, depth))
      case 'record':
        return (
          isJsonObject(json) &&
          type.fields.every((field) =>
            fits(field.type, json.has(field.name) ? json.get(field.name) : field.default, depth + 1)
          )
        )
      case 'array':
        return isJsonArray(json) && json.every((item) => fits(type.element, item, depth + 1))
      case 'map':
        return isJsonObject(json) && [...json.values()].every((item) => fits(type.element, item, depth + 1))
      case 'int':
      case 'long':
        return json instanceof JsonNumber && !/[.e]/i.test(json.text) && fitsBits(type.kind === 'int' ? 32 : 64, json)
      case 'float':
      case 'double':
        return json instanceof JsonNumber || (type === root && NOT_FINITE.includes(json))
      case 'boolean':
        return typeof json === 'boolean'
      case 'null':
        return json === null
      default:
        return typeof json === 'string'
    }
  }
  return fits(root, value, 0)
}
