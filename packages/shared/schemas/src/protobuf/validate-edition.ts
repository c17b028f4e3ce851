import { fullName, scopeOf } from '../names.ts'
import { invalid } from '../refusal.ts'
import { featureOf, featuresOf, isClosedEnum } from './features.ts'
import { filesReachedBy, type ProtoSchema } from './link.ts'
import {
  allScopes,
  type Declaration,
  type Field,
  fieldsOf,
  isEdition,
  type Message,
  optionText,
  type ProtoFile,
  regularImportsOf,
  type TypeDeclaration
} from './model.ts'
import { standardSymbols } from './option-codec.ts'
import type { MessageType, Type } from './symbols.ts'

/** The kinds of declaration on which each feature can be set. All features can be set at the file level. */
const featureTargets: Record<string, readonly string[]> = {
  field_presence: ['field'],
  repeated_field_encoding: ['field'],
  utf8_validation: ['field'],
  message_encoding: ['field'],
  enum_type: ['enum'],
  json_format: ['message', 'enum'],
  default_symbol_visibility: []
}
const featuresOf2024 = ['default_symbol_visibility', 'enforce_naming_style']

/**
 * Applies protoc's rules for editions (https://protobuf.dev/editions/features) to a new schema. The naming style is not
 * checked, because the option that disables that check is missing from the descriptors that protoc generates.
 */
export function validateEdition(schema: ProtoSchema): void {
  const { file, symbols } = schema
  validateImports(file)
  validateFeatures('file', file, file)
  const usable = filesReachedBy(schema, regularImportsOf(file))
  const hasOptionImports = regularImportsOf(file).length < file.imports.length
  const use = (name: string, scope: string): Type => {
    const type = symbols.type(name, scope)
    if (type.kind === 'scalar' || type.file === file) return type
    if (hasOptionImports && !usable.has(type.file))
      invalid(`The type ${type.name} comes from an "import option", which provides only options. Use a regular import.`)
    if (isLocal(type, schema))
      invalid(`The type ${type.name} is local to the file that defines it. Mark the type with "export" in that file.`)
    return type
  }
  for (const [name, scope] of allScopes(file)) {
    for (const message of scope.messages) validateType('message', message, name, scope, file)
    for (const type of scope.enums) {
      validateType('enum', type, name, scope, file)
      if (isEdition(file.syntax) && !isClosedEnum(type, file) && type.values[0]?.number !== 0)
        invalid(
          `The first value of the enum ${fullName(name, type.name)} must be 0, unless features.enum_type is CLOSED.`
        )
    }
    for (const field of fieldsOf(scope)) {
      validateFeatures('field', { ...field, name: fullName(name, field.name) }, file)
      const type = use(field.type, name)
      const fault = isEdition(file.syntax) ? faultOfField(field, type, file) : undefined
      if (fault !== undefined) invalid(`The field ${fullName(name, field.name)} ${fault}.`)
    }
    for (const { extendee } of scope.extensions) use(extendee, name)
  }
  for (const { input, output } of file.services.flatMap(({ methods }) => methods))
    for (const { type } of [input, output]) use(type, file.package)
}

function validateImports({ imports, syntax }: ProtoFile): void {
  for (const [index, { path, modifier }] of imports.entries()) {
    if (modifier === 'option' && syntax !== '2024') invalid(`The option import of "${path}" needs edition = "2024".`)
    if (modifier === 'weak' && syntax === '2024')
      invalid(`Edition 2024 has no weak imports. Use: import option "${path}";`)
    if (modifier !== 'option' && imports[index - 1]?.modifier === 'option')
      invalid(`The import of "${path}" must come before all option imports.`)
  }
}

function validateType(
  kind: 'message' | 'enum',
  type: TypeDeclaration,
  scopeName: string,
  scope: ProtoFile | Message,
  file: ProtoFile
): void {
  const name = fullName(scopeName, type.name)
  validateFeatures(kind, { ...type, name }, file)
  if (type.visibility !== undefined && file.syntax !== '2024')
    invalid(`The keyword "${type.visibility}" of the ${kind} ${name} needs edition = "2024".`)
  if (type.visibility !== 'export' || !('fields' in scope)) return
  // A message that reserves all numbers serves only as a namespace, and it may export enums.
  const isNamespace = kind === 'enum' && scope.fields.length === 0 && scope.reservedRanges.length > 0
  if (featureOf('default_symbol_visibility', file) === 'STRICT' && !isNamespace)
    invalid(`The nested ${kind} ${name} cannot be exported, because features.default_symbol_visibility is STRICT.`)
}

function validateFeatures(kind: string, owner: ProtoFile | Declaration, { syntax }: ProtoFile): void {
  const subject = 'name' in owner ? `The ${kind} ${owner.name}` : 'The file'
  for (const { name, value } of featuresOf(owner)) {
    if (!isEdition(syntax)) invalid(`${subject} sets features.${name}, but only editions have features.`)
    // Skip language-specific features, which are extensions.
    if (!/^\w+$/.test(name)) continue
    const { message, name: scope } = standardSymbols().find('google.protobuf.FeatureSet') as MessageType
    const field = message.fields.find((one) => one.name === name)
    const type = field && standardSymbols().find(field.type, scope)
    if (type?.kind !== 'enum' || (syntax === '2023' && featuresOf2024.includes(name)))
      invalid(`${subject} sets features.${name}, which edition ${syntax} does not have.`)
    // Skip the first enum value, which means "unknown". LEGACY_REQUIRED may be set only on an individual field.
    const values = type.enum.values.slice(1).filter((one) => kind === 'field' || one.name !== 'LEGACY_REQUIRED')
    const allowed = values.map((one) => one.name)
    if (!values.some((one) => 'word' in value && [one.name, String(one.number)].includes(value.word)))
      invalid(`${subject} must set features.${name} to one of ${allowed.join(', ')}.`)
    if (kind !== 'file' && featureTargets[name]?.includes(kind) === false)
      invalid(
        `${subject} cannot set features.${name}. Set it on the ${[...featureTargets[name], 'file'].join(' or ')}.`
      )
  }
}

function faultOfField(field: Field, type: Type, file: ProtoFile): string | undefined {
  if (optionText(field, 'packed') !== undefined)
    return 'cannot use the option "packed" in an edition. Use features.repeated_field_encoding'
  const isSingular = field.label === undefined && field.keyType === undefined
  const isPlain = isSingular && field.oneof === undefined && !('extendee' in field)
  if (featureOf('field_presence', field) !== undefined && !isPlain)
    return 'cannot set features.field_presence, because it is repeated, a map, an extension or in a oneof'
  if (featureOf('message_encoding', field) !== undefined && (type.kind !== 'message' || field.keyType !== undefined))
    return 'cannot set features.message_encoding, because it is not a message'
  const encoding = featureOf('repeated_field_encoding', field)
  if (encoding !== undefined && isSingular)
    return 'cannot set features.repeated_field_encoding, because it is not repeated'
  if (encoding === 'PACKED' && (type.kind === 'message' || ['string', 'bytes'].includes(type.name)))
    return 'cannot be packed, because it is not numeric'
  if (featureOf('utf8_validation', field) !== undefined && type.name !== 'string' && field.keyType === undefined)
    return 'cannot set features.utf8_validation, because it is not a string'
  if (type.kind === 'message')
    return featureOf('field_presence', field) === 'IMPLICIT'
      ? 'is a message, which cannot have implicit presence'
      : undefined
  if (!isPlain || featureOf('field_presence', field, file) !== 'IMPLICIT') return undefined
  if (optionText(field, 'default') !== undefined) return 'has implicit presence, so it cannot have a default'
  const isClosed = type.kind === 'enum' && isClosedEnum(type.enum, type.file)
  return isClosed ? 'has implicit presence, so its enum must be open' : undefined
}

function isLocal(type: Exclude<Type, { kind: 'scalar' }>, { isDescriptor }: ProtoSchema): boolean {
  const { visibility } = type.kind === 'message' ? type.message : type.enum
  if (visibility !== undefined) return visibility === 'local'
  // Skip descriptors. protoc has already validated them, and it strips the default visibility from imported files.
  if (isDescriptor || type.file.syntax !== '2024') return false
  const byDefault = featureOf('default_symbol_visibility', type.file) ?? 'EXPORT_TOP_LEVEL'
  return byDefault === 'EXPORT_TOP_LEVEL' ? scopeOf(type.name) !== type.file.package : byDefault !== 'EXPORT_ALL'
}
