import type { Field, Type } from 'protobufjs'

export type Members = Record<string, unknown>

/** The member that holds, in base64, the fields of a message that its schema lacks. */
export const UNKNOWN_KEY = '@unknown'

const WELL_KNOWN = '.google.protobuf.'
const OWN_FORM =
  /^(?:Any|Timestamp|Duration|FieldMask|Struct|(?:List|Double|Float|U?Int(?:32|64)|Bool|String|Bytes)?Value)$/

export const isWellKnown = (type: Type): boolean => type.fullName.startsWith(WELL_KNOWN)

/** Whether the JSON of a message is something other than an object with its fields. */
export const hasOwnForm = (type: Type): boolean =>
  isWellKnown(type) && OWN_FORM.test(type.fullName.slice(WELL_KNOWN.length))

/** The key of a field in JSON. An extension has its full name in brackets. */
export function keyOf({ declaringField, jsonName }: Field): string {
  if (!declaringField) return jsonName
  return `[${declaringField.fullName.slice(1).replace(/[^.]+$/, declaringField.protoName)}]`
}
