import { isUtf8 } from 'node:buffer'
import {
  bufferOf,
  jsonReaders,
  parseBytes,
  parseJson,
  RecordError,
  RoundedNumber,
  withExactNumbers
} from '@gregor/data'
import type { SchemaSource } from '@gregor/schemas'
import { type FormatOptions, type FormatReader, NoConnectSchema } from '../registry/format.ts'
import { JsonSchemaMapper } from './schema.ts'

/** Matches numbers that a double may not hold exactly: those with 16 or more digits, or with a three-digit exponent. */
const LONG_NUMBER = /[\d.]{16}|\d[eE]\d{3}/

/**
 * A record is read without a schema if mapping it to the struct would lose data, such as an undeclared property.
 */
export function jsonSchemaReader(source: SchemaSource, { isNative, replacesNull }: FormatOptions): FormatReader {
  const root = parseJson(source.text)
  if (!root.ok) throw new NoConnectSchema()
  const readerOf = jsonReaders({ replacesNull, isLossless: true })
  const schema = new JsonSchemaMapper(root.value, isNative, readerOf).map(root.value)
  const read = readerOf(schema)
  let hasDecimals = false
  return (payload) => {
    const bytes = bufferOf(payload.bytes)
    const text = bytes.toString()
    if (!hasDecimals && !LONG_NUMBER.test(text) && isUtf8(bytes))
      try {
        return { schema, value: read(JSON.parse(text)) }
      } catch (error) {
        if (error instanceof RoundedNumber) hasDecimals = true
        else if (!(error instanceof RecordError || error instanceof SyntaxError)) throw error
      }
    const json = parseBytes(bytes)
    try {
      return { schema, value: read(withExactNumbers(json)) }
    } catch (error) {
      if (error instanceof RecordError) return { schema: null, value: json }
      throw error
    }
  }
}
