import { spreadsheetText } from '@gregor/base/format'
import { stringify } from 'csv-stringify/sync'
import { type Field, isDebeziumTime, isTextDecimal, type Schema, type Value } from '@gregor/data'
import { logicalText, plainJson, textOf } from '../../values/plain-json.ts'
import type { FileFormat } from './format.ts'
import { type Table, tableOf, tableRow } from './table.ts'

interface CsvSettings {
  readonly delimiter: string
  readonly isForSpreadsheets: boolean
}

const DECIMAL = /^-?\d+(?:\.\d+)?$/
const TIME = /^\d[\d:.TZ+-]*$/
const filler: Field = { name: '__gregor_empty', schema: { type: 'string', optional: true } }

async function hasNull(chunks: Table['chunks']): Promise<boolean> {
  for await (const chunk of chunks) if (chunk.some((row) => row[0] === null)) return true
  return false
}

/** Writes RFC 4180 CSV with a header row. A null is an empty cell, and an empty string is a pair of quotes. */
export function csvFormat({ delimiter, isForSpreadsheets }: CsvSettings): FileFormat {
  const protect = isForSpreadsheets ? spreadsheetText : (text: string) => text
  const lines = (rows: (string | null)[][]): string =>
    stringify(rows, { delimiter, record_delimiter: '\r\n', quoted_match: /^$|[\r\n]/ })
  const cellOf = (schema: Schema): ((value: Value) => string) => {
    const text = textOf(schema)
    // Numbers, booleans and times are not escaped, because a spreadsheet is supposed to convert them.
    const usual = isTextDecimal(schema) ? DECIMAL : isDebeziumTime(schema.name) ? TIME : undefined
    if (schema.type === 'string' && usual !== undefined)
      return (value) => (usual.test(value as string) ? (value as string) : protect(value as string))
    const isText = (schema.type === 'string' || schema.type === 'bytes') && logicalText(schema) === undefined
    return isText ? (value) => protect(text(value)) : text
  }
  return {
    prepare(row) {
      // Serializing the row validates it, because `plainJson` throws for a malformed value of a logical type.
      if (row.schema !== null) plainJson(row.schema, row.value)
      return tableRow(row)
    },
    async *encode(rows) {
      const { schema, chunks } = await tableOf(rows, false)
      // A null in the only column would be an empty line, which many readers skip.
      const fields = schema.fields.length === 1 && (await hasNull(chunks)) ? [...schema.fields, filler] : schema.fields
      if (fields !== schema.fields) rows.onColumns?.({ ...schema, fields })
      const cells = fields.map((field) => cellOf(field.schema))
      // Excel recognizes UTF-8 only if the file starts with a byte order mark.
      yield Buffer.from((isForSpreadsheets ? '\ufeff' : '') + lines([fields.map(({ name }) => protect(name))]))
      for await (const chunk of chunks) {
        yield Buffer.from(
          lines(chunk.map((row) => cells.map((cell, at) => ((row[at] ?? null) === null ? null : cell(row[at]!)))))
        )
      }
    }
  }
}
