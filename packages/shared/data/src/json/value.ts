import { type DecimalNumber, isSameDecimal, parseDecimal, scaledInteger } from './decimal-number.ts'

/** A number in its original notation. A double would round large integers and turn `1.10` into `1.1`. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  get value(): number {
    return Number(this.text)
  }

  get exact(): DecimalNumber {
    return parseDecimal(this.text)!
  }
}

/** A Map preserves the order of numeric-looking keys and treats `__proto__` as an ordinary key. */
export type JsonObject = ReadonlyMap<string, Json>
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject

export const isJsonObject = (json: Json | undefined): json is JsonObject => json instanceof Map
export const isJsonArray = (json: Json | undefined): json is readonly Json[] => Array.isArray(json)

/** Returns the exact value of an integer, even in the form `1.0` or `1e3`, or undefined if it has over 40 digits. */
export function integerOf(json: Json | undefined): bigint | undefined {
  if (!(json instanceof JsonNumber)) return undefined
  if (/^-?\d{1,40}$/.test(json.text)) return BigInt(json.text)
  return scaledInteger(json.exact, 0, 40)
}

/** A JSON escape can produce an unpaired surrogate. Encoding it as UTF-8 would replace it with U+FFFD. */
export const isUnicode = (text: string): boolean => !/\p{Surrogate}/u.test(text)

/** Whether two values are equal, ignoring key order and number notation. */
export function isSameJson(a: Json, b: Json | undefined): boolean {
  if (a instanceof JsonNumber) return b instanceof JsonNumber && isSameDecimal(a.exact, b.exact)
  if (isJsonArray(a)) return isJsonArray(b) && a.length === b.length && a.every((item, at) => isSameJson(item, b[at]))
  if (!isJsonObject(a)) return a === b
  return isJsonObject(b) && a.size === b.size && [...a].every(([key, item]) => isSameJson(item, b.get(key)))
}

export function sortKeys(json: Json): Json {
  if (isJsonArray(json)) return json.map(sortKeys)
  if (!isJsonObject(json)) return json
  return new Map([...json.keys()].sort().map((key) => [key, sortKeys(json.get(key)!)]))
}

/** Converts to the value that `JSON.parse` would return. `number` can override how numbers are converted. */
export function toPlain(json: Json, number: (number: JsonNumber) => unknown = ({ value }) => value): unknown {
  if (json instanceof JsonNumber) return number(json)
  if (isJsonArray(json)) return json.map((item) => toPlain(item, number))
  if (isJsonObject(json)) return Object.fromEntries([...json].map(([key, value]) => [key, toPlain(value, number)]))
  return json
}
