import { excerpt } from '../json/print.ts'
import { firstRepeated } from '../lists.ts'
import { invalid } from '../refusal.ts'
import { fitsAsDefault } from './encode.ts'
import { type EnumType, type Field, type NamedType, nameOf, primitives } from './model.ts'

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
  if (field.default === undefined || fitsAsDefault(field.type, field.default)) return
  const expected =
    field.type.kind === 'union'
      ? 'the first type of its union. Put the type of the default first'
      : `its type ${nameOf(field.type)}`
  invalid(`The default ${excerpt(field.default)} of the field ${path} does not match ${expected}.`)
}
