import { firstRepeated } from '../lists.ts'
import { fullName } from '../names.ts'
import { invalid } from '../refusal.ts'
import type { ProtoSchema } from './link.ts'
import {
  allScopes,
  entryNameOf,
  type Enum,
  ENUM_NUMBER_MAX,
  type Field,
  FIELD_NUMBER_MAX,
  fieldsOf,
  isEdition,
  isMapEntry,
  type Message,
  messagesOf,
  optionText,
  type ProtoFile,
  type Range,
  type Reserving,
  scalarTypes
} from './model.ts'

const RESERVED_NUMBERS: Range = [19_000, 19_999]
const NO_MAP_KEYS = ['float', 'double', 'bytes']

/** Applies protoc's validation rules to a new schema, so that clients can compile it. */
export function validateProto({ file }: ProtoSchema): void {
  const { syntax = 'proto2' } = file
  for (const [name, scope] of allScopes(file)) {
    const twice = firstRepeated(namesIn(scope), String)
    if (twice !== undefined) invalid(`The name ${fullName(name, twice)} is defined twice.`)
    for (const field of fieldsOf(scope)) {
      const fault = faultOfField(field, syntax) ?? faultOfLabel(field, syntax)
      if (fault !== undefined) invalid(`The field ${fullName(name, field.name)} ${fault}.`)
    }
    for (const type of scope.enums) validateEnum(fullName(name, type.name), type, syntax)
    if ('fields' in scope) validateMessage(name, scope)
  }
}

/** Enum values belong to the enum's enclosing scope. */
function namesIn(scope: ProtoFile | Message): string[] {
  const fields = fieldsOf(scope)
  const declarations = [
    ...messagesOf(scope),
    ...scope.enums,
    ...scope.enums.flatMap(({ values }) => values),
    ...fields,
    ...('oneofs' in scope ? scope.oneofs : scope.services)
  ]
  return [
    ...declarations.map(({ name }) => name),
    ...fields.filter(({ keyType }) => keyType).map(({ name }) => entryNameOf(name))
  ]
}

function faultOfField(field: Field, syntax: string): string | undefined {
  const { number, keyType } = field
  if (!includes([1, FIELD_NUMBER_MAX], number)) return `needs a number from 1 to ${FIELD_NUMBER_MAX}`
  if (includes(RESERVED_NUMBERS, number)) return 'has a number in the range 19000 to 19999, which Protobuf reserves'
  if (field.group !== undefined && syntax !== 'proto2') return 'is a group, which only proto2 supports'
  if (syntax === 'proto3' && optionText(field, 'default') !== undefined)
    return 'has a default, which proto3 does not allow'
  if (keyType === undefined) return undefined
  if (field.oneof !== undefined || 'extendee' in field) return 'is a map, which cannot be in a oneof or an extension'
  return scalarTypes.has(keyType) && !NO_MAP_KEYS.includes(keyType)
    ? undefined
    : 'needs integers, booleans or strings as keys'
}

function faultOfLabel({ label, oneof, keyType }: Field, syntax: string): string | undefined {
  if (oneof !== undefined || keyType !== undefined)
    return label && `cannot be ${label}, because it is a map or in a oneof`
  if (syntax === 'proto2')
    return label ? undefined : 'needs optional, required or repeated, unless the file starts with syntax = "proto3"'
  if (isEdition(syntax) && label !== 'repeated')
    return label && `cannot be ${label} in an edition. Use features.field_presence`
  return label === 'required' ? 'cannot be required in proto3' : undefined
}

function validateMessage(name: string, message: Message): void {
  const twice = firstRepeated(message.fields, ({ number }) => number)
  if (twice !== undefined) invalid(`The message ${name} has two fields with the number ${twice.number}.`)
  if (isMapEntry(message) && message.fields.map((field) => field.name + field.number).join() !== 'key1,value2') {
    invalid(`The map entry ${name} must have the fields key = 1 and value = 2.`)
  }
  const used = new Set(message.fields.map(({ oneof }) => oneof))
  const empty = message.oneofs.find((oneof) => !used.has(oneof.name))
  if (empty !== undefined) invalid(`The oneof ${name}.${empty.name} needs at least one field.`)
  validateReserved(
    name,
    { ...message, reservedRanges: [...message.reservedRanges, ...message.extensionRanges] },
    message.fields
  )
}

function validateEnum(name: string, type: Enum, syntax: string): void {
  const [first] = type.values
  if (first === undefined) invalid(`The enum ${name} needs at least one value.`)
  if (syntax === 'proto3' && first.number !== 0) invalid(`The first value of the enum ${name} must be 0 in proto3.`)
  const large = type.values.find(({ number }) => !includes([-ENUM_NUMBER_MAX - 1, ENUM_NUMBER_MAX], number))
  if (large !== undefined) invalid(`The number assigned to ${name}.${large.name} does not fit in 32 bits.`)
  const twice = firstRepeated(type.values, ({ number }) => number)
  if (twice !== undefined && optionText(type, 'allow_alias') !== 'true') {
    invalid(
      `The enum ${name} uses the number ${twice.number} twice. If that is intended, add: option allow_alias = true;`
    )
  }
  validateReserved(name, type, type.values)
}

function validateReserved(owner: string, { reservedNames, reservedRanges }: Reserving, members: Enum['values']): void {
  const wrong = reservedRanges.find(([first, last]) => first > last || last > ENUM_NUMBER_MAX)
  if (wrong !== undefined) invalid(`The range ${wrong.join(' to ')} of ${owner} is not valid.`)
  const names = new Set(reservedNames)
  for (const { name, number } of members) {
    if (names.has(name)) invalid(`The name of ${owner}.${name} is reserved.`)
    if (reservedRanges.some((range) => includes(range, number)))
      invalid(`The number ${number} of ${owner}.${name} is reserved.`)
  }
}

const includes = ([first, last]: Range, number: number): boolean => number >= first && number <= last
