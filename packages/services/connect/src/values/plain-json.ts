import {
  isTime,
  jsonPrinter,
  logicalOf,
  printDecimal,
  RecordError,
  rescaled,
  type Schema,
  temporalText,
  type Value
} from '@gregor/data'

/** Returns a function that prints a non-null decimal, date, time or timestamp, or undefined for any other type. */
export function logicalText(schema: Schema): ((value: Value) => string) | undefined {
  const logical = schema.type === 'string' ? undefined : logicalOf(schema)
  if (isTime(logical)) return (value) => temporalText(logical, value as number | bigint, logical.isInstant ? 'Z' : '')
  if (logical?.kind !== 'decimal') return undefined
  return (value) => {
    const decimal = logical.read(value)
    if (decimal === undefined)
      throw new RecordError('A decimal has no digits or too many, or its scale is out of range.')
    return printDecimal(decimal.scale < 0 ? rescaled(decimal, 0)! : decimal)
  }
}

/**
 * Prints a value for files and databases. Unlike in `jsonOf`, only an instant ends with `Z`, and a string stays as it
 * is, so that new rows match those that were written before.
 */
export const plainJson = jsonPrinter({
  logical(schema) {
    const text = logicalText(schema)
    return text !== undefined && isTime(logicalOf(schema)) ? (value) => `"${text(value)}"` : text
  }
})

/** Returns a function that formats a value other than null. Nested values become JSON, and bytes become Base64. */
export function textOf(schema: Schema | null): (value: Value) => string {
  const logical = schema === null ? undefined : logicalText(schema)
  if (logical !== undefined) return logical
  return (value) => {
    if (typeof value === 'string') return value
    if (value instanceof Uint8Array) return Buffer.from(value).toString('base64')
    return typeof value === 'number' && !Number.isFinite(value) ? String(value) : plainJson(schema, value)
  }
}
