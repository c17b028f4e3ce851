import { CsvError, parse } from 'csv-parse/sync'
import type { Line } from '../text/lines.ts'
import { malformed, type TextProblem } from '../text/problem.ts'

/** A row has several lines if a quoted cell contains line breaks. */
export interface Row extends Line {
  /** If the quotes are not valid, the only cell is the whole text. */
  readonly cells: readonly string[]
  /** Whether an empty row precedes this one. */
  readonly followsGap: boolean
}

/** A row that continues beyond this length is assumed to have a stray quote. */
const OPEN_ROW_BYTES_MAX = 16 << 20

const trimmedSpace = /\s/

/** Whether only spaces lie between the quote at `at` and the start (-1) or the end (1) of its cell. */
function isAtEdge(text: string, at: number, step: 1 | -1, separator: string): boolean {
  for (at += step; at >= 0 && at < text.length; at += step) {
    if (step === 1 ? text.startsWith(separator, at) : text.endsWith(separator, at + 1)) return true
    if (!trimmedSpace.test(text[at]!)) return false
  }
  return true
}

/**
 * Finds out whether a line ends inside a quoted cell. Only a quote at the start of a cell opens it, so the inch mark in
 * `5" disk` joins no lines. csv-parse cannot do this for us: its stream holds a row back until the next one arrives, and
 * once it accepts inch marks, it also accepts a stray quote that swallows the rows up to the next quoted cell.
 */
function quotingAfter(text: string, isOpen: boolean, separator: string): 'open' | 'closed' | 'broken' {
  for (let at = text.indexOf('"'); at >= 0; at = text.indexOf('"', at + 1)) {
    if (!isOpen) isOpen = isAtEdge(text, at, -1, separator)
    else if (text[at + 1] === '"') at++
    else if (isAtEdge(text, at, 1, separator)) isOpen = false
    else return 'broken'
  }
  return isOpen ? 'open' : 'closed'
}

/** Returns undefined if the quotes are not valid. Spaces outside of quotes are removed. */
function parsed(rows: readonly Line[], delimiter: string): string[][] | undefined {
  try {
    const options = { delimiter, record_delimiter: '\n', relax_column_count: true, relax_quotes: true, trim: true }
    const cells = parse(rows.map(({ text }) => `${text}\n`).join(''), options)
    return cells.length === rows.length ? cells : undefined
  } catch (error) {
    if (error instanceof CsvError) return undefined
    throw error
  }
}

const joined = (lines: readonly Line[]): Line => ({
  ...lines.at(-1)!,
  line: lines[0]!.line,
  text: lines.map(({ text }) => text).join('\n'),
  bytes: Buffer.concat(lines.map(({ bytes }) => bytes)),
  problem: lines.find(({ problem }) => problem !== undefined)?.problem
})

function quoteProblem({ line, next }: Line): TextProblem {
  const fault = next.line > line ? `not closed properly in line ${next.line}` : 'misplaced'
  return malformed(
    `line ${line} has a quote that is ${fault}; inside a quoted cell, each quote must be doubled, as in "5"" disk"`
  )
}

/** Turns lines into rows of cells, and omits the empty rows. */
export class RowSplitter {
  readonly #separator: string
  readonly #bytesMax: number
  #lastLine: number
  #open: Line[] = []
  #openBytes = 0

  /** The lines up to `lastLine` are skipped, and need not be CSV. */
  constructor(separator: string, lastLine: number, bytesMax = Infinity) {
    this.#separator = separator
    this.#lastLine = lastLine
    this.#bytesMax = Math.min(bytesMax, OPEN_ROW_BYTES_MAX)
  }

  add(lines: readonly Line[]): Row[] {
    const { whole, quoted } = this.#join(lines)
    // One call for all rows with quotes, and none for the others, is several times faster than a call for each row.
    const together = quoted.length === 0 ? [] : parsed(quoted, this.#separator)
    const rows: Row[] = []
    let at = 0
    for (const source of whole) {
      const { line, text, bytes, hasBreak, next } = source
      let cells: string[] | undefined
      if (source === quoted[at]) cells = together?.[at++] ?? parsed([quoted[at++]!], this.#separator)?.[0]
      else if (!text.includes('"')) cells = text.split(this.#separator).map((cell) => cell.trim())
      const problem = source.problem ?? (cells === undefined ? quoteProblem(source) : undefined)
      if (problem === undefined && cells!.every((cell) => cell === '')) continue
      rows.push({
        line,
        text,
        bytes,
        hasBreak,
        problem,
        next,
        cells: cells ?? [text],
        followsGap: line > this.#lastLine + 1
      })
      this.#lastLine = next.line
    }
    return rows
  }

  /** Reports a quote that is still open at the end of the input, or that has been open for too long. */
  openProblem(isEnd: boolean): TextProblem | undefined {
    const [line, bytesMax] = [this.#open[0]?.line, this.#bytesMax]
    if (line === undefined) return undefined
    const start = `line ${line} has a quote that is`
    if (this.#openBytes > bytesMax)
      return { reason: 'long-quote', message: `${start} not closed within ${bytesMax} bytes` }
    return isEnd ? { reason: 'open-quote', message: `${start} never closed` } : undefined
  }

  /** `quoted` lists those of the whole rows that have quotes, all of them valid. */
  #join(lines: readonly Line[]): { whole: Line[]; quoted: Line[] } {
    const [whole, quoted]: [Line[], Line[]] = [[], []]
    for (const line of lines) {
      if (line.line <= this.#lastLine || this.#openBytes > this.#bytesMax) continue
      const quoting = quotingAfter(line.text, this.#open.length > 0, this.#separator)
      if (quoting === 'open') {
        this.#open.push(line)
        this.#openBytes += line.bytes.length
        continue
      }
      const row = this.#open.length === 0 ? line : joined([...this.#open.splice(0), line])
      this.#openBytes = 0
      whole.push(row)
      if (quoting === 'closed' && row.text.includes('"')) quoted.push(row)
    }
    return { whole, quoted }
  }
}

export const filledCount = ({ cells }: Pick<Row, 'cells'>): number => cells.filter((cell) => cell !== '').length

/** The number of cells without the empty ones at the end, with which spreadsheets pad every row. */
export const widthOf = ({ cells }: Pick<Row, 'cells'>): number => cells.findLastIndex((cell) => cell !== '') + 1

/** Whether the cells are the given column names, ignoring case. */
export const repeatsNames = (names: readonly string[], row: Row): boolean =>
  widthOf(row) <= names.length && names.every((name, at) => name.toLowerCase() === (row.cells[at] ?? '').toLowerCase())

export const isComment = ({ text }: Row): boolean => text.startsWith('# ')

/** Whether a cell is a number, a date or a time, in any common notation. */
export const isNumeric = (cell: string): boolean =>
  /^[-+−(]?\d[\d.,:/'’\s-]*(?:e[+-]?\d+|T[\d:.+-]+Z?)?\)?$/i.test(cell)

/** Whether a cell looks like data rather than like the name of a column. */
export const isValue = (cell: string): boolean => isNumeric(cell) || /^[^\s@]+@\S+\.\w+$/.test(cell)

const monthOrDay =
  /(?<!\p{L})(?:jan|feb|m[aä]r|apr|ma[iy]|ju[nl]|aug|sep|o[ck]t|nov|de[cz]|mon|tue|wed|thu|fri|sat|sun)(?:uary?|ruary?|ch|il|[eiy]|ust|t?ember|ober|(?:s|nes|rs|ur)?day)?(?!\p{L})/giu

/** Returns what is left of a cell without its numbers, so that `$5.00` and `-$1,200` have the same pattern. */
export const patternOf = (cell: string): string =>
  cell
    .replace(/^https?:\/\/.*/, '0://')
    .replaceAll(/\b[\da-f]{8,}(?:-[\da-f]{4,})*\b/gi, (hex) => (/\d/.test(hex) ? '0' : hex))
    .replaceAll(/\d+(?:[.,:'’\s]\d+)*/g, '0')
    .replaceAll(/^[-+−(]|\)$/g, '')
    .replaceAll(monthOrDay, 'M')

/** Also ignores the unit, the currency and which capitals a code has. Words remain: `Address 2` is not `Suite 5`. */
export const shapeOf = (cell: string): string =>
  patternOf(cell)
    .replaceAll(/\p{Sc}/gu, '$')
    .replaceAll(/(?<=0) ?\p{L}[\p{L} ]*/gu, 'a')
    .replaceAll(/\p{Lu}/gu, 'A')
