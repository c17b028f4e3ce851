import { groupBy } from '@gregor/base'
import { quote } from './literals.ts'
import {
  type Enum,
  ENUM_NUMBER_MAX,
  type Field,
  FIELD_NUMBER_MAX,
  isEdition,
  type Message,
  type Method,
  type Option,
  type OptionValue,
  type ProtoFile,
  type Range,
  type Reserving,
  type Scope,
  type Service
} from './model.ts'

type Syntax = ProtoFile['syntax']

/**
 * Prints a file in the format that other registries use to store it. Comments are dropped, and different kinds of
 * declarations are separated by blank lines.
 */
export function printProto(file: ProtoFile): string {
  const { syntax } = file
  const header = [
    ...(syntax === undefined ? [] : [`${isEdition(syntax) ? 'edition' : 'syntax'} = ${quote(syntax)};`]),
    ...(file.package === '' ? [] : [`package ${file.package};`])
  ]
  const imports = file.imports.map(({ path, modifier }) => `import ${prefix(modifier)}${quote(path)};`)
  return `${paragraphs([header, imports, optionLines(file.options), ...declarations(file, syntax), file.services.map(service)])}\n`
}

function declarations({ messages, enums, extensions }: Scope, syntax: Syntax): string[][] {
  return [
    [
      ...messages.map((one) => `${prefix(one.visibility)}message ${one.name} ${messageBody(one, syntax)}`),
      ...enums.map((one) => enumeration(one, syntax))
    ],
    [...groupBy(extensions, ({ extendee }) => extendee)].map(
      ([extendee, fields]) => `extend ${extendee} ${block(fields.map((one) => field(one, syntax)))}`
    )
  ]
}

function messageBody(message: Message, syntax: Syntax): string {
  const byOneof = groupBy(message.fields, ({ oneof }) => oneof)
  const fields = (oneof?: string) => (byOneof.get(oneof) ?? []).map((one) => field(one, syntax))
  return block(
    reservedLines(message, FIELD_NUMBER_MAX, syntax),
    optionLines(message.options),
    fields(),
    message.oneofs.map(({ name, options }) => `oneof ${name} ${block(optionLines(options), fields(name))}`),
    message.extensionRanges.map((one) => `extensions ${range(one, FIELD_NUMBER_MAX)};`),
    ...declarations(message, syntax)
  )
}

function field({ label, type, keyType, name, number, options, group }: Field, syntax: Syntax): string {
  const assignment = `= ${number}${bracketOptions(options)}`
  if (group !== undefined) return `${prefix(label)}group ${group.name} ${assignment} ${messageBody(group, syntax)}`
  return `${prefix(label)}${keyType === undefined ? type : `map<${keyType}, ${type}>`} ${name} ${assignment};`
}

function enumeration(type: Enum, syntax: Syntax): string {
  const values = type.values.map(({ name, number, options }) => `${name} = ${number}${bracketOptions(options)};`)
  return `${prefix(type.visibility)}enum ${type.name} ${block(reservedLines(type, ENUM_NUMBER_MAX, syntax), [...optionLines(type.options), ...values])}`
}

const service = ({ name, options, methods }: Service): string =>
  `service ${name} ${block(optionLines(options), methods.map(method))}`

function method({ name, input, output, options }: Method): string {
  const argument = ({ type, isStream }: Method['input']) => `(${isStream ? 'stream ' : ''}${type})`
  return `rpc ${name} ${argument(input)} returns ${argument(output)}${options.length > 0 ? ` ${block(optionLines(options))}` : ''};`
}

function reservedLines({ reservedRanges, reservedNames }: Reserving, max: number, syntax: Syntax): string[] {
  const names = reservedNames.map((name) => (isEdition(syntax) && /^[a-z_]\w*$/i.test(name) ? name : quote(name)))
  return [...reservedRanges.map((one) => range(one, max)), ...names].map((item) => `reserved ${item};`)
}

const range = ([first, last]: Range, max: number): string =>
  first === last ? `${first}` : `${first} to ${last === max ? 'max' : last}`

const option = ({ name, value }: Option): string => `${name} = ${optionValue(value)}`
const optionLines = (options: readonly Option[]): string[] => options.map((one) => `option ${option(one)};`)

function bracketOptions(options: readonly Option[]): string {
  if (options.length === 0) return ''
  return options.length === 1 ? ` [${option(options[0]!)}]` : ` [${indented(options.map(option).join(',\n'))}]`
}

function optionValue(value: OptionValue): string {
  if ('word' in value) return value.word
  if ('bytes' in value) return quote(value.bytes)
  if ('items' in value) return `[${indented(value.items.map(optionValue).join(',\n'))}]`
  return `{${indented(value.members.map((member) => `${member.name}: ${optionValue(member.value)}`).join(',\n'))}}`
}

const prefix = (word: string | undefined): string => (word === undefined ? '' : `${word} `)
const block = (...parts: string[][]): string => `{${indented(paragraphs(parts))}}`
const indented = (text: string): string => (text === '' ? '' : `${`\n${text}`.replaceAll(/\n(?!\n)/g, '\n  ')}\n`)
const paragraphs = (parts: string[][]): string =>
  parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join('\n'))
    .join('\n\n')
