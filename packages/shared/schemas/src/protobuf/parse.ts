import { invalid } from '../refusal.ts'
import {
  type Declaration,
  emptyEnum,
  emptyFile,
  emptyMessage,
  type Enum,
  ENUM_NUMBER_MAX,
  type Field,
  FIELD_NUMBER_MAX,
  importModifiers,
  labels,
  type Message,
  type Method,
  type ProtoFile,
  type Range,
  type Reserving,
  type Scope,
  type Service,
  type TypeDeclaration,
  visibilities
} from './model.ts'
import { bracketOptions, takeOption } from './parse-options.ts'
import { Tokens } from './tokens.ts'

const versions = { syntax: ['proto2', 'proto3'], edition: ['2023', '2024'] }

/** Parses a file, checking only its syntax. */
export function parseProto(text: string): ProtoFile {
  const tokens = new Tokens(text)
  const file = { ...emptyFile(), syntax: syntax(tokens) }
  while (tokens.current !== '') {
    if (tokens.take(';') || takeDeclaration(tokens, file)) continue
    if (tokens.take('service')) file.services.push(service(tokens))
    else headerLine(tokens, file)
  }
  return file
}

function syntax(tokens: Tokens): string | undefined {
  const keyword = (['syntax', 'edition'] as const).find((keyword) => tokens.take(keyword))
  if (keyword === undefined) return undefined
  tokens.expect('=')
  const version = tokens.string().toString()
  tokens.expect(';')
  if (versions[keyword].includes(version)) return version
  return invalid(`The ${keyword} "${version}" is unknown. Use ${versions[keyword].join(' or ')}.`)
}

function headerLine(tokens: Tokens, file: ProtoFile): void {
  if (tokens.take('import')) {
    const modifier = importModifiers.find((word) => tokens.take(word))
    file.imports.push({ path: tokens.string().toString(), modifier })
  } else if (file.package === '' && tokens.take('package')) file.package = tokens.dottedName()
  else tokens.fail('message, enum, service, import or option')
  tokens.expect(';')
}

/** Parses the next declaration if it is of a kind that can appear in both files and messages. */
function takeDeclaration(tokens: Tokens, scope: Scope): boolean {
  const visibility = takeVisibility(tokens)
  if (tokens.take('message')) scope.messages.push({ ...message(tokens, tokens.name()), visibility })
  else if (tokens.take('enum')) scope.enums.push({ ...enumeration(tokens), visibility })
  else if (tokens.take('extend')) {
    const extendee = tokens.typeName()
    tokens.block(() => scope.extensions.push({ ...field(tokens), extendee }))
  } else return takeOption(tokens, scope.options)
  return true
}

/** `export` and `local` can also be the type of a field, as in `local message = 1;`. */
function takeVisibility(tokens: Tokens): TypeDeclaration['visibility'] {
  const visibility = visibilities.find((word) => word === tokens.current)
  if (visibility === undefined) return undefined
  const [keyword, next] = tokens.peek(2)
  if ((keyword !== 'message' && keyword !== 'enum') || next === '=') return undefined
  tokens.next()
  return visibility
}

function message(tokens: Tokens, name: string): Message {
  const parsed = emptyMessage(name)
  tokens.block(() => {
    if (takeDeclaration(tokens, parsed) || takeReserved(tokens, parsed, FIELD_NUMBER_MAX)) return
    if (tokens.take('oneof')) oneof(tokens, parsed)
    else if (tokens.take('extensions')) {
      tokens.list(() => parsed.extensionRanges.push(range(tokens, FIELD_NUMBER_MAX)))
      // Discard these options. Only protoc uses them, and even protoc omits them from descriptors.
      bracketOptions(tokens)
      tokens.expect(';')
    } else parsed.fields.push(field(tokens))
  })
  return parsed
}

function oneof(tokens: Tokens, { oneofs, fields }: Message): void {
  const parsed: Declaration = { name: tokens.name(), options: [] }
  oneofs.push(parsed)
  tokens.block(() => {
    if (!takeOption(tokens, parsed.options)) fields.push({ ...field(tokens), oneof: parsed.name })
  })
}

function field(tokens: Tokens): Field {
  const label = labels.find((label) => tokens.take(label))
  const parsed = { label, ...fieldType(tokens), ...numbered(tokens) }
  if (parsed.type === 'group' && tokens.current === '{') {
    return { ...parsed, type: parsed.name, name: parsed.name.toLowerCase(), group: message(tokens, parsed.name) }
  }
  tokens.expect(';')
  return parsed
}

function fieldType(tokens: Tokens): Pick<Field, 'type' | 'keyType'> {
  const first = tokens.typeName()
  if (first !== 'map' || !tokens.take('<')) return { type: first }
  const keyType = tokens.typeName()
  tokens.expect(',')
  const type = tokens.typeName()
  tokens.expect('>')
  return { keyType, type }
}

function numbered(tokens: Tokens): Declaration & { number: number } {
  const name = tokens.name()
  tokens.expect('=')
  return { name, number: tokens.integer(), options: bracketOptions(tokens) }
}

function enumeration(tokens: Tokens): Enum {
  const parsed = emptyEnum(tokens.name())
  tokens.block(() => {
    if (takeOption(tokens, parsed.options) || takeReserved(tokens, parsed, ENUM_NUMBER_MAX)) return
    parsed.values.push(numbered(tokens))
    tokens.expect(';')
  })
  return parsed
}

function takeReserved(tokens: Tokens, { reservedNames, reservedRanges }: Reserving, max: number): boolean {
  if (!tokens.take('reserved')) return false
  tokens.list(() => {
    if (/^[-\d]/.test(tokens.current)) reservedRanges.push(range(tokens, max))
    else reservedNames.push(tokens.atString ? tokens.string().toString() : tokens.name())
  })
  tokens.expect(';')
  return true
}

function range(tokens: Tokens, max: number): Range {
  const first = tokens.integer()
  if (!tokens.take('to')) return [first, first]
  return [first, tokens.take('max') ? max : tokens.integer()]
}

function service(tokens: Tokens): Service {
  const parsed: Service = { name: tokens.name(), options: [], methods: [] }
  tokens.block(() => {
    if (!takeOption(tokens, parsed.options)) parsed.methods.push(method(tokens))
  })
  return parsed
}

function method(tokens: Tokens): Method {
  tokens.expect('rpc')
  const name = tokens.name()
  const input = argument(tokens)
  tokens.expect('returns')
  const parsed: Method = { name, input, output: argument(tokens), options: [] }
  if (!tokens.take(';')) tokens.block(() => takeOption(tokens, parsed.options) || tokens.fail('an option'))
  return parsed
}

function argument(tokens: Tokens): Method['input'] {
  tokens.expect('(')
  const parsed = { isStream: tokens.take('stream'), type: tokens.typeName() }
  tokens.expect(')')
  return parsed
}
