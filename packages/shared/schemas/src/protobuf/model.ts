import { fullName } from '../names.ts'

/** The field types in the order of their descriptor numbers, which start at 1. */
export const fieldTypes =
  'double float int64 uint64 int32 fixed64 fixed32 bool string group message bytes uint32 enum sfixed32 sfixed64 sint32 sint64'.split(
    ' '
  )
export const scalarTypes = new Set(fieldTypes.filter((type) => !['group', 'message', 'enum'].includes(type)))
/** The labels in the order of their descriptor numbers, which start at 1. */
export const labels = ['optional', 'required', 'repeated'] as const
/** The visibilities in the order of their descriptor numbers, which start at 1. */
export const visibilities = ['local', 'export'] as const
/** In edition 2024, an import that is marked `option` provides only custom options. */
export const importModifiers = ['public', 'weak', 'option'] as const

export const FIELD_NUMBER_MAX = 2 ** 29 - 1
export const ENUM_NUMBER_MAX = 2 ** 31 - 1

/**
 * A parsed `.proto` file, without comments. The protobufjs parser is not used, because it would drop details that are
 * needed to print the file.
 */
export interface ProtoFile extends Scope {
  /** `proto2`, `proto3`, or the year of an edition. */
  syntax?: string | undefined
  package: string
  imports: { path: string; modifier?: (typeof importModifiers)[number] | undefined }[]
  services: Service[]
}

export interface Scope {
  options: Option[]
  messages: Message[]
  enums: Enum[]
  extensions: Extension[]
}

/** An inclusive range. */
export type Range = readonly [first: number, last: number]

export interface Reserving {
  reservedRanges: Range[]
  reservedNames: string[]
}

export interface Declaration {
  name: string
  options: Option[]
}

export interface TypeDeclaration extends Declaration {
  /** Whether other files can use the type. Only edition 2024 has these keywords. */
  visibility?: (typeof visibilities)[number] | undefined
}

export interface Message extends TypeDeclaration, Scope, Reserving {
  fields: Field[]
  oneofs: Declaration[]
  extensionRanges: Range[]
}

export interface Field extends Declaration {
  number: number
  label?: (typeof labels)[number] | undefined
  /** For a map, the type of its values. */
  type: string
  keyType?: string
  oneof?: string | undefined
  /** The message that a proto2 group declares inline. */
  group?: Message
}

export interface Extension extends Field {
  extendee: string
}

export interface Enum extends TypeDeclaration, Reserving {
  values: (Declaration & { number: number })[]
}

export interface Service extends Declaration {
  methods: Method[]
}

export interface Method extends Declaration {
  input: { type: string; isStream: boolean }
  output: { type: string; isStream: boolean }
}

export interface Option {
  /** The option name, such as `deprecated` or `(confluent.field_meta).doc`. */
  name: string
  value: OptionValue
}

/** `word` holds a number, a boolean or the name of an enum value. */
export type OptionValue = { word: string } | { bytes: Buffer } | { items: OptionValue[] } | { members: Option[] }

const emptyScope = (): Scope => ({ options: [], messages: [], enums: [], extensions: [] })
export const emptyFile = (): ProtoFile => ({ ...emptyScope(), package: '', imports: [], services: [] })
export const emptyEnum = (name: string): Enum => ({
  name,
  options: [],
  values: [],
  reservedRanges: [],
  reservedNames: []
})
export const emptyMessage = (name: string): Message => ({
  ...emptyScope(),
  name,
  fields: [],
  oneofs: [],
  extensionRanges: [],
  reservedRanges: [],
  reservedNames: []
})

export const isEdition = (syntax: string | undefined): boolean => syntax !== undefined && !syntax.startsWith('proto')

export const regularImportsOf = ({ imports }: ProtoFile): ProtoFile['imports'] =>
  imports.filter(({ modifier }) => modifier !== 'option')

/** Returns the value of an option if it is a word or a string. */
export function optionText({ options }: Pick<Declaration, 'options'>, name: string): string | undefined {
  const value = options.find((option) => option.name === name)?.value
  if (value !== undefined && 'word' in value) return value.word
  return value !== undefined && 'bytes' in value ? value.bytes.toString() : undefined
}

export const isMapEntry = (message: Message): boolean => optionText(message, 'map_entry') === 'true'
export const jsonNameOf = (name: string): string => name.replaceAll(/_+(.?)/g, (_, next: string) => next.toUpperCase())
export const entryNameOf = (fieldName: string): string => `${jsonNameOf(`_${fieldName}`)}Entry`

/** Returns the message type that represents a map's entries on the wire. */
export const entryOf = ({ name, keyType, type }: Field): Message => ({
  ...emptyMessage(entryNameOf(name)),
  options: [{ name: 'map_entry', value: { word: 'true' } }],
  fields: [
    { name: 'key', number: 1, type: keyType!, options: [] },
    { name: 'value', number: 2, type, options: [] }
  ]
})

export const fieldsOf = (scope: ProtoFile | Message): Field[] => [
  ...('fields' in scope ? scope.fields : []),
  ...scope.extensions
]

/** Returns the messages declared directly in a scope, in index order. */
export const messagesOf = (scope: ProtoFile | Message): Message[] => [
  ...scope.messages,
  ...fieldsOf(scope).flatMap(({ group }) => group ?? [])
]

export interface PlacedMessage {
  readonly name: string
  readonly indexes: readonly number[]
  readonly message: Message
}

/** Returns all messages of a file with their full names. Outer messages come before nested ones. */
export function allMessages(file: ProtoFile): PlacedMessage[] {
  const placed: PlacedMessage[] = []
  const visit = (scope: ProtoFile | Message, scopeName: string, outer: readonly number[]): void => {
    for (const [index, message] of messagesOf(scope).entries()) {
      const entry = { name: fullName(scopeName, message.name), indexes: [...outer, index], message }
      placed.push(entry)
      visit(message, entry.name, entry.indexes)
    }
  }
  visit(file, file.package, [])
  return placed
}

export const allScopes = (file: ProtoFile): [string, ProtoFile | Message][] => [
  [file.package, file],
  ...allMessages(file).map(({ name, message }): [string, Message] => [name, message])
]
