import { TextDecoder } from 'node:util'
import { KafkaError } from '../errors.ts'

const LINE_FEED = 0x0a
const CARRIAGE_RETURN = 0x0d

/** Like `splitLines`, for text that may start with a byte-order mark. */
export const linesOf = (
  stream: AsyncIterable<Buffer | string>,
  bytesMax = Infinity
): AsyncGenerator<readonly Buffer[]> => splitLines(inUtf8(stream), bytesMax)

/**
 * Yields one array of lines per chunk, with the line breaks removed. The last line does not need a line break. Throws a
 * LongLineError as soon as a line exceeds `bytesMax`.
 */
export async function* splitLines(stream: AsyncIterable<Buffer>, bytesMax: number): AsyncGenerator<readonly Buffer[]> {
  let partial: Buffer[] = []
  let partialBytes = 0
  let number = 0
  for await (const chunk of stream) {
    const lines: Buffer[] = []
    let at = 0
    for (let end; (end = chunk.indexOf(LINE_FEED, at)) >= 0; at = end + 1) {
      const rest = chunk.subarray(at, end)
      const line = withoutReturn(partial.length === 0 ? rest : Buffer.concat([...partial, rest]))
      number++
      if (line.length > bytesMax) throw new LongLineError(number, bytesMax)
      lines.push(line)
      partial = []
      partialBytes = 0
    }
    if (at < chunk.length) {
      partial.push(chunk.subarray(at))
      partialBytes += chunk.length - at
    }
    // Allow one extra byte, which may be the CR of a CRLF.
    if (partialBytes > bytesMax + 1) throw new LongLineError(number + 1, bytesMax)
    if (lines.length > 0) yield lines
  }
  if (partialBytes > 0) yield [withoutReturn(Buffer.concat(partial))]
}

const withoutReturn = (line: Buffer): Buffer =>
  line[line.length - 1] === CARRIAGE_RETURN ? line.subarray(0, -1) : line

/** Byte-order marks, longest first, because the UTF-32LE mark starts with the UTF-16LE mark. */
const marks = [
  { bytes: Buffer.from([0xff, 0xfe, 0, 0]), encoding: 'utf-32' },
  { bytes: Buffer.from([0, 0, 0xfe, 0xff]), encoding: 'utf-32' },
  { bytes: Buffer.from([0xef, 0xbb, 0xbf]), encoding: 'utf-8' },
  { bytes: Buffer.from([0xff, 0xfe]), encoding: 'utf-16le' },
  { bytes: Buffer.from([0xfe, 0xff]), encoding: 'utf-16be' }
] as const
const MARK_BYTES_MAX = 4

/**
 * Strips the byte-order mark, and converts UTF-16 (as written by PowerShell's `>`) to UTF-8. Input without a mark is
 * converted from `encoding`. If no encoding is given, such input is not changed.
 */
export async function* inUtf8(stream: AsyncIterable<Buffer | string>, encoding?: string): AsyncGenerator<Buffer> {
  let head: Buffer | undefined = Buffer.alloc(0)
  let decoder: TextDecoder | undefined
  for await (const piece of stream) {
    let chunk = typeof piece === 'string' ? Buffer.from(piece) : piece
    if (head !== undefined) {
      chunk = Buffer.concat([head, chunk])
      head = isMarkPrefix(chunk) ? chunk : undefined
      if (head !== undefined) continue
      ;({ decoder, chunk } = begin(chunk, encoding))
    }
    yield decoder === undefined ? chunk : decoded(decoder, chunk)
  }
  if (head !== undefined) {
    const { decoder: own, chunk } = begin(head, encoding)
    yield own === undefined ? chunk : decoded(own, chunk)
    decoder = own
  }
  if (decoder !== undefined) yield decoded(decoder)
}

const isMarkPrefix = (head: Buffer): boolean =>
  head.length < MARK_BYTES_MAX && marks.some(({ bytes }) => bytes.subarray(0, head.length).equals(head))

function begin(
  head: Buffer,
  encoding: string | undefined
): { readonly decoder: TextDecoder | undefined; readonly chunk: Buffer } {
  const mark = marks.find(({ bytes }) => head.subarray(0, bytes.length).equals(bytes))
  if (mark === undefined)
    return { decoder: encoding === undefined ? undefined : new TextDecoder(encoding, { fatal: true }), chunk: head }
  if (mark.encoding === 'utf-32')
    throw new KafkaError('the input is UTF-32, which is not supported: convert it with `iconv -f UTF-32 -t UTF-8`')
  const chunk = head.subarray(mark.bytes.length)
  return { decoder: mark.encoding === 'utf-8' ? undefined : new TextDecoder(mark.encoding, { fatal: true }), chunk }
}

/** Omit `chunk` to signal the end of the input. The function then throws if the last character is incomplete. */
function decoded(decoder: TextDecoder, chunk?: Buffer): Buffer {
  try {
    return Buffer.from(chunk === undefined ? decoder.decode() : decoder.decode(chunk, { stream: true }))
  } catch (cause) {
    throw new KafkaError(
      decoder.encoding.startsWith('utf-16')
        ? `the input has a ${decoder.encoding.toUpperCase()} byte-order mark, but is not valid in that encoding`
        : `the input is not valid ${decoder.encoding}`,
      { cause }
    )
  }
}

export class LongLineError extends KafkaError {
  /** `line` is 1-based. */
  constructor(line: number, bytesMax: number) {
    super(`line ${line} has more than ${bytesMax} bytes`)
  }
}
