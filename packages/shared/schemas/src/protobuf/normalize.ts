import { sortedBy } from '../lists.ts'
import type { ProtoSchema } from './link.ts'
import {
  allScopes,
  type Declaration,
  type Enum,
  fieldsOf,
  type Message,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Reserving
} from './model.ts'
import { parseProto } from './parse.ts'
import { printProto } from './print.ts'

/** Returns a copy of the file with fully qualified type names, as in a descriptor. Fails if a type is not defined. */
export function withAbsoluteNames({ file, symbols }: ProtoSchema): ProtoFile {
  const copy = parseProto(printProto(file))
  copy.syntax ??= 'proto2'
  for (const [name, scope] of allScopes(copy)) {
    for (const field of fieldsOf(scope)) field.type = symbols.absolute(field.type, name)
    for (const field of scope.extensions) field.extendee = symbols.absolute(field.extendee, name)
  }
  for (const { input, output } of copy.services.flatMap(({ methods }) => methods)) {
    for (const argument of [input, output]) argument.type = symbols.absolute(argument.type, copy.package)
  }
  return copy
}

/** Sorts declarations in place. Messages keep their order, because records refer to them by index. */
export function sortDeclarations(file: ProtoFile): void {
  file.imports = sortedBy([...new Map(file.imports.map((one) => [one.path, one])).values()], ({ path }) => path)
  for (const service of file.services) [service, ...service.methods].forEach(sortOptions)
  for (const [, scope] of allScopes(file)) {
    sortOptions(scope)
    scope.extensions = sortedBy(byNumber(scope.extensions), ({ extendee }) => extendee)
    fieldsOf(scope).forEach(sortOptions)
    scope.enums.forEach(sortEnum)
    if ('fields' in scope) sortMessage(scope)
  }
}

function sortMessage(message: Message): void {
  message.fields = byNumber(message.fields)
  const lowest = new Map(message.fields.toReversed().map(({ oneof, number }) => [oneof, number]))
  message.oneofs = sortedBy(message.oneofs, ({ name }) => lowest.get(name) ?? 0)
  message.oneofs.forEach(sortOptions)
  message.extensionRanges = sortedBy(message.extensionRanges, ([first]) => first)
  sortReserved(message)
}

function sortEnum(type: Enum): void {
  // The first enum value is the default, so it must stay first.
  type.values = [...type.values.slice(0, 1), ...byNumber(type.values.slice(1))]
  type.values.forEach(sortOptions)
  sortOptions(type)
  sortReserved(type)
}

function sortReserved(owner: Reserving): void {
  owner.reservedRanges = sortedBy(owner.reservedRanges, ([first]) => first)
  owner.reservedNames.sort()
}

function sortOptions(owner: Pick<Declaration, 'options'>): void {
  owner.options = sorted(owner.options)
}

/** Also normalizes equivalent notations: a list becomes repeated options, and `(a).b = 1` becomes a message value. */
function sorted(options: readonly Option[]): Option[] {
  const whole: Option[] = []
  const parts = new Map<string, Option[]>()
  for (const { name, value } of options) {
    const [, extension, rest] = /^(\(.*?\))\.(\w+)$/.exec(name) ?? []
    if (extension === undefined)
      for (const item of 'items' in value ? value.items : [value]) whole.push({ name, value: item })
    else if (parts.has(extension)) parts.get(extension)!.push({ name: rest!, value })
    else parts.set(extension, [{ name: rest!, value }])
  }
  for (const [name, members] of parts) whole.push({ name, value: { members } })
  return sortedBy(whole, ({ name }) => name.replace('(', '')).map(({ name, value }) => ({
    name,
    value: sortedValue(value)
  }))
}

const sortedValue = (value: OptionValue): OptionValue =>
  'members' in value ? { members: sorted(value.members) } : value

const byNumber = <Member extends { number: number }>(members: readonly Member[]): Member[] =>
  sortedBy(members, ({ number }) => number)
