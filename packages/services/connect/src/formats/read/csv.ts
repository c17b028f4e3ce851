import type { Schema, StructSchema } from '@gregor/data'
import {
  asValue,
  type CsvOptions,
  type Layout,
  type Notation,
  readCsv,
  rowReader,
  titlesOf,
  valueColumns
} from '@gregor/data/csv'
import type { TextOptions } from '@gregor/data/text'
import { stringType } from './csv-types.ts'
import { CutFile, type FileReader, fileStart, UnreadableFile } from './reader.ts'
import { endsWithLineFeed, explained, linesFrom, textReader, withCutEnd } from './text.ts'

export function csvReader(options: CsvOptions & TextOptions, types: ReadonlyMap<string, Schema>): FileReader {
  const declared: StructSchema = {
    type: 'struct',
    optional: false,
    isOpen: true,
    fields: Array.from(types, ([name, schema]) => ({ name, schema, default: null }))
  }
  return textReader(async function* (file, from, onLayout) {
    // No row is read early, because a cut line could also mislead the search for the separator and the header.
    if (file.mayGrow && !(await endsWithLineFeed(file, options))) throw new CutFile('its last line has no line break')
    let schema = declared
    const converterOf = (layout: Layout, notation: Notation) => {
      const columns = valueColumns(titlesOf(layout), declared, layout)
      const absent = [...types.keys()].find((name) => !columns.some(({ field }) => field === name))
      if (absent !== undefined)
        throw new UnreadableFile(
          `it has no column ${JSON.stringify(absent)}, which is listed in csv.column.types; its columns are ${JSON.stringify(layout.names)}`
        )
      const fields = columns.map((column) => ({ name: column.field!, schema: column.schema ?? stringType }))
      schema = { type: 'struct', optional: false, fields }
      onLayout?.(layout)
      return rowReader(columns, asValue, notation)
    }
    const input = {
      lines: linesFrom(file, fileStart, options),
      resumed: from.byte === 0 ? undefined : { from, lines: linesFrom(file, from, options) }
    }
    for await (const rows of readCsv(input, options, { schema: declared, converterOf })) {
      const read = rows.map((row) =>
        'item' in row
          ? { line: row.line, next: row.next, schema, value: row.item }
          : { ...row, problem: explained(row.problem) }
      )
      const isCut = !file.mayGrow && read.at(-1)?.next.byte === file.size && !(await endsWithLineFeed(file, options))
      yield isCut ? withCutEnd(read) : read
    }
  })
}
