import { parseDecimal, scaledInteger } from '@gregor/data'
import { type ColumnPlace, ColumnReader } from './column-reader.ts'
import { type JsonCursor, literals, QUOTE, startsNumber } from './json-cursor.ts'
import { countOf, infinityOf, parseDate, parseTimeOfDay, parseTimestamp } from './times.ts'
import { StringVector, Vector } from './vector.ts'

const DIGITS_MAX = 39
const BASE64 = /^[\w+/-]*={0,2}$/

export function scalarReader(place: ColumnPlace): ColumnReader {
  const [, precision, scale] = /^DECIMAL\((\d+), ?(\d+)\)$/.exec(place.type) ?? []
  if (precision !== undefined) return decimalReader(place, Number(precision), Number(scale))
  const signed = (bits: bigint) => ({ min: -(1n << (bits - 1n)), max: (1n << (bits - 1n)) - 1n, scale: 0 })
  switch (place.type) {
    case 'BOOLEAN':
      return new BooleanReader(place, new Vector(1))
    case 'INTEGER':
      return new ExactReader(place, new Vector(4), signed(32n))
    case 'BIGINT':
      return new ExactReader(place, new Vector(8), signed(64n))
    case 'UBIGINT':
      return new ExactReader(place, new Vector(8), { min: 0n, max: (1n << 64n) - 1n, scale: 0 })
    case 'HUGEINT':
      return new ExactReader(place, new Vector(16), signed(128n))
    case 'FLOAT':
      return new FloatReader(place, new Vector(4))
    case 'DOUBLE':
      return new FloatReader(place, new Vector(8))
    case 'VARCHAR':
      return new TextReader(place, new StringVector())
    case 'BLOB':
      return new Base64Reader(place, new StringVector())
    case 'JSON':
      return new AnyReader(place, new StringVector())
    case 'DATE':
      return new TimeReader(place, new Vector(4), parseDate)
    case 'TIME':
      return new TimeReader(place, new Vector(8), parseTimeOfDay)
    case 'TIMESTAMP':
      return new TimeReader(place, new Vector(8), parseTimestamp)
    default:
      throw new TypeError(`a record's field cannot have the type ${place.type}`)
  }
}

function decimalReader(place: ColumnPlace, precision: number, scale: number): ColumnReader {
  const max = 10n ** BigInt(precision) - 1n
  const width = precision <= 4 ? 2 : precision <= 9 ? 4 : precision <= 18 ? 8 : 16
  return new ExactReader(place, new Vector(width), { min: -max, max, scale })
}

class BooleanReader extends ColumnReader {
  protected convert(cursor: JsonCursor, _first: number, row: number): boolean {
    const isTrue = cursor.accept(literals.true)
    if (!isTrue && !cursor.accept(literals.false)) return false
    this.vector.data.setUint8(row, isTrue ? 1 : 0)
    this.vector.setValid(row)
    return true
  }
}

interface Range {
  readonly min: bigint
  readonly max: bigint
  readonly scale: number
}

/** Reads integers and decimals. It accepts `1.0` and `1e3` as integers, but never rounds. */
class ExactReader extends ColumnReader {
  readonly #range: Range
  /** The integers that can be stored without using a bigint. */
  readonly #smallMin: number
  readonly #smallMax: number

  constructor(place: ColumnPlace, vector: Vector, range: Range) {
    super(place, vector)
    const isSimple = range.scale === 0 && (vector.width === 4 || vector.width === 8)
    this.#range = range
    this.#smallMin = isSimple ? Number(range.min) : Infinity
    this.#smallMax = Number(range.max)
  }

  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (!startsNumber(first)) return first === QUOTE && this.#store(row, this.#decode(cursor.text()))
    const start = cursor.at
    const small = cursor.number()
    if (cursor.isSmallInteger && small >= this.#smallMin && small <= this.#smallMax) {
      this.vector.setInteger(row, small)
      return true
    }
    return this.#store(row, this.#scaled(cursor.bytes.toString('latin1', start, cursor.at)))
  }

  #decode(text: string): bigint | undefined {
    const { encoding } = this.place
    if (encoding === 'text') return this.#scaled(text)
    const bytes = encoding === 'unscaled' && BASE64.test(text) ? Buffer.from(text, 'base64') : undefined
    return bytes?.length ? BigInt.asIntN(8 * bytes.length, BigInt(`0x${bytes.toString('hex')}`)) : undefined
  }

  #scaled(text: string): bigint | undefined {
    const number = parseDecimal(text)
    return number && scaledInteger(number, this.#range.scale, DIGITS_MAX)
  }

  #store(row: number, value: bigint | undefined): boolean {
    const { min, max } = this.#range
    if (value === undefined || value < min || value > max) return false
    this.vector.setBigInteger(row, value)
    return true
  }
}

/** JSON has no literals for these numbers, so Gregor's codecs print them as strings. */
export const nonFiniteNames = ['NaN', 'Infinity', '-Infinity']

class FloatReader extends ColumnReader {
  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    const { vector } = this
    let value: number
    if (startsNumber(first)) {
      value = cursor.number()
      if (!Number.isFinite(vector.width === 4 ? Math.fround(value) : value)) return false
    } else {
      const name = first === QUOTE ? cursor.text() : ''
      const isNumber = this.place.encoding === 'text' && parseDecimal(name) !== undefined
      if (!isNumber && !nonFiniteNames.includes(name)) return false
      value = Number(name)
    }
    if (vector.width === 4) vector.data.setFloat32(row * 4, value, true)
    else vector.data.setFloat64(row * 8, value, true)
    vector.setValid(row)
    return true
  }
}

class TextReader extends ColumnReader<StringVector> {
  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (first !== QUOTE) return false
    const start = cursor.skipString()
    if (!this.place.isKept) return true
    if (cursor.hasEscapes) this.vector.setText(row, cursor.textFrom(start))
    else this.vector.setBytes(row, cursor.bytes, start, cursor.at - 1)
    return true
  }
}

class Base64Reader extends ColumnReader<StringVector> {
  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    const text = first === QUOTE ? cursor.text() : undefined
    if (text === undefined || !BASE64.test(text)) return false
    const bytes = Buffer.from(text, 'base64')
    this.vector.setBytes(row, bytes, 0, bytes.length)
    return true
  }
}

class AnyReader extends ColumnReader<StringVector> {
  protected convert(cursor: JsonCursor, _first: number, row: number): boolean {
    const start = cursor.at
    cursor.skipValue()
    if (this.place.isKept) this.vector.setBytes(row, cursor.bytes, start, cursor.at)
    return true
  }
}

/** Returns NaN if the text does not have the expected form. */
type ParseTime = (bytes: Uint8Array, start: number, end: number) => number | bigint

class TimeReader extends ColumnReader {
  readonly #parse: ParseTime

  constructor(place: ColumnPlace, vector: Vector, parse: ParseTime) {
    super(place, vector)
    this.#parse = parse
  }

  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (first !== QUOTE) return this.place.encoding !== undefined && startsNumber(first) && this.#count(cursor, row)
    const start = cursor.skipString()
    // Some JSON writers escape the plus sign.
    const unescaped = cursor.hasEscapes ? Buffer.from(cursor.textFrom(start)) : undefined
    const value = unescaped
      ? this.#parse(unescaped, 0, unescaped.length)
      : this.#parse(cursor.bytes, start, cursor.at - 1)
    if (typeof value === 'bigint') this.vector.setBigInteger(row, value)
    else if (Number.isNaN(value)) return this.#store(row, infinityOf(this.place.type, cursor.textFrom(start)))
    else this.vector.setInteger(row, value)
    return true
  }

  #count(cursor: JsonCursor, row: number): boolean {
    const { type, encoding } = this.place
    const start = cursor.at
    cursor.number()
    const text = cursor.bytes.toString('latin1', start, cursor.at)
    return /^-?\d{1,19}$/.test(text) && this.#store(row, countOf(type, BigInt(text), encoding === 'millis'))
  }

  #store(row: number, value: bigint | undefined): boolean {
    if (value !== undefined) this.vector.setBigInteger(row, value)
    return value !== undefined
  }
}
