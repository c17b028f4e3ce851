import { isUtf8 } from 'node:buffer'
import { printable } from '@gregor/base/format'
import { malformed, type TextProblem, UnreadableText } from './problem.ts'

/** This many bytes are enough to recognize an encoding or a binary format. */
export const HEAD_BYTES = 6

const marks = { efbbbf: 'utf-8', fffe: 'utf-16le', feff: 'utf-16be' }
const binaryFormats = { '4f626a01': 'avro', '5041523115': 'parquet' } as const
const containers = {
  '504b0304': 'a workbook (.xlsx or .ods) or a ZIP file; save the sheet as "CSV UTF-8"',
  d0cf11e0: 'an Excel workbook (.xls); save the sheet as "CSV UTF-8"',
  '1f8b08': 'compressed with gzip; decompress it with gunzip'
}

const byPrefix = <Found>(head: Buffer, table: Readonly<Record<string, Found>>): Found | undefined =>
  Object.entries(table).find(([hex]) => head.toString('hex', 0, HEAD_BYTES).startsWith(hex))?.[1]

/** Recognizes binary files that people mistake for text. */
export function containerProblem(head: Buffer): string | undefined {
  const container = byPrefix(head, containers)
  return container && `the input is ${container}`
}

/** Returns the encoding if the text looks like UTF-16 without a byte order mark. */
export function unmarkedUtf16(head: Buffer): string | undefined {
  const hex = head.toString('hex', 0, HEAD_BYTES)
  return /^(?:(?!00)..00){3}/.test(hex) ? 'utf-16le' : /^(?:00(?!00)..){3}/.test(hex) ? 'utf-16be' : undefined
}

/** Returns undefined if neither the start of the input nor the user determines the encoding. */
export function encodingOf(head: Buffer, configured: string | undefined): string | undefined {
  const isUtf32 = /^(?:fffe0000|0000feff)/.test(head.toString('hex', 0, 4))
  const problem = isUtf32 ? 'the input is encoded in UTF-32; save it as UTF-8' : containerProblem(head)
  if (problem !== undefined) throw new UnreadableText(malformed(problem))
  const format = byPrefix(head, binaryFormats)
  if (format !== undefined) throw new UnreadableText({ reason: 'binary', format, message: 'the input is not text' })
  return byPrefix(head, marks) ?? unmarkedUtf16(head) ?? (configured && new TextDecoder(configured).encoding)
}

/** The decoder reads the first `length` bytes. It returns undefined if they are not valid in the encoding. */
export function lineDecoder(encoding: string | undefined): (line: Buffer, length: number) => string | undefined {
  const newDecoder = () => new TextDecoder(encoding ?? 'windows-1252', { fatal: true })
  let decoder = newDecoder()
  const decode = (line: Buffer, length: number): string | undefined => {
    try {
      // Without `stream`, some versions of Node decode Windows-1252 as ISO 8859-1.
      return decoder.decode(line.subarray(0, length), { stream: true }) + decoder.decode()
    } catch {
      decoder = newDecoder()
      return undefined
    }
  }
  if (encoding === undefined || encoding === 'utf-8')
    return (line, length) => {
      const text = line.toString('utf8', 0, length)
      if (!text.includes('\ufffd') || isUtf8(line)) return text
      return encoding === undefined && isPlainlyWindows1252(line) ? decode(line, length) : undefined
    }
  const isCodePage = /^(?:windows-125|iso-8859|macintosh)/.test(encoding)
  return (line, length) => (isCodePage && isPlainlyUtf8(line) ? line.toString('utf8', 0, length) : decode(line, length))
}

export const encodingProblem = (line: number, bytes: Buffer, encoding = 'utf-8'): TextProblem =>
  encoding === 'utf-8'
    ? { reason: 'not-utf8', word: wordInWindows1252(bytes), message: `line ${line} is not UTF-8` }
    : { reason: 'encoding', message: `line ${line} is not valid ${encoding}` }

/** Returns the first word that is not valid UTF-8, decoded as Windows-1252. */
export function wordInWindows1252(line: Buffer): string {
  const words = line.toString('latin1').match(/[a-z]{0,20}[\u0080-\u00ff][a-z\u0080-\u00ff]{0,20}/gi) ?? []
  const bytes = words.map((word) => Buffer.from(word, 'latin1')).find((word) => !isUtf8(word))
  return printable(new TextDecoder('windows-1252').decode(bytes, { stream: true }))
}

/**
 * These letters and symbols have the same encoding in the Western, Central European, Turkish and Baltic Windows code
 * pages.
 */
const commonLetters = /^(?=(?:[^a-z]*[a-z]){2})[A-Za-zÄÖÜÉÓäöüéóß]+$/i
const commonSigns = /^(?:[\u0080\u0096\u00a0§]+|°[CF]?)$/

/**
 * Whether a line can be read as Windows-1252 without guessing. Most other non-ASCII bytes are ambiguous: 0xE8 is è in
 * French but č in Czech. A word without ASCII letters could be Cyrillic, Greek or Chinese.
 */
const isPlainlyWindows1252 = (line: Buffer): boolean =>
  (line.toString('latin1').match(/[A-Za-z\u0080-\u00ff]+/g) ?? []).every(
    (word) => /^[A-Za-z]+$/.test(word) || commonLetters.test(word) || commonSigns.test(word)
  )

/**
 * Whether a line is in fact UTF-8, although a code page is configured. Text in a code page is valid UTF-8 only if each
 * accented letter is followed by a symbol, as in „Spaß“ or "CAFÉ’S". Such pairs decode to rare characters, so a line
 * with those characters is not treated as UTF-8.
 */
const isPlainlyUtf8 = (line: Buffer): boolean =>
  isUtf8(line) && !/[\u0240-\u02ff\u0700-\u07ff]|[A-Za-z][\u0370-\u06ff]/.test(line.toString())
