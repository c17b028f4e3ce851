import { integerOf, isJsonObject, type Json, JsonNumber } from '@gregor/data'
import { shortName } from '../names.ts'
import { decimalOf } from './decimal.ts'
import { type AvroType, nameOf, type UnionType } from './model.ts'

/** Returns the branch named by a wrapper such as `{"string":"a"}`, if any. Accepts unambiguous short names. */
export function namedBranch({ branches }: UnionType, json: Json): { index: number; value: Json } | undefined {
  if (!isJsonObject(json) || json.size !== 1) return undefined
  const [name, value] = [...json][0]!
  const fullNames = branches.map(nameOf)
  const names = fullNames.includes(name) ? fullNames : fullNames.map(shortName)
  const index = names.indexOf(name)
  return index >= 0 && index === names.lastIndexOf(name) ? { index, value } : undefined
}

/** Returns the order in which to try branches for an unwrapped value. Lossless branches come first. */
export function branchOrder({ branches }: UnionType, json: Json): number[] {
  // For a string, try times, `bytes` and `fixed` last. They can hold only some strings, so trying them first
  // would make the choice of branch depend on the string's characters.
  const isText = typeof json === 'string' && branches.some(({ kind }) => kind === 'string')
  const ranks = branches.map((branch) =>
    isText && ['int', 'long', 'bytes', 'fixed'].includes(branch.kind) ? 3 : rankOf(branch, json)
  )
  return [...ranks.keys()].toSorted((a, b) => ranks[a]! - ranks[b]!)
}

function rankOf(type: AvroType, json: Json): number {
  if (decimalOf(type) !== undefined) return 3
  if (!(json instanceof JsonNumber) || (type.kind !== 'float' && type.kind !== 'double')) return 0
  const { value } = json
  if (type.kind === 'float' && Math.fround(value) !== value) return 2
  const integer = integerOf(json)
  return integer !== undefined && integer !== BigInt(value) ? 1 : 0
}

/**
 * Whether an unwrapped value that matches `chosen` could just as well be intended for `other`. Two records, two enums
 * or two fixed types are ambiguous, because they may differ only by name. An int and a long are not ambiguous, because
 * both represent the same number. For records, only the keys are compared, which avoids most trial encodings.
 */
export function isAmbiguousWith(chosen: AvroType, other: AvroType, json: Json): boolean {
  if (!('name' in chosen) || other === chosen || other.kind !== chosen.kind) return false
  if (other.kind !== 'record' || !isJsonObject(json)) return true
  return other.fields.filter(({ name }) => json.has(name)).length === json.size
}
