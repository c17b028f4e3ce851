import { compareDecimals, excerpt, isJsonArray, isMultiple, type Json, JsonNumber } from '@gregor/data'
import { type Shape, valueKey } from '../model.ts'
import { checkedFormat } from './formats.ts'
import { mismatch, type Problem, wrongValue } from './problems.ts'

/**
 * Returns undefined if the value passes. Otherwise returns a function that builds the problems lazily, because the
 * details of most failures are never needed.
 */
export type Check = (json: Json) => (() => readonly Problem[]) | undefined

const bounds = [
  ['minimum', '>=', (order: number) => order >= 0],
  ['maximum', '<=', (order: number) => order <= 0],
  ['exclusiveMinimum', '>', (order: number) => order > 0],
  ['exclusiveMaximum', '<', (order: number) => order < 0]
] as const

/** Returns the checks that compare values. They replace ajv's keywords, which round every number to a double. */
export function valueChecks(shape: Shape): Check[] {
  const { values, multipleOf, uniqueItems } = shape
  const checks: Check[] = []
  const demand = (holds: (json: Json) => boolean, problem: (json: Json) => Problem) =>
    checks.push((json) => (holds(json) ? undefined : () => [problem(json)]))
  const demandOfNumbers = (holds: (number: JsonNumber) => boolean, text: string) =>
    demand(
      (json) => !(json instanceof JsonNumber) || holds(json),
      () => mismatch(text)
    )

  if (values !== undefined)
    demand(
      (json) => values.has(valueKey(json)),
      () => wrongValue([...values.values()])
    )
  for (const [keyword, sign, isWithin] of bounds) {
    const limit = shape[keyword]?.exact
    if (limit !== undefined)
      demandOfNumbers(({ exact }) => isWithin(compareDecimals(exact, limit)), `must be ${sign} ${shape[keyword]!.text}`)
  }
  if (multipleOf !== undefined) {
    const divisor = multipleOf.exact
    demandOfNumbers(({ exact }) => isMultiple(exact, divisor), `must be a multiple of ${multipleOf.text}`)
  }
  const format = shape.format && checkedFormat(shape.format.name, shape.format.draft)
  if (format !== undefined)
    demand(
      (json) => typeof json !== 'string' || format.test(json),
      (json) =>
        mismatch(`must have the format "${shape.format!.name}", as in "${format.example}", but is ${excerpt(json)}`)
    )
  return uniqueItems ? [...checks, checkUniqueness] : checks
}

/** This takes linear time, whereas ajv compares every pair of items. */
const checkUniqueness: Check = (json) => {
  const indexes = new Map<string, number>()
  for (const [index, item] of isJsonArray(json) ? json.entries() : []) {
    const key = valueKey(item)
    const first = indexes.get(key)
    if (first !== undefined)
      return () => [mismatch(`must have unique items, but items ${first} and ${index} are equal`)]
    indexes.set(key, index)
  }
  return undefined
}
