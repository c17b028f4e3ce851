import { count } from '@gregor/base/format'
import { malformed, type TextProblem } from '../text/problem.ts'
import type { Layout, LayoutOptions } from './layout.ts'
import { filledCount, isComment, isNumeric, isValue, type Row, widthOf } from './rows.ts'

const totalLabel =
  /^(?:(?:grand |sub)?totals?|totale|totaal|sum|summe|somme|suma|gesamt(?:ergebnis|summe)?|итого|合計|合计):?$/i
const noteLabel = /^(?:(?:data )?sources?|notes?|quelle|hinweis|fuente|fonte) ?:/i
/** Matches a label with a colon, a footnote, a sentence, or a line with which programs end a report. */
const noteWording =
  /^\p{L}[\p{L} ]*: |^[*†©]|^# |^(?:\S+ ){4,}\S+\.$|^(?:(?:generated|exported|printed|created) (?:on|at|by)|end of (?:report|file|data)|page \d+ of|copyright|\(?\d+ (?:rows?|records?))\b/iu
const hasNoteLabel = (row: Row, cells: readonly string[]): boolean =>
  noteLabel.test(row.cells[0]!) && widthOf(row) < widthOf({ cells })

/** Recognizes rows below the header that are not data, or whose cells do not line up with the columns. */
export class RowChecker {
  readonly #layout: Layout
  /** If the user has specified the header, every row below it is data. */
  readonly #trustsRows: boolean
  readonly #unnamed: readonly number[]
  /** Some programs end every row with a separator. In a single row, it is more likely to come from an unquoted cell. */
  readonly #cellsMax: number
  readonly #hasShortRows: boolean
  readonly #startsWithValues: boolean
  readonly #startsWithProse: boolean
  readonly #isDoubleSpaced: boolean

  constructor(layout: Layout, options: LayoutOptions) {
    const { names, sample } = layout
    const lengths = sample.map(({ cells }) => cells.length).toSorted((a, b) => a - b)
    this.#layout = layout
    this.#trustsRows = options.headerLine !== undefined
    this.#unnamed = layout.header ? names.flatMap((name, index) => (name === '' ? index : [])) : []
    this.#cellsMax = lengths[(lengths.length - 1) >> 1] ?? Infinity
    this.#hasShortRows = sample.some((row) => row.hasBreak && this.#isShort(row))
    const body = sample.slice(0, sample.findLastIndex((row) => filledCount(row) > 1 && !hasNoteLabel(row, names)) + 1)
    const full = body.filter(({ cells }) => cells.length > 1)
    this.#startsWithProse = body.length === 0 || body.some(({ cells }) => noteWording.test(cells[0]!))
    this.#isDoubleSpaced = body.length > 0 && body.every(({ followsGap }) => followsGap)
    this.#startsWithValues = full.length > 0 && full.every(({ cells }) => isValue(cells[0]!))
  }

  /**
   * Returns a problem that applies only if no data follows the row, because "Total" can also be the name of a company.
   * `isBelowClosing` says whether the previous row has such a problem.
   */
  closingProblem(row: Row, isBelowClosing: boolean): TextProblem | undefined {
    const { line, cells, problem } = row
    if (this.#trustsRows || problem !== undefined) return undefined
    if (this.isNote(row, isBelowClosing)) return this.#notData(`line ${line} looks like a note below the table`)
    const at = cells.findIndex((cell) => cell !== '')
    if (!this.#layout.header || !totalLabel.test(cells[at]!)) return undefined
    const amounts = cells.slice(at + 1).filter((cell) => cell !== '')
    const isTotal = amounts.length > 0 && amounts.every((cell) => isNumeric(cell.replaceAll(/[\p{Sc}%]/gu, '').trim()))
    return isTotal ? this.#notData(`line ${line} looks like a row of totals`) : undefined
  }

  /** A row of data can also have only its first cell, so a note must differ from the cells above it. */
  isNote(row: Row, isBelowClosing: boolean): boolean {
    const { names } = this.#layout
    if (hasNoteLabel(row, names) && !this.#startsWithProse) return true
    const text = row.cells[names.findIndex((name) => name !== '')] ?? ''
    if (text === '' || filledCount(row) > 1 || filledCount({ cells: names }) < 2) return false
    if (isBelowClosing || text === '```' || (noteWording.test(text) && !this.#startsWithProse)) return true
    if (this.#startsWithValues && !isValue(text) && (this.#isShort(row) || text.includes(' '))) return true
    return row.followsGap && !this.#isDoubleSpaced && text.includes(' ')
  }

  problemOf(row: Row): TextProblem | undefined {
    const { line, cells } = row
    const { names, headerLine, separator } = this.#layout
    if (cells.length > names.length && (widthOf(row) > names.length || cells.length > this.#cellsMax)) {
      const message = `${this.#widths(row)}; a cell that contains ${JSON.stringify(separator)} must be quoted`
      return { reason: line === this.#layout.sample[0]?.line ? 'row-width' : 'malformed', message }
    }
    const unnamed = this.#unnamed.find((index) => (cells[index] ?? '') !== '')
    if (unnamed !== undefined) {
      const message = `line ${line} has a value in column ${unnamed + 1}, which has no name in line ${headerLine}`
      return { reason: 'column-name', message }
    }
    if (this.#isShort(row)) return this.#shortRowProblem(row)
    const isHeader =
      !this.#trustsRows && names.length > 1 && this.#layout.header?.every((name, at) => name === (cells[at] ?? ''))
    return isHeader ? this.#notData(`line ${line} repeats the header`) : undefined
  }

  #isShort({ cells }: Row): boolean {
    return cells.length < this.#layout.names.length && cells.length < widthOf({ cells: this.#layout.names })
  }

  /** The missing cells of a short row are empty, unless something else explains the row better. */
  #shortRowProblem(row: Row): TextProblem | undefined {
    if (!row.hasBreak && !this.#hasShortRows)
      return malformed(
        `${this.#widths(row)}, and no line break follows, so the input may be cut off; if it is complete, end it with a line break`
      )
    if (this.#trustsRows) return undefined
    if (isComment(row)) return this.#notData(`line ${row.line} looks like a comment`)
    const hasOtherSeparator =
      row.cells.length === 1 && !row.text.includes('"') && row.text.split(/[,;\t|]/).length >= this.#layout.names.length
    return hasOtherSeparator
      ? this.#notData(`line ${row.line} seems to have another separator than the header`)
      : undefined
  }

  #widths({ line, cells }: Row): string {
    const { names, headerLine } = this.#layout
    const expected = this.#layout.header ? `the header in line ${headerLine} has` : 'the list of columns has'
    return `line ${line} has ${count(cells.length, 'cell')}, but ${expected} ${names.length}`
  }

  #notData(message: string): TextProblem {
    const { header, headerLine } = this.#layout
    return header ? { reason: 'not-data', headerLine, message } : malformed(`${message}; remove that line`)
  }
}
