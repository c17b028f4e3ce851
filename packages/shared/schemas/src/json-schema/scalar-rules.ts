import { listText } from '@gregor/base/format'
import { compareDecimals, excerpt, isJsonArray, isJsonObject, isMultiple, type Json, JsonNumber } from '@gregor/data'
import type { Finding } from '../language.ts'
import { type Kind, kindOf, type LimitKeyword, type Shape, typeNames } from './model.ts'
import { matcherOf } from './patterns/pattern.ts'
import { stricter, type Walk, type Written } from './written.ts'

interface Bound {
  readonly kinds: readonly Kind[]
  /** 1 for an upper bound, -1 for a lower one. */
  readonly sign: 1 | -1
  readonly inclusive: LimitKeyword
  readonly exclusive?: LimitKeyword
}

const NUMBERS: readonly Kind[] = ['integer', 'number']
const bounds: readonly Bound[] = [
  { kinds: NUMBERS, sign: -1, inclusive: 'minimum', exclusive: 'exclusiveMinimum' },
  { kinds: NUMBERS, sign: 1, inclusive: 'maximum', exclusive: 'exclusiveMaximum' },
  { kinds: ['string'], sign: -1, inclusive: 'minLength' },
  { kinds: ['string'], sign: 1, inclusive: 'maxLength' },
  { kinds: ['array'], sign: -1, inclusive: 'minItems' },
  { kinds: ['array'], sign: 1, inclusive: 'maxItems' },
  { kinds: ['object'], sign: -1, inclusive: 'minProperties' },
  { kinds: ['object'], sign: 1, inclusive: 'maxProperties' }
]

/** Maps each kind that has only a few possible values to the keys of those values. */
const fewValues: Partial<Record<Kind, readonly string[]>> = { null: ['null'], boolean: ['true', 'false'] }

export function readKinds(reader: Shape, written: Written, walk: Walk): Finding[] {
  const allowed = reader.kinds
  if (allowed === undefined || written.kinds.every((kind) => allowed.includes(kind))) return []
  const code = written.kinds.some((kind) => allowed.includes(kind)) ? 'TYPE_NARROWED' : 'TYPE_CHANGED'
  const text =
    `At ${reader.path}, ${walk.writerName} allows ${describeKinds(written.kinds)}, but ${walk.readerName} allows ` +
    `${describeKinds(allowed)}. Keep the old type, or add a new property with the new type.`
  return [{ code, text }]
}

export const describeKinds = (kinds: readonly Kind[]): string => typeNames(kinds).join(' or ') || 'nothing'

export function readValues(reader: Shape, written: Written, walk: Walk): Finding[] {
  const { values } = reader
  if (values === undefined || written.kinds.every((kind) => fewValues[kind]?.every((key) => values.has(key)))) return []
  const missing =
    written.values && [...written.values].filter(([key]) => !values.has(key)).map(([, value]) => excerpt(value))
  if (missing?.length === 0) return []
  const demand = missing === undefined ? 'allows only listed values' : `rejects ${listText(missing)}`
  return [stricter('ENUM_ARRAY_NARROWED', reader, demand, walk)]
}

export function readBounds(reader: Shape, written: Written, walk: Walk): Finding[] {
  const findings: Finding[] = []
  for (const bound of bounds) {
    for (const keyword of [bound.inclusive, bound.exclusive]) {
      const limit = keyword && reader[keyword]
      if (
        keyword === undefined ||
        limit === undefined ||
        staysWithin(written, bound, limit, keyword === bound.exclusive)
      )
        continue
      const code = changeOf(keyword, written, bound.sign > 0 ? 'DECREASED' : 'INCREASED')
      findings.push(stricter(code, reader, `requires "${keyword}": ${limit.text}`, walk))
    }
  }
  return findings
}

function staysWithin(written: Written, bound: Bound, limit: JsonNumber, isExclusive: boolean): boolean {
  const within = (number: JsonNumber | undefined, mayTouch: boolean): boolean => {
    if (number === undefined) return false
    const capacity = bound.sign * compareDecimals(limit.exact, number.exact)
    return capacity > 0 || (capacity === 0 && mayTouch)
  }
  if (bound.exclusive === undefined && bound.sign < 0 && limit.value === 0) return true
  return (
    holdsForAll(written, bound.kinds, (value) => within(measure(value), !isExclusive)) ||
    written.shapes.some(
      (shape) => within(shape[bound.inclusive], !isExclusive) || within(bound.exclusive && shape[bound.exclusive], true)
    )
  )
}

export function readMultiple(reader: Shape, written: Written, walk: Walk): Finding[] {
  const { multipleOf } = reader
  if (multipleOf === undefined) return []
  const divides = ({ exact }: JsonNumber) => isMultiple(exact, multipleOf.exact)
  const holds =
    holdsForAll(written, NUMBERS, (value) => divides(measure(value))) ||
    (!written.kinds.includes('number') && divides(new JsonNumber('1'))) ||
    written.shapes.some((shape) => shape.multipleOf !== undefined && divides(shape.multipleOf))
  return holds
    ? []
    : [stricter(changeOf('multipleOf', written, 'CHANGED'), reader, `requires a multiple of ${multipleOf.text}`, walk)]
}

export function readPattern(reader: Shape, written: Written, walk: Walk): Finding[] {
  const { pattern } = reader
  if (pattern === undefined || written.shapes.some((shape) => shape.pattern === pattern)) return []
  if (holdsForAll(written, ['string'], (value) => matcherOf(pattern)?.(value as string) ?? false)) return []
  return [stricter(changeOf('pattern', written, 'CHANGED'), reader, `requires the pattern ${excerpt(pattern)}`, walk)]
}

/**
 * Returns true if the writer's schema enumerates all the values that it allows for the `tested` kinds, and each of
 * those values passes `test`.
 */
function holdsForAll({ kinds, values }: Written, tested: readonly Kind[], test: (value: Json) => boolean): boolean {
  if (values === undefined) return !kinds.some((kind) => tested.includes(kind))
  return [...values.values()].every((value) => !tested.includes(kindOf(value)) || test(value))
}

function measure(value: Json): JsonNumber {
  if (value instanceof JsonNumber) return value
  if (isJsonObject(value)) return new JsonNumber(String(value.size))
  return new JsonNumber(String(isJsonArray(value) ? value.length : Array.from(String(value)).length))
}

/** Returns a change code such as MAX_LENGTH_ADDED or MAX_LENGTH_DECREASED. */
function changeOf(keyword: keyof Shape, { shapes }: Written, change: string): string {
  const name = keyword.replaceAll(/[A-Z]/g, '_$&').toUpperCase()
  return `${name}_${shapes.some((shape) => keyword in shape) ? change : 'ADDED'}`
}
