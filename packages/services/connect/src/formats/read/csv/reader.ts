import { SAMPLE_ROWS } from '@gregor/schemas/csv'
import { type Line, linesOf } from '../lines.ts'
import { type FileReader, fileStart, type InputFile, type Position, UnreadableFile } from '../reader.ts'
import { joinRows } from './row-joiner.ts'
import { type CsvOptions, tableOf } from './table.ts'

const SAMPLE_BYTES = 1 << 20

export const csvReader = (options: CsvOptions): FileReader =>
  async function* (file, from, onTitle) {
    const table = tableOf(await sampleOf(file, options), options, from.decimalMark)
    if (table === undefined) return
    if (table.layout.hasTitle === true) onTitle?.(table.layout.headerLine)
    let held: Line[] = []
    for await (const lines of rowsOf(file, from, table.layout.headerLine + 1, options)) {
      const converted = table.convert([...held, ...lines], false)
      held = converted.held
      yield converted.rows
    }
    yield table.convert(held, true).rows
  }

const rowsOf = (file: InputFile, from: Position, firstLine: number, options: CsvOptions) =>
  joinRows(linesOf(file, from, options), firstLine, options.lineBytesMax)

/**
 * Returns the first rows. They depend only on the file, so a task that resumes reading the file finds the same header.
 */
async function sampleOf(file: InputFile, options: CsvOptions): Promise<Line[]> {
  const sample: Line[] = []
  try {
    for await (const rows of rowsOf(file, fileStart, options.headerLine ?? 1, options)) {
      for (const row of rows) {
        if (sample.length > 0 || row.problem !== undefined || !/^[\s,;|]*$/.test(row.text)) sample.push(row)
        if (sample.length === SAMPLE_ROWS || (sample.length > 2 && row.next.byte > SAMPLE_BYTES)) return sample
      }
    }
  } catch (error) {
    // If a quote is never closed, the rows before it can still be read.
    if (!(error instanceof UnreadableFile) || sample.length < 2) throw error
  }
  return sample
}
