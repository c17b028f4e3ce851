/** A value in DER, the binary encoding that certificates use (X.690). */
export interface DerValue {
  readonly tag: number
  readonly content: Buffer
  /** The complete encoding: tag, length and content. */
  readonly whole: Buffer
}

/** Parses consecutive values, such as the content of a sequence. Throws a RangeError on invalid DER. */
export function derValues(bytes: Buffer): DerValue[] {
  const found: DerValue[] = []
  for (let at = 0; at < bytes.length; at += found.at(-1)!.whole.length) found.push(firstValue(bytes.subarray(at)))
  return found
}

const CONSTRUCTED = 0x20
const INDEFINITE_LENGTH = 0x80

/** Key stores may use BER, in which a value can end with two zero bytes instead of having a length. */
export function firstValue(bytes: Buffer): DerValue {
  const tag = bytes.readUInt8(0)
  if (bytes[1] === INDEFINITE_LENGTH) {
    let end = 2
    while (bytes.readUInt16BE(end) !== 0) end += firstValue(bytes.subarray(end)).whole.length
    return { tag, content: bytes.subarray(2, end), whole: bytes.subarray(0, end + 2) }
  }
  const { start, length } = lengthAt(bytes, 1)
  const end = start + length
  if (end > bytes.length) throw new RangeError('a value is longer than its container')
  return { tag, content: bytes.subarray(start, end), whole: bytes.subarray(0, end) }
}

/** The bytes of an octet string, which BER may split into pieces. */
export function octetsOf({ tag, content }: DerValue): Buffer {
  return (tag & CONSTRUCTED) === 0 ? content : Buffer.concat(derValues(content).map(octetsOf))
}

export const integerOf = ({ content }: DerValue): number => content.readUIntBE(0, content.length)

/** A length below 128 takes one byte. Otherwise the first byte gives the number of length bytes that follow. */
function lengthAt(bytes: Buffer, at: number): { readonly start: number; readonly length: number } {
  const first = bytes.readUInt8(at)
  if (first < 0x80) return { start: at + 1, length: first }
  const size = first - 0x80
  return { start: at + 1 + size, length: bytes.readUIntBE(at + 1, size) }
}

/** Formats an object identifier in dotted notation, such as 2.5.4.3. */
export function oidText(content: Buffer): string {
  const numbers: number[] = []
  let value = 0
  for (const byte of content) {
    value = value * 128 + (byte & 0x7f)
    if (byte >= 0x80) continue
    numbers.push(value)
    value = 0
  }
  const [first = 0, ...others] = numbers
  const root = Math.min(2, Math.floor(first / 40))
  return [root, first - root * 40, ...others].join('.')
}
