import { isUtf8 } from 'node:buffer'
import { crc32 } from 'node:zlib'
import { wordInWindows1252 } from '@gregor/client'
import { bytesOf, ByteStream } from './byte-stream.ts'
import { encodingOf, isPlainlyUtf8, isPlainlyWindows1252 } from './encodings.ts'
import { GROUP_ROWS, type InputFile, type Position } from './reader.ts'

export interface TextOptions {
  /**
   * The encoding of files that have no byte order mark, as `TextDecoder` names it. If undefined, the encoding is
   * detected automatically.
   */
  readonly encoding: string | undefined
  readonly lineBytesMax: number
}

export interface Line {
  readonly line: number
  readonly text: string
  /** The line as it is in the file, with its line break. A line that is too long is cut off. */
  readonly bytes: Buffer
  readonly problem: string | undefined
  readonly next: Position
}

const HEAD_BYTES = 32
const CUT_LINE_BYTES = 1000

/** Yields groups of lines, which end with LF, CRLF or CR. */
export async function* linesOf(file: InputFile, from: Position, options: TextOptions): AsyncGenerator<Line[]> {
  const stream = new ByteStream(file.read(from.byte, file.size), from.byte)
  try {
    const head = from.byte === 0 ? await stream.peek(HEAD_BYTES) : await headOf(file)
    const splitter = new LineSplitter(encodingOf(head, options.encoding), options.lineBytesMax, from)
    while (stream.position < file.size) {
      const chunk = await stream.take(Math.max(1, (await stream.peek(1)).length))
      yield* splitter.add(chunk, stream.position >= file.size)
    }
  } finally {
    await stream.close()
  }
}

const headOf = (file: InputFile): Promise<Buffer> => bytesOf(file.read(0, Math.min(HEAD_BYTES, file.size)))

/**
 * Splits the input into lines before decoding it, so that every line has an exact position and a bad byte affects only
 * its own line.
 */
class LineSplitter {
  readonly #encoding: string
  readonly #isDetected: boolean
  readonly #isCodePage: boolean
  readonly #decoder: InstanceType<typeof TextDecoder>
  readonly #unitBytes: number
  readonly #bytesMax: number
  #rest: Buffer = Buffer.alloc(0)
  /** The start of a line that is too long. The rest of that line is discarded as it arrives. */
  #cut: Buffer | undefined
  #byte: number
  #line: number
  #checksum: number

  constructor(encoding: string | undefined, bytesMax: number, { byte, line, checksum = 0 }: Position) {
    this.#encoding = encoding ?? 'utf-8'
    this.#isDetected = encoding === undefined
    this.#isCodePage = /^(?:windows-125|iso-8859|macintosh)/.test(this.#encoding)
    this.#decoder = new TextDecoder(encoding ?? 'windows-1252')
    this.#unitBytes = this.#encoding.startsWith('utf-16') ? 2 : 1
    this.#bytesMax = bytesMax
    this.#byte = byte
    this.#line = line
    this.#checksum = checksum
  }

  *add(chunk: Buffer, isLast: boolean): Generator<Line[]> {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk])
    const units = this.#unitsOf(bytes)
    let lines: Line[] = []
    let start = 0
    // A carriage return at the end of a chunk may be the first half of CRLF.
    for (const { 0: lineBreak, index } of units.matchAll(isLast ? /\r\n?|\n/g : /\r\n|\r(?!$)|\n/g)) {
      const end = (index + lineBreak.length) * this.#unitBytes
      lines.push(this.#lineOf(bytes.subarray(start, end), index * this.#unitBytes - start))
      start = end
      if (lines.length < GROUP_ROWS) continue
      yield lines
      lines = []
    }
    this.#rest = bytes.subarray(start)
    if (isLast && this.#rest.length > 0) lines.push(this.#lineOf(this.#rest, this.#rest.length))
    else if (this.#rest.length > this.#bytesMax + 4) {
      this.#cut ??= Buffer.from(this.#rest.subarray(0, CUT_LINE_BYTES))
      const discarded = this.#rest.length - this.#unitBytes - (this.#rest.length % this.#unitBytes)
      this.#advance(this.#rest.subarray(0, discarded))
      this.#rest = this.#rest.subarray(discarded)
    }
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

  #lineOf(bytes: Buffer, length: number): Line {
    this.#advance(bytes)
    const line = ++this.#line
    const next = { byte: this.#byte, line, checksum: this.#checksum }
    const cut = this.#cut ?? (length > this.#bytesMax ? bytes.subarray(0, CUT_LINE_BYTES) : undefined)
    this.#cut = undefined
    if (cut !== undefined)
      return {
        line,
        text: '',
        bytes: cut,
        problem: `line ${line} is longer than line.max.bytes (${this.#bytesMax})`,
        next
      }
    const decoded = this.#decode(bytes, length)
    // Concatenated files have a byte order mark at the start of each file, and DOS programs end a file with Ctrl-Z.
    const isEnd = length === bytes.length && decoded.endsWith('\u001a')
    const text = decoded.slice(decoded.startsWith('\ufeff') ? 1 : 0, isEnd ? -1 : undefined)
    return {
      line,
      text,
      bytes,
      problem: text.includes('\ufffd') ? this.#encodingProblem(line, bytes) : undefined,
      next
    }
  }

  #decode(bytes: Buffer, length: number): string {
    if (this.#encoding === 'utf-8') {
      const text = bytes.toString('utf8', 0, length)
      if (!this.#isDetected || !text.includes('\ufffd') || !isPlainlyWindows1252(bytes)) return text
    }
    if (this.#isCodePage && isPlainlyUtf8(bytes)) return bytes.toString('utf8', 0, length)
    // Without `stream`, some versions of Node decode Windows-1252 as ISO 8859-1.
    return this.#decoder.decode(bytes.subarray(0, length), { stream: true }) + this.#decoder.decode()
  }

  #encodingProblem(line: number, bytes: Buffer): string | undefined {
    if (this.#encoding !== 'utf-8') return `line ${line} is not valid ${this.#encoding}; check file.encoding`
    if (isUtf8(bytes)) return undefined
    return `line ${line} is not UTF-8; if "${wordInWindows1252(bytes)}" is spelled correctly, set file.encoding=windows-1252, or else set it to the file's actual encoding`
  }
}
