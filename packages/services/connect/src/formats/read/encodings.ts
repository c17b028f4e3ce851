import { isUtf8 } from 'node:buffer'
import { containerOf, unmarkedUtf16 } from '@gregor/client'
import { UnreadableFile } from './reader.ts'

const marks = { efbbbf: 'utf-8', fffe: 'utf-16le', feff: 'utf-16be' }

/** Returns undefined if neither the start of the file nor the config determines the encoding. */
export function encodingOf(head: Buffer, configured: string | undefined): string | undefined {
  const hex = head.toString('hex', 0, 8)
  if (/^(?:fffe0000|0000feff)/.test(hex)) throw new UnreadableFile('it is encoded in UTF-32; save it as UTF-8')
  const marked = Object.entries(marks).find(([mark]) => hex.startsWith(mark))
  if (marked !== undefined) return marked[1]
  const container = containerOf(head)
  if (container !== undefined)
    throw new UnreadableFile(
      `it is ${container.name}; ${container.isWorkbook ? 'save the sheet as "CSV UTF-8"' : 'decompress it'}`
    )
  const binary = hex.startsWith('4f626a01') ? 'avro' : hex.startsWith('5041523115') ? 'parquet' : undefined
  if (binary !== undefined) throw new UnreadableFile(`it is not text; read it with format=${binary}`)
  return unmarkedUtf16(head) ?? (configured && new TextDecoder(configured).encoding)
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
export const isPlainlyWindows1252 = (line: Buffer): boolean =>
  (line.toString('latin1').match(/[A-Za-z\u0080-\u00ff]+/g) ?? []).every(
    (word) => /^[A-Za-z]+$/.test(word) || commonLetters.test(word) || commonSigns.test(word)
  )

/**
 * Whether a line is in fact UTF-8, although a code page is configured. Text in a code page is valid UTF-8 only if each
 * accented letter is followed by a symbol, as in „Spaß“ or "CAFÉ’S". Such pairs decode to rare characters, so a line
 * with those characters is not treated as UTF-8.
 */
export const isPlainlyUtf8 = (line: Buffer): boolean =>
  isUtf8(line) && !/[\u0240-\u02ff\u0700-\u07ff]|[A-Za-z][\u0370-\u06ff]/.test(line.toString())
