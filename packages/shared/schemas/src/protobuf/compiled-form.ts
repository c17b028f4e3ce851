import { createHash } from 'node:crypto'
import { sortedBy } from '../lists.ts'
import { scopeOf } from '../names.ts'
import type { CompiledForm } from '../types.ts'
import { builtInFile } from './built-in.ts'
import type { OptionOwner } from './descriptor.ts'
import { filesReachedBy, type ProtoSchema } from './link.ts'
import { collapseAllMaps, indexLayoutOf } from './maps.ts'
import {
  allScopes,
  type Declaration,
  type Field,
  FIELD_NUMBER_MAX,
  fieldsOf,
  jsonNameOf,
  type Option,
  optionText,
  type ProtoFile,
  type Range,
  regularImportsOf
} from './model.ts'
import { OptionCodec } from './option-codec.ts'
import type { Member } from './option-entries.ts'
import { canonicalScalar } from './option-scalars.ts'
import { parseProto } from './parse.ts'
import { printProto } from './print.ts'
import type { Symbols } from './symbols.ts'

const hash = (text: string): string => createHash('sha256').update(text).digest('base64url')
const isSourceOnly = ({ field }: Member): boolean => optionText(field, 'retention') === 'RETENTION_SOURCE'

interface Described {
  /** The text of the schema with fully qualified type names. */
  readonly content: string
  readonly isQualified: boolean
  /** The form of the file that the sender's message indexes refer to. */
  readonly indexed: ProtoFile
}

export function compiledFormOf(schema: ProtoSchema, { content, isQualified, indexed }: Described): CompiledForm {
  const { imports, syntax } = schema.file
  const optionImports = imports.flatMap(({ path, modifier }) =>
    modifier === 'option' && !builtInFile(path) ? path : []
  )
  const missingImports = optionImports.filter((path) => !schema.imported.has(path))
  const regular = filesReachedBy(
    schema,
    imports.filter(({ path }) => !optionImports.includes(path))
  )
  const isFromOptionImport = ({ file, extensionName }: Member) =>
    extensionName !== undefined && file !== schema.file && !regular.has(file)

  const formWithout = (omit: (member: Member) => boolean) => canonical(parseProto(content), schema.symbols, omit)
  const fingerprintOf = (file: ProtoFile, missing: readonly string[]) =>
    hash(printProto(file) + [...new Set(missing)].sort().join())
  let hasSourceOptions = false
  const full = formWithout((member) => {
    hasSourceOptions ||= isSourceOnly(member)
    return false
  })
  const fingerprint = fingerprintOf(full, missingImports)
  const reduced = [hasSourceOptions ? fingerprintOf(formWithout(isSourceOnly), missingImports) : fingerprint]
  if (optionImports.length > missingImports.length) {
    const bare = formWithout((member) => isSourceOnly(member) || isFromOptionImport(member))
    reduced.push(fingerprintOf(bare, optionImports))
  }
  const hasLegacyForm = schema.isDescriptor && syntax === '2024'
  const legacy = hasLegacyForm ? fingerprintOf(legacyForm(schema, formWithout), []) : undefined
  return { fingerprint, reduced, legacy, isQualified, indexLayout: hash(indexLayoutOf(indexed)), missingImports }
}

function legacyForm(schema: ProtoSchema, formWithout: (omit: (member: Member) => boolean) => ProtoFile): ProtoFile {
  const regular = filesReachedBy(schema, regularImportsOf(schema.file)).add(schema.file)
  const file = formWithout(({ file, extensionName }) => extensionName !== undefined && !regular.has(file))
  file.imports = regularImportsOf(file)
  for (const [, { messages, enums }] of allScopes(file))
    for (const type of [...messages, ...enums]) type.visibility = undefined
  return file
}

/** Rewrites a file so that all spellings that compile to the same descriptor are printed identically. */
function canonical(file: ProtoFile, symbols: Symbols, omit: (member: Member) => boolean): ProtoFile {
  const codec = new OptionCodec(symbols)
  const rewrite = (kind: OptionOwner, owners: readonly Pick<Declaration, 'options'>[], scope: string) => {
    for (const owner of owners) owner.options = codec.canonical(kind, owner.options, scope, omit)
  }
  collapseAllMaps(file)
  // Java's serializer prints public and weak imports after the other imports.
  file.imports = sortedBy(file.imports, ({ modifier = '' }) => modifier)
  rewrite('File', [file], file.package)
  rewrite('Service', file.services, file.package)
  for (const { methods } of file.services) rewrite('Method', methods, file.package)
  for (const [name, scope] of allScopes(file)) {
    for (const field of fieldsOf(scope)) field.options = field.options.flatMap((one) => attribute(one, field, symbols))
    rewrite('Field', fieldsOf(scope), name)
    rewrite('Enum', scope.enums, name)
    for (const { values } of scope.enums) rewrite('EnumValue', values, name)
    // Sort the extensions, because the printer groups them by the extendee name as written and so loses their order.
    scope.extensions = sortedBy(scope.extensions, (extension) => extension.name)
    if (!('fields' in scope)) continue
    rewrite('Message', [scope], scopeOf(name))
    rewrite('Oneof', scope.oneofs, name)
    // In a MessageSet, `max` compiles to a number above the maximum field number.
    const capped = ([first, last]: Range): Range => [first, Math.min(last, Math.max(first, FIELD_NUMBER_MAX))]
    scope.extensionRanges = scope.extensionRanges.map(capped)
    scope.reservedRanges = scope.reservedRanges.map(capped)
  }
  return file
}

/** `default` and `json_name` are written like options, but a descriptor stores them as attributes of the field. */
function attribute(option: Option, field: Field, symbols: Symbols): Option[] {
  const { name, value } = option
  if (name === 'json_name' && ['', jsonNameOf(field.name)].includes(optionText(field, name)!)) return []
  const type = name === 'default' ? symbols.find(field.type) : undefined
  // Decoding a descriptor replaces invalid UTF-8 in a string field's default value.
  if (type?.name === 'string' && 'bytes' in value)
    return [{ name, value: { bytes: Buffer.from(value.bytes.toString()) } }]
  return [type?.kind === 'scalar' ? { name, value: canonicalScalar(type, value) } : option]
}
