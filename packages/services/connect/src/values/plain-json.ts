import {
  decimalText,
  fieldOf,
  isInstant,
  jsonPrinter,
  logicalTypes,
  RecordError,
  scaleOf,
  type Schema,
  temporalOf,
  temporalText,
  type Value,
  variableScaleDecimal
} from '@gregor/data'

/** Returns a function that prints a non-null decimal, date, time or timestamp, or undefined for any other type. */
export function logicalText(schema: Schema): ((value: Value) => string) | undefined {
  const temporal = temporalOf(schema)
  const zone = isInstant(schema) ? 'Z' : ''
  if (temporal !== undefined) return (value) => temporalText(temporal, value as number | bigint, zone)
  if (schema.name === logicalTypes.decimal && schema.type === 'bytes') {
    const scale = scaleOf(schema)
    return (value) => decimalText(value as Uint8Array, scale)
  }
  if (schema.name !== variableScaleDecimal || schema.type !== 'struct') return undefined
  return (value) => {
    const bytes = fieldOf(schema, value, 'value')?.value
    if (!(bytes instanceof Uint8Array)) throw new RecordError(`A ${variableScaleDecimal} has no value.`)
    return decimalText(bytes, Number(fieldOf(schema, value, 'scale')?.value))
  }
}

/**
 * Prints a value for files and databases. Unlike in `jsonOf`, only an instant ends with `Z`, and a string stays as it
 * is, so that new rows match those that were written before.
 */
export const plainJson = jsonPrinter({
  logical(schema) {
    const text = logicalText(schema)
    return text === undefined || temporalOf(schema) === undefined ? text : (value) => `"${text(value)}"`
  }
})
