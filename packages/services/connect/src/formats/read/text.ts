import {
  encodingOf,
  HEAD_BYTES,
  type Line,
  linesOf,
  type TextOptions,
  type TextProblem,
  UnreadableText
} from '@gregor/data/text'
import { bytesOf } from './byte-stream.ts'
import { CutFile, type FileReader, type FileRow, type InputFile, type Position, UnreadableFile } from './reader.ts'

export async function* linesFrom(file: InputFile, from: Position, options: TextOptions): AsyncGenerator<Line[]> {
  const head = from.byte === 0 ? undefined : await bytesOf(file.read(0, Math.min(HEAD_BYTES, file.size)))
  yield* linesOf(file.read(from.byte, file.size), options, from, head)
}

/** A carriage return does not count, because it may be the first half of CRLF. */
export async function endsWithLineFeed(file: InputFile, { encoding }: TextOptions): Promise<boolean> {
  const head = await bytesOf(file.read(0, Math.min(HEAD_BYTES, file.size)))
  const lineFeed = utf16LineFeeds[encodingOf(head, encoding) ?? ''] ?? '0a'
  const length = lineFeed.length / 2
  const tail = await bytesOf(file.read(Math.max(0, file.size - length), file.size))
  return file.size % length === 0 && tail.toString('hex') === lineFeed
}

export function withCutEnd(rows: readonly FileRow[]): FileRow[] {
  const last = rows.at(-1)!
  return [...rows.slice(0, -1), { ...last, next: { ...last.next, mayBeCut: 1 } }]
}

const utf16LineFeeds: Readonly<Record<string, string>> = { 'utf-16le': '0a00', 'utf-16be': '000a' }

export const textReader = (reader: FileReader): FileReader =>
  async function* (...reading) {
    try {
      yield* reader(...reading)
    } catch (error) {
      if (!(error instanceof UnreadableText)) throw error
      const Unreadable = error.problem.reason === 'open-quote' ? CutFile : UnreadableFile
      throw new Unreadable(explained(error.problem), { cause: error })
    }
  }

const fixedAdvice: Partial<Record<TextProblem['reason'], string>> = {
  json: 'read it with format=jsonl',
  encoding: 'check file.encoding',
  'long-quote': 'if the cell really is that long, raise line.max.bytes',
  separator: 'choose one with csv.separator',
  header: 'specify the line number of the header with csv.header.line',
  'no-header': 'specify the column names with csv.columns, or the line number of the header with csv.header.line',
  'single-column': 'choose one with csv.header.line, or name the separator with csv.separator',
  'row-width': 'check csv.header.line and csv.separator',
  'column-name': 'correct the header, or replace it with csv.columns and csv.header.line',
  'decimal-mark': 'set csv.decimal.mark=point or csv.decimal.mark=comma',
  'date-order': 'set csv.date.order=dmy if the day is first, or csv.date.order=mdy if the month is first'
}

export function explained(problem: TextProblem): string {
  const { reason, message } = problem
  if (reason === 'long-line') return `line ${problem.line} is longer than line.max.bytes (${problem.bytesMax})`
  if (reason === 'binary') return `${message}; read it with format=${problem.format}`
  if (reason === 'not-utf8')
    return `${message}; if "${problem.word}" is spelled correctly, set file.encoding=windows-1252, or else set it to the file's actual encoding`
  if (reason === 'two-headers')
    return `${message}; set csv.header.line=${problem.otherLine} if it is the header, or csv.header.line=${problem.line} if it is data`
  if (reason === 'not-data')
    return `${message}; remove that line, or set csv.header.line=${problem.headerLine} to treat all rows as data`
  return reason in fixedAdvice ? `${message}; ${fixedAdvice[reason]}` : message
}
