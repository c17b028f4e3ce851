import { HEAD_BYTES, type Line, linesOf, type TextOptions, type TextProblem, UnreadableText } from '@gregor/data/text'
import { bytesOf } from './byte-stream.ts'
import { type FileReader, type InputFile, type Position, UnreadableFile } from './reader.ts'

export async function* linesFrom(file: InputFile, from: Position, options: TextOptions): AsyncGenerator<Line[]> {
  const head = from.byte === 0 ? undefined : await bytesOf(file.read(0, Math.min(HEAD_BYTES, file.size)))
  yield* linesOf(file.read(from.byte, file.size), options, from, head)
}

export const textReader = (reader: FileReader): FileReader =>
  async function* (...reading) {
    try {
      yield* reader(...reading)
    } catch (error) {
      throw error instanceof UnreadableText ? new UnreadableFile(explained(error.problem), { cause: error }) : error
    }
  }

export function explained(problem: TextProblem): string {
  if (problem.reason === 'long-line') return `line ${problem.line} is longer than line.max.bytes (${problem.bytesMax})`
  const advice = adviceFor(problem)
  return advice === undefined ? problem.message : `${problem.message}; ${advice}`
}

function adviceFor(problem: TextProblem): string | undefined {
  switch (problem.reason) {
    case 'binary':
      return `read it with format=${problem.format}`
    case 'json':
      return 'read it with format=jsonl'
    case 'not-utf8':
      return `if "${problem.word}" is spelled correctly, set file.encoding=windows-1252, or else set it to the file's actual encoding`
    case 'encoding':
      return 'check file.encoding'
    case 'long-quote':
      return 'if the cell really is that long, raise line.max.bytes'
    case 'separator':
      return 'choose one with csv.separator'
    case 'header':
      return 'specify the line number of the header with csv.header.line'
    case 'no-header':
      return 'specify the column names with csv.columns, or the line number of the header with csv.header.line'
    case 'two-headers':
      return `set csv.header.line=${problem.otherLine} if it is the header, or csv.header.line=${problem.line} if it is data`
    case 'single-column':
      return 'choose one with csv.header.line, or name the separator with csv.separator'
    case 'row-width':
      return 'check csv.header.line and csv.separator'
    case 'column-name':
      return 'correct the header, or replace it with csv.columns and csv.header.line'
    case 'not-data':
      return `remove that line, or set csv.header.line=${problem.headerLine} to treat all rows as data`
    case 'decimal-mark':
      return 'set csv.decimal.mark=point or csv.decimal.mark=comma'
    case 'date-order':
      return 'set csv.date.order=dmy if the day is first, or csv.date.order=mdy if the month is first'
    default:
      return undefined
  }
}
