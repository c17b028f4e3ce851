import {
  compareDecimals,
  isJsonArray,
  isJsonObject,
  isSameJson,
  type Json,
  JsonNumber,
  parseDecimal,
  printJson
} from '@gregor/data'
import type { Operand, Operator } from './condition.ts'
import { containsText, fold, spellingsOf } from './text.ts'
import { periodTest, sinceTime } from './times.ts'

type Fits = (json: Json) => boolean

/** Returns a predicate for one value of a field. For `!=` it tests equality, and the caller negates the result. */
export function valueTest(operator: Operator, operand: Operand, zone: string): Fits {
  if (operator === '=' || operator === '!=') return equalityTest(operand, zone)
  if (operator === 'contains') {
    const contains = containsText(operand.text)
    return (json) => contains(textOf(json))
  }
  const orderOf = orderTo(operand.text, zone)
  const sign = operator.startsWith('<') ? -1 : 1
  return (json) => {
    const order = orderOf(json)
    return order === sign || (order === 0 && operator.endsWith('='))
  }
}

const textOf = (json: Json): string => (typeof json === 'string' ? json : printJson(json))

function equalityTest({ text, isQuoted, json: wanted }: Operand, zone: string): Fits {
  if (wanted !== undefined) return (json) => includesJson(json, wanted)
  const spellings = spellingsOf(text)
  if (isQuoted) return (json) => typeof json === 'string' && spellings.includes(fold(json))
  const number = /^[+-]?0\d/.test(text) ? undefined : parseDecimal(text)
  const pieces = spellings.map((spelling) => spelling.split('*'))
  const isInPeriod = periodTest(text, zone)
  return (json) => {
    if (isInPeriod?.(json)) return true
    if (isJsonArray(json) || isJsonObject(json)) return text === '*'
    const own = textOf(json)
    // A string with leading zeros is an identifier, such as a postal code.
    const ownNumber = number === undefined || /^0\d/.test(own) ? undefined : parseDecimal(own)
    if (ownNumber !== undefined) return compareDecimals(ownNumber, number!) === 0
    const folded = fold(own)
    return pieces.some((parts) => fitsWildcards(folded, parts))
  }
}

/** An object still matches if it has members that are not in `wanted`. */
function includesJson(json: Json | undefined, wanted: Json): boolean {
  if (!isJsonObject(wanted) || wanted.size === 0) return isSameJson(wanted, json)
  return isJsonObject(json) && [...wanted].every(([name, member]) => includesJson(json.get(name), member))
}

/** `parts` is the wanted text, split at each `*`. */
function fitsWildcards(text: string, parts: readonly string[]): boolean {
  if (parts.length === 1) return text === parts[0]
  if (!text.startsWith(parts[0]!)) return false
  let at = parts[0]!.length
  for (const part of parts.slice(1, -1)) {
    const found = text.indexOf(part, at)
    if (found < 0) return false
    at = found + part.length
  }
  return text.slice(at).endsWith(parts.at(-1)!)
}

/** The returned function gives -1, 0 or 1, or undefined if the value and the operand are of different types. */
function orderTo(text: string, zone: string): (json: Json) => number | undefined {
  const [number, since, folded] = [parseDecimal(text), sinceTime(text, zone), fold(text)]
  return (json) => {
    if (typeof json !== 'string' && !(json instanceof JsonNumber)) return undefined
    if (number !== undefined) {
      const own = parseDecimal(textOf(json))
      return own && Math.sign(compareDecimals(own, number))
    }
    if (since === undefined) return typeof json === 'string' ? compare(fold(json), folded) : undefined
    const laterMs = since(json)
    return laterMs === undefined ? undefined : compare(laterMs, 0)
  }
}

const compare = <Value>(a: Value, b: Value): number => Number(a > b) - Number(a < b)
