import { parseDecimal, parseTemporal, scaledInteger, type Value } from '@gregor/data'
import { nonFiniteNames } from '../inferred/numbers.ts'
import { type ColumnPlace, ColumnReader } from './column-reader.ts'
import { EXACT_DIGITS_MAX, type JsonCursor, literals, QUOTE, startsNumber } from './json-cursor.ts'
import { nanoTimes, parseDate, parseInfinity, parseTimeOfDay, parseTimestamp } from './times.ts'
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
      return new TimeReader(place, new Vector(4), 'date')
    case 'TIME':
      return new TimeReader(place, new Vector(8), 'time')
    case 'TIMESTAMP':
      return new TimeReader(place, new Vector(8), 'timestamp')
    case 'TIME_NS':
    case 'TIMESTAMP_NS':
      return new NanoTimeReader(place, new Vector(8), place.type === 'TIME_NS' ? 'time' : 'timestamp')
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
    this.store(isTrue, row)
    return true
  }

  protected store(value: Value, row: number): void {
    this.vector.data.setUint8(row, value ? 1 : 0)
    this.vector.setValid(row)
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
  readonly #factor: number
  /** The unscaled values that can be stored without using a bigint. */
  readonly #smallMin: number
  readonly #smallMax: number

  constructor(place: ColumnPlace, vector: Vector, range: Range) {
    super(place, vector)
    this.#factor = Number(`1e${range.scale}`)
    this.#range = range
    this.#smallMin = vector.width >= 4 ? Number(range.min) : Infinity
    this.#smallMax = Number(range.max)
  }

  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (!startsNumber(first)) return false
    const start = cursor.at
    const { min, max, scale } = this.#range
    const small = Math.round(cursor.number() * this.#factor)
    const isExact = cursor.places <= scale && cursor.digits - cursor.places + scale <= EXACT_DIGITS_MAX
    if (isExact && small >= this.#smallMin && small <= this.#smallMax) {
      this.vector.setInteger(row, small)
      return true
    }
    const number = parseDecimal(cursor.bytes.toString('latin1', start, cursor.at))
    const value = number && scaledInteger(number, scale, DIGITS_MAX)
    if (value === undefined || value < min || value > max) return false
    this.store(value, row)
    return true
  }

  protected store(value: Value, row: number): void {
    if (typeof value === 'number' && this.vector.width <= 8) this.vector.setInteger(row, value)
    else this.vector.setBigInteger(row, BigInt(value as number | bigint))
  }
}

class FloatReader extends ColumnReader {
  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    let value: number
    if (startsNumber(first)) {
      value = cursor.number()
      if (!Number.isFinite(this.vector.width === 4 ? Math.fround(value) : value)) return false
    } else {
      const name = first === QUOTE ? cursor.text() : ''
      if (!nonFiniteNames.includes(name)) return false
      value = Number(name)
    }
    this.store(value, row)
    return true
  }

  protected store(value: Value, row: number): void {
    const { vector } = this
    if (vector.width === 4) vector.data.setFloat32(row * 4, value as number, true)
    else vector.data.setFloat64(row * 8, value as number, true)
    vector.setValid(row)
  }
}

abstract class StringReader extends ColumnReader<StringVector> {
  protected store(value: Value, row: number): void {
    if (typeof value === 'string') this.vector.setText(row, value)
    else this.vector.setBytes(row, value as Uint8Array, 0, (value as Uint8Array).length)
  }
}

class TextReader extends StringReader {
  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (first !== QUOTE) return false
    const start = cursor.skipString()
    if (!this.place.isKept) return true
    if (cursor.hasEscapes) this.vector.setText(row, cursor.textFrom(start))
    else this.vector.setBytes(row, cursor.bytes, start, cursor.at - 1)
    return true
  }
}

class Base64Reader extends StringReader {
  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    const text = first === QUOTE ? cursor.text() : undefined
    if (text === undefined || !BASE64.test(text)) return false
    this.store(Buffer.from(text, 'base64'), row)
    return true
  }
}

class AnyReader extends StringReader {
  protected convert(cursor: JsonCursor, _first: number, row: number): boolean {
    const start = cursor.at
    cursor.skipValue()
    if (this.place.isKept) this.vector.setBytes(row, cursor.bytes, start, cursor.at)
    return true
  }

  protected override store(json: Value, row: number): void {
    if (json !== 'null') super.store(json, row)
  }
}

const timeParsers = { date: parseDate, time: parseTimeOfDay, timestamp: parseTimestamp }

class TimeReader extends ColumnReader {
  readonly #kind: keyof typeof timeParsers

  constructor(place: ColumnPlace, vector: Vector, kind: keyof typeof timeParsers) {
    super(place, vector)
    this.#kind = kind
  }

  protected convert(cursor: JsonCursor, first: number, row: number): boolean {
    if (first !== QUOTE) return false
    const parse = timeParsers[this.#kind]
    const start = cursor.skipString()
    // Some JSON writers escape the plus sign.
    const unescaped = cursor.hasEscapes ? Buffer.from(cursor.textFrom(start)) : undefined
    const parsed = unescaped ? parse(unescaped, 0, unescaped.length) : parse(cursor.bytes, start, cursor.at - 1)
    const value = Number.isNaN(parsed) ? parseInfinity(this.#kind, cursor.textFrom(start)) : parsed
    if (value !== undefined) this.store(value, row)
    return value !== undefined
  }

  protected store(value: Value, row: number): void {
    if (typeof value === 'number') this.vector.setInteger(row, value)
    else this.vector.setBigInteger(row, value as bigint)
  }
}

class NanoTimeReader extends TimeReader {
  protected override convert(cursor: JsonCursor, first: number, row: number): boolean {
    const logical = this.place.type === 'TIME_NS' ? nanoTimes.time : nanoTimes.timestamp
    const text = first === QUOTE ? cursor.text() : ''
    const count = parseTemporal(logical, text) ?? parseInfinity(logical.kind, text)
    if (count === undefined || !logical.holds!(count)) return false
    this.store(logical.write(count), row)
    return true
  }
}
