import { isUtf8 } from 'node:buffer'

/** Character codes. */
export const QUOTE = 0x22
export const BACKSLASH = 0x5c
export const OPEN_ARRAY = 0x5b
export const CLOSE_ARRAY = 0x5d
export const OPEN_OBJECT = 0x7b
export const CLOSE_OBJECT = 0x7d
const COMMA = 0x2c
const COLON = 0x3a
const MINUS = 0x2d
const ZERO = 0x30

const DEPTH_MAX = 500
/** A double represents every integer with this many digits exactly. */
export const EXACT_DIGITS_MAX = 15
const POWERS_OF_TEN = Float64Array.from({ length: EXACT_DIGITS_MAX + 1 }, (_, power) => Number(`1e${power}`))

/** Thrown for invalid JSON. It is created only once, because a topic may have millions of invalid records. */
export const invalidJson = new Error('invalid JSON')

/**
 * Reads JSON directly from a record's bytes. DuckDB's own JSON functions are not used, because they round 1.5 to an
 * integer and turn other values of the wrong type into NULL without reporting it.
 */
export class JsonCursor {
  bytes: Buffer = Buffer.alloc(0)
  at = 0
  end = 0
  /** Describes the first value that had the wrong type. */
  problem: string | undefined
  /** Whether the last string contains an escape sequence. */
  hasEscapes = false
  /** Whether a value may need a wider column than the inferred one. */
  isMisfit = false
  /** The digits of the last number, which are infinite if it has an exponent, and those of them after the point. */
  digits = 0
  places = 0

  reset(bytes: Buffer, start: number, end: number): void {
    this.bytes = bytes
    this.at = start
    this.end = end
    this.problem = undefined
    this.isMisfit = false
  }

  /** Skips white space and returns the next byte, or -1 at the end. */
  peek(): number {
    for (const { bytes, end } = this; this.at < end; this.at++) {
      const byte = bytes[this.at]!
      if (byte > 0x20) return byte
      if (byte !== 0x20 && byte !== 0x0a && byte !== 0x0d && byte !== 0x09) throw invalidJson
    }
    return -1
  }

  /** Steps into an array or object. Returns false if it is empty. */
  enter(close: number): boolean {
    this.at++
    if (this.peek() !== close) return true
    this.at++
    return false
  }

  /** Steps over a comma, or returns false after stepping over the closing bracket. */
  hasNext(close: number): boolean {
    const byte = this.peek()
    this.at++
    if (byte !== COMMA && byte !== close) throw invalidJson
    return byte === COMMA
  }

  colon(): void {
    if (this.peek() !== COLON) throw invalidJson
    this.at++
  }

  /** Skips over the next bytes if they match `expected`. */
  accept(expected: Uint8Array): boolean {
    const { bytes, at } = this
    const { length } = expected
    if (at + length > this.end) return false
    for (let index = 0; index < length; index++) if (bytes[at + index] !== expected[index]) return false
    this.at = at + length
    return true
  }

  /** Steps over a string, and returns the position after its opening quote. */
  skipString(): number {
    if (this.peek() !== QUOTE) throw invalidJson
    const { bytes, end } = this
    const start = this.at + 1
    let allBits = 0
    let at = start
    this.hasEscapes = false
    for (; ; at++) {
      if (at >= end) throw invalidJson
      const byte = bytes[at]!
      allBits |= byte
      if (byte > QUOTE && byte !== BACKSLASH) continue
      if (byte === QUOTE) break
      if (byte < 0x20) throw invalidJson
      if (byte === BACKSLASH) at = this.#skipEscape(at)
    }
    if (allBits >= 0x80 && !isUtf8(bytes.subarray(start, at))) throw invalidJson
    this.at = at + 1
    return start
  }

  /** Returns the text of the string that `skipString` has just stepped over. */
  textFrom(start: number): string {
    if (!this.hasEscapes) return this.bytes.toString('utf8', start, this.at - 1)
    return JSON.parse(this.bytes.toString('utf8', start - 1, this.at)) as string
  }

  text(): string {
    return this.textFrom(this.skipString())
  }

  /** Call `peek` first. */
  number(): number {
    const { bytes, end, at: start } = this
    const first = bytes[start] === MINUS ? start + 1 : start
    let at = first
    let value = 0
    for (; at < end && isDigit(bytes[at]!); at++) value = value * 10 + (bytes[at]! - ZERO)
    const whole = at - first
    if (whole === 0 || (whole > 1 && bytes[first] === ZERO)) throw invalidJson
    let fraction = 0
    if (at < end && bytes[at] === 0x2e) {
      for (at++; at < end && isDigit(bytes[at]!); at++, fraction++) value = value * 10 + (bytes[at]! - ZERO)
      if (fraction === 0) throw invalidJson
    }
    const hasExponent = at < end && (bytes[at]! | 0x20) === 0x65
    this.at = hasExponent ? this.#skipExponent(at + 1) : at
    this.digits = hasExponent ? Infinity : whole + fraction
    this.places = fraction
    if (this.digits > EXACT_DIGITS_MAX) return Number(bytes.toString('latin1', start, this.at))
    // Both operands are exact, so the quotient is correctly rounded.
    return (first > start ? -value : value) / POWERS_OF_TEN[fraction]!
  }

  /** Steps over the next value if it is null. */
  acceptNull(): boolean {
    return this.peek() === 0x6e && this.accept(literals.null)
  }

  skipValue(depth = 0): void {
    const first = this.peek()
    if (first === QUOTE) this.skipString()
    else if (startsNumber(first)) this.number()
    else if (first === OPEN_OBJECT || first === OPEN_ARRAY) this.#skipItems(first + 2, depth)
    else if (!this.accept(literals.null) && !this.accept(literals.true) && !this.accept(literals.false))
      throw invalidJson
  }

  #skipItems(close: number, depth: number): void {
    if (depth > DEPTH_MAX) throw invalidJson
    for (let hasItem = this.enter(close); hasItem; hasItem = this.hasNext(close)) {
      if (close === CLOSE_OBJECT) {
        this.skipString()
        this.colon()
      }
      this.skipValue(depth + 1)
    }
  }

  #skipExponent(start: number): number {
    const { bytes, end } = this
    const first = bytes[start] === MINUS || bytes[start] === 0x2b ? start + 1 : start
    let at = first
    while (at < end && isDigit(bytes[at]!)) at++
    if (at === first) throw invalidJson
    return at
  }

  /** Returns the position of the escaped character. */
  #skipEscape(backslash: number): number {
    const { bytes } = this
    const at = backslash + 1
    this.hasEscapes = true
    const isValid =
      bytes[at] === 0x75 ? /^[\da-f]{4}$/i.test(bytes.toString('latin1', at + 1, at + 5)) : escapes.includes(bytes[at]!)
    if (!isValid) throw invalidJson
    return at
  }
}

export const literals = { null: Buffer.from('null'), true: Buffer.from('true'), false: Buffer.from('false') }
const escapes = [...Buffer.from('"\\/bfnrt')]

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= 0x39

export const startsNumber = (byte: number): boolean => byte === MINUS || isDigit(byte)
