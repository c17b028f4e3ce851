import { isUtf8 } from 'node:buffer'
import { printable } from '@gregor/base/format'

const containers = [
  { hex: '504b0304', name: 'a workbook (.xlsx or .ods) or a ZIP file', isWorkbook: true },
  { hex: 'd0cf11e0', name: 'an Excel workbook (.xls)', isWorkbook: true },
  { hex: '1f8b08', name: 'compressed with gzip', isWorkbook: false }
]

/** Recognizes binary files that people mistake for text. The name continues the sentence "The file is …". */
export const containerOf = (start: Buffer): { readonly name: string; readonly isWorkbook: boolean } | undefined =>
  containers.find(({ hex }) => start.toString('hex', 0, 4).startsWith(hex))

/** Returns the encoding if the text looks like UTF-16 without a byte-order mark. */
export function unmarkedUtf16(start: Buffer): string | undefined {
  const hex = start.toString('hex', 0, 32)
  return /^(?:(?!00)..00){3}/.test(hex) ? 'utf-16le' : /^(?:00(?!00)..){3}/.test(hex) ? 'utf-16be' : undefined
}

/** Returns the first word that is not valid UTF-8, decoded as Windows-1252. */
export function wordInWindows1252(line: Buffer): string {
  const words = line.toString('latin1').match(/[a-z]{0,20}[\u0080-\u00ff][a-z\u0080-\u00ff]{0,20}/gi) ?? []
  const bytes = words.map((word) => Buffer.from(word, 'latin1')).find((word) => !isUtf8(word))
  // Without `stream`, some versions of Node decode Windows-1252 as ISO 8859-1.
  return printable(new TextDecoder('windows-1252').decode(bytes, { stream: true }))
}
