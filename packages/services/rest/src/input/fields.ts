import * as s from '@gregor/admin/schema'
import { expectation, fits } from '@gregor/admin/validate'
import { isUtf8 } from 'node:buffer'
import { parseSpan, parseTime, spanWords } from '@gregor/base/format'
import {
  isJsonArray,
  isJsonObject,
  isUnicode,
  type Json,
  JsonNumber,
  type JsonObject,
  jsonProblem,
  parseJson
} from '@gregor/data'
import type { HttpError, HttpRequest } from '@gregor/http'
import { errors, RestCode, restError } from '../errors.ts'

const DEPTH_MAX = 100
const ITEMS_MAX = 10_000

/** Parses JSON without losing the precision of numbers. */
export function parsed(bytes: Buffer, what = 'The body'): Json {
  const result = parseJson(textOf(bytes, what), DEPTH_MAX)
  if (!result.ok) throw errors.malformed(`${what} is not JSON: ${result.error}.`)
  return result.value
}

/** Fails like `parsed`, but needs no memory for the value. */
export function requireJson(bytes: Buffer, what = 'The body'): void {
  const problem = jsonProblem(textOf(bytes, what), DEPTH_MAX)
  if (problem !== undefined) throw errors.malformed(`${what} is not JSON: ${problem}.`)
}

function textOf(bytes: Buffer, what: string): string {
  if (!isUtf8(bytes)) throw errors.malformed(`${what} is not valid UTF-8, so it is not JSON.`)
  return bytes.toString()
}

/** Parses a request body that must not be empty. */
export const parsedBody = async (request: HttpRequest, bytesMax: number): Promise<Json> =>
  parsed(await request.jsonText(bytesMax))

/** Reads the JSON object in a request body. An empty body is treated as an empty object. */
export async function bodyOf(request: HttpRequest, code: RestCode = RestCode.invalid): Promise<Fields> {
  const bytes = await request.jsonText()
  return new Fields(bytes.length === 0 ? new Map() : (parsed(bytes) ?? new Map()), code)
}

/** An empty parameter is treated as absent. */
export const queryOf = ({ query }: Pick<HttpRequest, 'query'>): Fields =>
  new Fields(new Map([...query].filter(([, value]) => value !== '')), RestCode.malformed)

/**
 * Reads the fields of losslessly parsed JSON. Invalid fields are reported with Confluent's error codes. Absent and null
 * fields are read as undefined. Numbers and booleans may be quoted, because Confluent's clients send them that way.
 */
export class Fields {
  readonly #object: JsonObject
  readonly #code: RestCode
  readonly #prefix: string

  /** `code` is the error code for invalid fields. `path` is the location of the object in the body. */
  constructor(json: Json, code: RestCode, path = '') {
    if (!isJsonObject(json)) throw restError(code, `${path === '' ? 'The body' : `"${path}"`} must be a JSON object.`)
    this.#object = json
    this.#code = code
    this.#prefix = path === '' ? '' : `${path}.`
  }

  /** Rejects all other field names, so that a misspelled field is not silently ignored. */
  only(names: readonly string[], code = this.#code): this {
    const unknown = [...this.#object.keys()].find((name) => !names.includes(name))
    if (unknown === undefined) return this
    throw restError(code, `"${this.#prefix}${unknown}" is not a known field. Known fields: ${names.join(', ')}.`)
  }

  json(name: string): NonNullable<Json> | undefined {
    return this.#object.get(name) ?? undefined
  }

  text(name: string): string | undefined {
    const value = this.json(name)
    if (typeof value === 'string' && !isUnicode(value))
      throw this.wrong(name, 'valid Unicode, but it contains an unpaired surrogate')
    if (value === undefined || typeof value === 'string') return value
    if (typeof value === 'boolean') return String(value)
    if (value instanceof JsonNumber) return value.text
    throw this.wrong(name, 'a single value, not a list or an object')
  }

  /** Kafka limits strings to 32 KiB. The string is copied, because a substring would keep the whole body in memory. */
  name(name: string): string | undefined {
    const text = this.text(name)
    if (text === undefined) return undefined
    const bytes = Buffer.from(text)
    if (bytes.length >= 2 ** 15) throw this.wrong(name, 'shorter than 32 KiB')
    return bytes.toString()
  }

  integer(name: string, { min = 0, max = s.INT32_MAX } = {}): number | undefined {
    const text = this.text(name)
    if (text === undefined) return undefined
    const schema = s.integer(undefined, { min, max })
    if (/^-?\d+$/.test(text) && fits(schema, Number(text))) return Number(text)
    throw this.wrong(name, expectation(schema))
  }

  long(name: string): number | undefined {
    return this.integer(name, { max: Number.MAX_SAFE_INTEGER - 1 })
  }

  /** Reads a time in ISO 8601 format or in epoch milliseconds. */
  time(name: string, expected = 'a time such as 2026-11-21T12:00:00Z, or milliseconds since 1970'): number | undefined {
    const text = this.text(name)
    if (text === undefined || this.json(name) instanceof JsonNumber) return this.long(name)
    // In a query string, an unescaped plus sign in the time zone arrives as a space.
    const time = parseTime(text.replace(/(?<=:[\d.]{2,12}) (?=\d)/, '+'))
    if (time !== undefined && time >= 0 && Number.isSafeInteger(time)) return time
    throw this.wrong(name, expected)
  }

  /** Reads a duration in milliseconds. Every value except 0 needs a unit. */
  span(name: string): number | undefined {
    const text = this.text(name)
    const ms = text === '0' ? 0 : parseSpan(text ?? '')
    if (text !== undefined && ms === undefined) throw this.wrong(name, spanWords)
    return ms
  }

  /** The comparison is case-insensitive. */
  choice<const Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const text = this.text(name)?.toLowerCase()
    const chosen = choices.find((choice) => choice.toLowerCase() === text)
    if (text !== undefined && chosen === undefined) throw this.wrong(name, expectation(s.oneOf(choices)))
    return chosen
  }

  flag(name: string): boolean | undefined {
    const chosen = this.choice(name, ['true', 'false'])
    return chosen === undefined ? undefined : chosen === 'true'
  }

  base64(name: string): Buffer | undefined {
    const value = this.json(name)
    if (value === undefined) return undefined
    if (typeof value === 'string' && /^[\w+/-]*={0,2}$/.test(value) && value.length % 4 !== 1)
      return Buffer.from(value, 'base64')
    throw this.wrong(name, 'a string in base64, because the format is binary')
  }

  object(name: string): Fields | undefined {
    const value = this.json(name)
    return value === undefined ? undefined : new Fields(value, this.#code, this.#prefix + name)
  }

  /** Calls `read` for each item as if it were a field. Example: `list('ids', (item, at) => item.integer(at))`. */
  list<Item>(name: string, read: (item: Fields, at: string) => Item | undefined): Item[] | undefined {
    const items = this.json(name)
    if (items === undefined) return undefined
    if (!isJsonArray(items)) throw this.wrong(name, 'a list')
    if (items.length > ITEMS_MAX)
      throw errors.tooLarge(`"${this.#prefix}${name}" has more than ${ITEMS_MAX} items. Send several requests.`)
    return items.map((value, index) => {
      const at = `${this.#prefix}${name}[${index}]`
      const item = new Fields(new Map([[at, value]]), this.#code)
      return read(item, at) ?? item.missing(at)
    })
  }

  objects(name: string): Fields[] | undefined {
    return this.list(name, (item, at) => item.object(at))
  }

  missing(name: string): never {
    throw restError(this.#code, `"${this.#prefix}${name}" is missing.`)
  }

  wrong(name: string, expected: string): HttpError {
    return restError(this.#code, `"${this.#prefix}${name}" must be ${expected}.`)
  }
}
