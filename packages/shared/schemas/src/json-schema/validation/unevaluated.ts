import { isJsonArray, isJsonObject, type Json } from '@gregor/data'
import type { Shape } from '../model.ts'
import { matcherOf } from '../patterns/pattern.ts'

type Matches = (shape: Shape, json: Json) => boolean

/**
 * Returns the properties or items that are left for the shape's `unevaluatedProperties` or `unevaluatedItems` (JSON
 * Schema 2020-12, section 11).
 */
export function unevaluatedMembers(shape: Shape, json: Json, matches: Matches): [string | number, Json][] {
  if (!isJsonObject(json) && !isJsonArray(json)) return []
  const parts = appliedParts(shape, json, matches)
  const evaluates = (part: Shape, key: string | number, member: Json): boolean => {
    if (part !== shape && (typeof key === 'string' ? part.unevaluatedProperties : part.unevaluatedItems)) return true
    if (typeof key === 'number')
      return (
        (part.prefixItems?.[key] ?? part.items) !== undefined || (!!part.contains && matches(part.contains, member))
      )
    return (
      (part.properties?.get(key) ?? part.additionalProperties) !== undefined ||
      [...(part.patternProperties?.keys() ?? [])].some((pattern) => matcherOf(pattern)?.(key))
    )
  }
  return [...json.entries()].filter(([key, member]) => !parts.some((part) => evaluates(part, key, member)))
}

/** Returns the shape and all its subschemas that apply to this same value. */
function appliedParts(shape: Shape, json: Json, matches: Matches): Shape[] {
  const parts = new Set([shape])
  for (const part of parts) {
    const conditional = part.if === undefined ? [] : matches(part.if, json) ? [part.if, part.then] : [part.else]
    const dependents = [...(part.dependentSchemas ?? [])].filter(([name]) => isJsonObject(json) && json.has(name))
    for (const applied of [
      part.ref,
      ...(part.allOf ?? []),
      ...(part.choice?.branches.filter((branch) => matches(branch, json)) ?? []),
      ...conditional,
      ...dependents.map(([, dependent]) => dependent)
    ]) {
      if (applied !== undefined) parts.add(applied)
    }
  }
  return [...parts]
}
