import { inUtf8, splitLines } from '@gregor/client'
import { containerProblem, unmarkedUtf16, wordInWindows1252 } from '@gregor/data/text'
import { CommandError } from '../../errors.ts'

export interface InputForm {
  readonly lines: 'text' | 'json' | 'csv'
  /** The encoding of input that has no byte-order mark. By default, the bytes are not converted. */
  readonly encoding?: string
}

interface Reading extends InputForm {
  readonly bytesMax: number
  readonly remark: (line: string) => void
}

const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d
/** If this many bytes of input contain no line feed, carriage returns may be the line terminators. */
const FIRST_LINE_BYTES_MAX = 1 << 20

/** Splits the input into lines, regardless of which platform's line endings it uses. */
export function inputLines(input: AsyncIterable<Buffer>, reading: Reading): AsyncGenerator<readonly Buffer[]> {
  const text = inUtf8(input, reading.encoding)
  return splitLines(withLineFeeds(text, reading), reading.bytesMax)
}

/**
 * A carriage return may be data, so it ends a line only in text that has no line feeds. Waiting for the first line feed
 * delays nothing, because no line is complete before it.
 */
async function* withLineFeeds(input: AsyncIterable<Buffer>, reading: Reading): AsyncGenerator<Buffer> {
  let head: Buffer[] | undefined = []
  let headBytes = 0
  let convert = (chunk: Buffer): Buffer => chunk
  const begin = (start: Buffer): Buffer => {
    checkFormat(start, reading)
    const hasOnlyReturns = !start.includes(LINE_FEED) && start.subarray(0, -1).includes(CARRIAGE_RETURN)
    // oxlint-disable-next-line no-control-regex
    const isMacText = hasOnlyReturns && !/[\0-\b\u000e-\u001a]/.test(start.toString('latin1'))
    if (isMacText && reading.lines === 'text')
      reading.remark(
        'the input has no line feeds, so each carriage return ends a line; to keep carriage returns in a record, end the record with a line feed'
      )
    if (isMacText) convert = returnReplacer()
    return convert(start)
  }
  for await (const chunk of input) {
    if (head === undefined) yield convert(chunk)
    else {
      head.push(chunk)
      headBytes += chunk.length
      if (!chunk.includes(LINE_FEED) && headBytes <= Math.min(reading.bytesMax, FIRST_LINE_BYTES_MAX)) continue
      yield begin(Buffer.concat(head))
      head = undefined
    }
  }
  if (head !== undefined) yield begin(Buffer.concat(head))
}

function returnReplacer(): (chunk: Buffer) => Buffer {
  let endedWithReturn = false
  return (chunk) => {
    if (chunk.length === 0) return chunk
    const rest = endedWithReturn && chunk[0] === LINE_FEED ? chunk.subarray(1) : chunk
    endedWithReturn = chunk.at(-1) === CARRIAGE_RETURN
    return rest.includes(CARRIAGE_RETURN)
      ? Buffer.from(rest.toString('latin1').replaceAll(/\r\n?/g, '\n'), 'latin1')
      : rest
  }
}

/** Plain text input may contain any bytes, so an unexpected format causes a warning rather than an error. */
function checkFormat(start: Buffer, { lines, remark }: Reading): void {
  const utf16 = unmarkedUtf16(start)
  const problem =
    utf16 === undefined
      ? containerProblem(start)
      : `the input looks like UTF-16 without a byte-order mark; if it is, add --encoding ${utf16}`
  if (problem === undefined) return
  if (lines !== 'text') throw new CommandError(problem)
  remark(problem)
}

/**
 * Shows how the line looks when decoded as Windows-1252, so that the user can see whether that is the right encoding.
 */
export function encodingAdvice(sample: Buffer | string): string {
  const word = typeof sample === 'string' ? sample : wordInWindows1252(sample)
  return `if "${word}" looks correct, add --encoding windows-1252; otherwise specify the actual encoding`
}
