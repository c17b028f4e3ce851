import { isSameDecimal, parseDecimal, scaledInteger } from './decimal-number.ts'

/** A number as it was written. A double would round it above 2^53, and make `1.1` of `1.10`. */
export class JsonNumber {
  readonly text: string

  constructor(text: string) {
    this.text = text
  }

  get value(): number {
    return Number(this.text)
  }
}

/** A Map keeps the order of keys that look like numbers, and `__proto__` is a key like any other. */
export type JsonObject = ReadonlyMap<string, Json>
export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject

export const isJsonObject = (json: Json | undefined): json is JsonObject => json instanceof Map
export const isJsonArray = (json: Json | undefined): json is readonly Json[] => Array.isArray(json)

/** The exact value of a whole number, which may be written like `1.0` or `1e3`. Far beyond 64 bits there is none. */
export function integerOf(json: Json | undefined): bigint | undefined {
  if (!(json instanceof JsonNumber)) return undefined
  if (/^-?\d{1,40}$/.test(json.text)) return BigInt(json.text)
  return scaledInteger(parseDecimal(json.text)!, 0, 40)
}

/** An escape can put half of a surrogate pair into a string, which UTF-8 would replace with U+FFFD. */
export const isUnicode = (text: string): boolean => !/\p{Surrogate}/u.test(text)

/** Whether two values differ at most in the order of keys and in how their numbers are written. */
export function isSameJson(a: Json, b: Json | undefined): boolean {
  if (a instanceof JsonNumber)
    return b instanceof JsonNumber && isSameDecimal(parseDecimal(a.text)!, parseDecimal(b.text)!)
  if (isJsonArray(a)) return isJsonArray(b) && a.length === b.length && a.every((item, at) => isSameJson(item, b[at]))
  if (!isJsonObject(a)) return a === b
  return isJsonObject(b) && a.size === b.size && [...a].every(([key, item]) => isSameJson(item, b.get(key)))
}

/** The same value with the keys of all its objects in order. */
export function sortKeys(json: Json): Json {
  if (isJsonArray(json)) return json.map(sortKeys)
  if (!isJsonObject(json)) return json
  return new Map([...json.keys()].sort().map((key) => [key, sortKeys(json.get(key)!)]))
}

/** What `JSON.parse` would have given, unless `number` converts the numbers otherwise. */
export function toPlain(json: Json, number: (number: JsonNumber) => unknown = ({ value }) => value): unknown {
  if (json instanceof JsonNumber) return number(json)
  if (isJsonArray(json)) return json.map((item) => toPlain(item, number))
  if (isJsonObject(json)) return Object.fromEntries([...json].map(([key, value]) => [key, toPlain(value, number)]))
  return json
}
