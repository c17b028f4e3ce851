import { err, ok, type Result } from '@gregor/base'
import { type Token, Tokenizer, Type } from 'cborg'
import { floatText, javaCodecs } from './java.ts'
import { bytesJson, limits, nameJson, numberJson, problems, timeJson } from './json-text.ts'

const CHUNKED_BYTES = 0x5f
const CHUNKED_TEXT = 0x7f
const FLOAT_32 = 0xfa
const BREAK = 0xff
/** Printing a big integer takes more than linear time. */
const BIGNUM_BYTES_MAX = 512
/** The tags for a date as text, a URI, a set and the CBOR file marker add nothing to the value that follows. */
const transparentTags = new Set([0, 32, 258, 1004, 55799])

/**
 * Converts one CBOR value (RFC 8949) to JSON text. It reads one token at a time, so it never allocates memory based on
 * a declared length.
 */
export function cborJson(data: Buffer): Result<string, string> {
  if (data.length > limits.bytes) return err(problems.bytes)
  try {
    const reader = new CborReader(data)
    const json = reader.value(0)
    return reader.done() ? ok(json) : err(problems.trailing)
  } catch (error) {
    return err((error as Error).message.replace('CBOR decode error: ', ''))
  }
}

class CborReader extends Tokenizer {
  #items = 0

  constructor(data: Buffer) {
    super(new Uint8Array(data.buffer, data.byteOffset, data.length), { allowBigInt: true, strictUtf8: true })
  }

  value(depth: number): string {
    if (depth > limits.depth) throw new RangeError(problems.depth)
    if (this.#take(CHUNKED_TEXT)) return JSON.stringify(this.#list(Infinity, () => this.#chunk(Type.string)).join(''))
    if (this.#take(CHUNKED_BYTES))
      return bytesJson(Buffer.concat(this.#list(Infinity, () => this.#chunk(Type.bytes) as Uint8Array)))
    const isFloat = this.data[this.pos()] === FLOAT_32
    const token = this.#token()
    const inner = (): string => this.value(depth + 1)
    switch (token.type) {
      case Type.array:
        return `[${this.#list(token.value, inner).join()}]`
      case Type.map:
        return `{${this.#list(token.value, () => `${nameJson(inner())}:${inner()}`).join()}}`
      case Type.tag:
        return this.#tagged(token.value, inner)
      case Type.bytes:
        return bytesJson(token.value)
      case Type.uint:
      case Type.negint:
      case Type.float:
        return numberJson(isFloat ? floatText(token.value) : String(token.value))
      case Type.break:
        throw new RangeError('a break code is outside a list')
      default:
        return JSON.stringify(token.value ?? null)
    }
  }

  /** The tag numbers come from IANA's registry of CBOR tags. */
  #tagged(tag: number, inner: () => string): string {
    const wrapped = (json: string): string => `{"tag":${tag},"value":${json}}`
    if (tag === 2 || tag === 3 || tag === 37) {
      const data = Buffer.from(this.#chunk(Type.bytes) as Uint8Array)
      if (tag === 37) return data.length === 16 ? `"${javaCodecs.UUID.read(data)}"` : wrapped(bytesJson(data))
      if (data.length > BIGNUM_BYTES_MAX) return wrapped(bytesJson(data))
      const magnitude = BigInt(`0x0${data.toString('hex')}`)
      return String(tag === 2 ? magnitude : -1n - magnitude)
    }
    const json = inner()
    if (tag === 1) return epochJson(Number(json)) ?? wrapped(json)
    if (tag === 4) return decimalJson(json) ?? wrapped(json)
    return transparentTags.has(tag) ? json : wrapped(json)
  }

  #list<Item>(length: number, read: () => Item): Item[] {
    const items: Item[] = []
    while (length === Infinity ? !this.#take(BREAK) : items.length < length) items.push(read())
    return items
  }

  #chunk(type: Type): unknown {
    const token = this.#token()
    if (token.type !== type) throw new RangeError(`expected ${type.name}, but found ${token.type.name}`)
    return token.value
  }

  #token(): Token {
    if (this.done()) throw new RangeError(problems.truncated)
    if (++this.#items > limits.items) throw new RangeError(problems.items)
    return this.next()
  }

  /** The library cannot read strings that are written in chunks, which is how Jackson writes long strings. */
  #take(byte: number): boolean {
    if (this.data[this.pos()] !== byte) return false
    // oxlint-disable-next-line no-underscore-dangle
    this._pos++
    return true
  }
}

function epochJson(seconds: number): string | undefined {
  const microseconds = Math.round((seconds - Math.floor(seconds)) * 1e6)
  return timeJson(Math.floor(seconds) + Math.floor(microseconds / 1e6), (microseconds % 1e6) * 1000)
}

/** Converts a decimal fraction such as `[-2,15050]` to `150.50`. */
function decimalJson(json: string): string | undefined {
  const [, exponent, sign, digits] = /^\[(-?\d+),(-?)(\d+)\]$/.exec(json) ?? []
  if (digits === undefined) return undefined
  const places = -Number(exponent)
  if (places <= 0 || places > 40) return `${sign}${digits}${places === 0 ? '' : `e${exponent}`}`
  const padded = digits.padStart(places + 1, '0')
  return `${sign}${padded.slice(0, -places)}.${padded.slice(-places)}`
}
