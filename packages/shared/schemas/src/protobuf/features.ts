import { type Declaration, type Field, isEdition, type Option, optionText, type ProtoFile } from './model.ts'

type Owner = Pick<Declaration, 'options'>

export const isFeature = ({ name }: Option): boolean => /^features\b/.test(name)

/** Returns the features that a declaration sets, as `features.a = B` or as `features = { a: B }`. */
export const featuresOf = ({ options }: Owner): Option[] =>
  options.flatMap(({ name, value }) => {
    if (name === 'features') return 'members' in value ? value.members : []
    return name.startsWith('features.') ? { name: name.slice('features.'.length), value } : []
  })

/** Returns the value from the first owner that sets the feature. Pass the innermost owner first. */
export const featureOf = (name: string, ...owners: Owner[]): string | undefined =>
  optionText({ options: owners.flatMap(featuresOf) }, name)

/** Whether a message field is encoded between a start tag and an end tag, instead of with a length. */
export const isDelimited = (field: Field, file: ProtoFile): boolean =>
  field.group !== undefined ||
  (field.keyType === undefined && featureOf('message_encoding', field, file) === 'DELIMITED')

export const isClosedEnum = (type: Owner, file: ProtoFile): boolean =>
  isEdition(file.syntax) ? featureOf('enum_type', type, file) === 'CLOSED' : file.syntax !== 'proto3'
