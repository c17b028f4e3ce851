import { isUtf8 } from 'node:buffer'
import type { RowText } from '@gregor/schemas/csv'
import { CommandError } from '../../errors.ts'
import { encodingAdvice } from '../produce/input-lines.ts'

/** A row that continues beyond this length is assumed to have a stray quote. */
const OPEN_ROW_LENGTH_MAX = 16 << 20

/**
 * Joins lines into CSV rows, so that each row can be parsed as soon as it is complete and the number of its first line
 * is known. The stream parser of csv-parse allows neither: it waits for the next row, and it reports the last line of a
 * row.
 */
export class RowJoiner {
  readonly #firstLine: number
  #line = 0
  #open: RowText | undefined

  /** The lines before `firstLine` are skipped, and need not be CSV. */
  constructor(firstLine: number) {
    this.#firstLine = firstLine
  }

  add(lines: readonly Buffer[]): RowText[] {
    const rows: RowText[] = []
    for (const bytes of lines) {
      const line = ++this.#line
      if (line < this.#firstLine) continue
      if (!isUtf8(bytes)) throw new CommandError(`line ${line} is not UTF-8; ${encodingAdvice(bytes)}`)
      const text = bytes.toString()
      const open = this.#open
      // Concatenated files have a byte-order mark at the start of each file.
      const row = open
        ? { line: open.line, text: `${open.text}\n${text}` }
        : { line, text: text.replace(/^\ufeff/, '') }
      // In RFC 4180, a row ends at the first line break after an even number of quotes.
      const isOpen = hasOddQuotes(text) !== (open !== undefined) && row.text.length < OPEN_ROW_LENGTH_MAX
      this.#open = isOpen ? row : undefined
      if (!isOpen) rows.push(row)
    }
    return rows
  }

  /** Returns the row whose quote was never closed, so that the parser reports it. */
  end(): RowText[] {
    return this.#open === undefined ? [] : [this.#open]
  }
}

function hasOddQuotes(text: string): boolean {
  let isOdd = false
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) isOdd = !isOdd
  return isOdd
}
