import type { Field, Type } from 'protobufjs'

export type Members = Record<string, unknown>

/** The JSON key that holds a message's unknown fields, in base64. */
export const UNKNOWN_KEY = '@unknown'

const WELL_KNOWN = '.google.protobuf.'
const OWN_FORM =
  /^(?:Any|Timestamp|Duration|FieldMask|Struct|(?:List|Double|Float|U?Int(?:32|64)|Bool|String|Bytes)?Value)$/

export const isWellKnown = (type: Type): boolean => type.fullName.startsWith(WELL_KNOWN)

/** Whether the message type has a special JSON form, rather than the usual object of fields. */
export const hasOwnForm = (type: Type): boolean =>
  isWellKnown(type) && OWN_FORM.test(type.fullName.slice(WELL_KNOWN.length))

/** Returns a field's JSON key. An extension uses its full name in brackets. */
export function keyOf({ declaringField, jsonName }: Field): string {
  if (!declaringField) return jsonName
  return `[${declaringField.fullName.slice(1).replace(/[^.]+$/, declaringField.protoName)}]`
}

/** Whether null is a value of the field, rather than the sign that it is unset. */
export const takesNull = ({ resolvedType, repeated, map }: Field): boolean =>
  !repeated && !map && ['.google.protobuf.Value', '.google.protobuf.NullValue'].includes(resolvedType?.fullName ?? '')
