import { isUtf8 } from 'node:buffer'

const ESCAPE =
  /(\\(?:[0-7]{1,3}|[xX][\da-fA-F]{1,2}|u[dD][89abAB][\da-fA-F]{2}\\u[\da-fA-F]{4}|u[\da-fA-F]{4}|U00(?:0[\da-fA-F]|10)[\da-fA-F]{4}|.))/
const controls: Record<string, string> = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }
const escapes: Record<string, string> = { '\n': '\\n', '\r': '\\r', '\t': '\\t', '"': '\\"', '\\': '\\\\' }

export const unescapeBytes = (text: string): Buffer =>
  Buffer.concat(
    text.split(ESCAPE).map((part, index) => (index % 2 === 0 ? Buffer.from(part) : unescapeOne(part.slice(1))))
  )

function unescapeOne(escape: string): Buffer {
  if (/^[0-7]/.test(escape)) return Buffer.of(parseInt(escape, 8))
  if (escape.length === 1) return Buffer.from(controls[escape] ?? escape)
  // A surrogate pair consists of two escapes.
  const codes = escape.split('\\').map((part) => parseInt(part.slice(1), 16))
  return /^x/i.test(escape) ? Buffer.from(codes) : Buffer.from(String.fromCodePoint(...codes))
}

export function escapeBytes(bytes: Buffer): string {
  const escape = (character: string) =>
    escapes[character] ?? `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`
  return isUtf8(bytes)
    ? bytes.toString().replaceAll(/["\\]|[^ -~\u0080-\uffff]/g, escape)
    : bytes.toString('latin1').replaceAll(/["\\]|[^ -~]/g, escape)
}

export const quote = (text: string | Buffer): string => `"${escapeBytes(Buffer.from(text))}"`

/** Accepts decimal, hexadecimal and octal integers. */
export function parseInteger(word: string): bigint | undefined {
  const [, sign, digits] = /^([+-]?)(0x[\da-f]{1,16}|0[0-7]{0,22}|[1-9]\d{0,19})$/i.exec(word) ?? []
  if (digits === undefined) return undefined
  const value = BigInt(digits.replace(/^0(?=\d)/, '0o'))
  return sign === '-' ? -value : value
}

/** Also accepts integers, `inf`, `nan` and the text format's suffix `f`. */
export function parseFloating(word: string): number | undefined {
  const [, sign, digits] = /^([+-]?)(.*)$/.exec(word)!
  if (/^nan$/i.test(digits!)) return NaN
  const value = /^inf(?:inity)?$/i.test(digits!)
    ? Infinity
    : Number(parseInteger(digits!) ?? digits!.replace(/f$/i, ''))
  return Number.isNaN(value) ? undefined : sign === '-' ? -value : value
}
