import { isAscii } from 'node:buffer'
import { crc32 } from 'node:zlib'
import { encodingOf, encodingProblem, HEAD_BYTES, lineDecoder } from './encodings.ts'
import type { TextProblem } from './problem.ts'

export interface TextOptions {
  /** The encoding of input that has no byte order mark, as `TextDecoder` names it. */
  readonly encoding?: string | undefined
  readonly lineBytesMax: number
}

/** The numbers of bytes and lines that have been read, and the CRC-32 of those bytes. */
export interface TextPosition {
  readonly byte: number
  readonly line: number
  readonly checksum?: number
}

export interface Line {
  readonly line: number
  readonly text: string
  /** The line as it is in the input, with its line break. A line that is too long is cut off. */
  readonly bytes: Buffer
  /** Only the last line of the input can lack a line break. */
  readonly hasBreak: boolean
  readonly problem: TextProblem | undefined
  readonly next: TextPosition
}

const CUT_LINE_BYTES = 1000
const GROUP_LINES = 2000

/**
 * Yields groups of lines, which end with LF, CRLF or CR. If the chunks start in the middle of the input, `head` must
 * hold its first HEAD_BYTES bytes.
 */
export async function* linesOf(
  chunks: AsyncIterable<Buffer>,
  options: TextOptions,
  from: TextPosition = { byte: 0, line: 0 },
  head?: Buffer
): AsyncGenerator<Line[]> {
  let splitter = head && new LineSplitter(head, options, from)
  let start = Buffer.alloc(0)
  for await (const chunk of chunks) {
    if (splitter !== undefined) yield* splitter.add(chunk, false)
    else if ((start = Buffer.concat([start, chunk])).length >= HEAD_BYTES)
      yield* (splitter = new LineSplitter(start, options, from)).add(start, false)
  }
  yield* splitter?.add(Buffer.alloc(0), true) ?? new LineSplitter(start, options, from).add(start, true)
}

/**
 * Splits the input into lines before decoding it, so that every line has an exact position and a bad byte affects only
 * its own line.
 */
class LineSplitter {
  readonly #encoding: string | undefined
  readonly #decode: (line: Buffer, length: number) => string | undefined
  readonly #unitBytes: number
  readonly #bytesMax: number
  #rest: Buffer[] = []
  #restBytes = 0
  /** The start of a line that is too long. The rest of that line is discarded as it arrives. */
  #cut: Buffer | undefined
  #byte: number
  #line: number
  #checksum: number

  constructor(head: Buffer, options: TextOptions, { byte, line, checksum = 0 }: TextPosition) {
    this.#encoding = encodingOf(head, options.encoding)
    this.#decode = lineDecoder(this.#encoding)
    this.#unitBytes = this.#encoding?.startsWith('utf-16') ? 2 : 1
    this.#bytesMax = options.lineBytesMax
    this.#byte = byte
    this.#line = line
    this.#checksum = checksum
  }

  *add(chunk: Buffer, isLast: boolean): Generator<Line[]> {
    this.#rest.push(chunk)
    this.#restBytes += chunk.length
    // Copy a long line once, not for each of its chunks.
    if (!isLast && this.#restBytes <= this.#bytesMax && !chunk.includes('\n') && !chunk.includes('\r')) return
    const bytes = Buffer.concat(this.#rest)
    const units = this.#unitsOf(bytes)
    const isDecoded = (this.#encoding ?? 'utf-8') === 'utf-8' && isAscii(bytes)
    let lines: Line[] = []
    let start = 0
    // A carriage return at the end of a chunk may be the first half of CRLF.
    for (const { 0: lineBreak, index } of units.matchAll(isLast ? /\r\n?|\n/g : /\r\n|\r(?!$)|\n/g)) {
      const end = (index + lineBreak.length) * this.#unitBytes
      const text = isDecoded ? units.slice(start, index) : undefined
      lines.push(this.#lineOf(bytes.subarray(start, end), index * this.#unitBytes - start, text))
      start = end
      if (lines.length < GROUP_LINES) continue
      yield lines
      lines = []
    }
    let rest = bytes.subarray(start)
    if (isLast && rest.length > 0) lines.push(this.#lineOf(rest, rest.length))
    else if (rest.length > this.#bytesMax + 4) {
      this.#cut ??= Buffer.from(rest.subarray(0, CUT_LINE_BYTES))
      const discarded = rest.length - this.#unitBytes - (rest.length % this.#unitBytes)
      this.#advance(rest.subarray(0, discarded))
      rest = rest.subarray(discarded)
    }
    this.#rest = [rest]
    this.#restBytes = rest.length
    if (lines.length > 0) yield lines
  }

  /** Returns a string with one character for each code unit. */
  #unitsOf(bytes: Buffer): string {
    if (this.#unitBytes === 1) return bytes.toString('latin1')
    const whole = bytes.subarray(0, bytes.length & ~1)
    return (this.#encoding === 'utf-16be' ? Buffer.from(whole).swap16() : whole).toString('utf16le')
  }

  #advance(bytes: Buffer): void {
    this.#byte += bytes.length
    this.#checksum = crc32(bytes, this.#checksum)
  }

  /** `length` excludes the line break. */
  #lineOf(bytes: Buffer, length: number, decoded?: string): Line {
    this.#advance(bytes)
    const line = ++this.#line
    const next = { byte: this.#byte, line, checksum: this.#checksum }
    const hasBreak = length < bytes.length
    const bytesMax = this.#bytesMax
    const cut = this.#cut ?? (length > bytesMax ? bytes.subarray(0, CUT_LINE_BYTES) : undefined)
    this.#cut = undefined
    if (cut !== undefined) {
      const message = `line ${line} has more than ${bytesMax} bytes`
      return { line, text: '', bytes: cut, hasBreak, problem: { reason: 'long-line', line, bytesMax, message }, next }
    }
    decoded ??= this.#decode(bytes, length)
    const problem = decoded === undefined ? encodingProblem(line, bytes, this.#encoding) : undefined
    // The quotes and separators of a line with a bad byte still matter to the lines around it.
    decoded ??= this.#unitsOf(bytes.subarray(0, length))
    // Concatenated files have a byte order mark at the start of each file, and DOS programs end a file with Ctrl-Z.
    const text = decoded.slice(
      decoded.startsWith('\ufeff') ? 1 : 0,
      !hasBreak && decoded.endsWith('\u001a') ? -1 : undefined
    )
    return { line, text, bytes, hasBreak, problem, next }
  }
}
